import { once } from 'node:events';
import http2 from 'node:http2';
import { Duplex } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CLIENT_PREFACE, ConnectionError, FRAME_HEAD_BYTES, frameAt } from '../../../programs/system/http2/frames.js';
import { HeaderBlocks } from '../../../programs/system/http2/header-blocks.js';
import { encodeFields, HpackDecoder } from '../../../programs/system/http2/hpack.js';

test("decodes the requests of Node's real client, with every Huffman code and a dynamic table that overflows", async () => {
  const written: Buffer[] = [];
  const socket = new Duplex({
    read() {},
    write: (bytes: Buffer, _, done) => (written.push(Buffer.from(bytes)), done()),
  });
  const client = http2.connect('http://host', { createConnection: () => socket, peerMaxConcurrentStreams: 1000 });
  // The encoder uses the code only where it is shorter. Node separates headers with the byte 0.
  const values = Array.from({ length: 255 }, (_, byte) => `eeeeeeeeeeee${String.fromCharCode(byte + 1)}e`);
  const sent = values.map((value, index) => ({ 'www-authenticate': 'same', own: value, again: values[index >> 1]! }));
  for (const headers of sent) client.request(headers);
  await once(client, 'connect');
  while (written.length === 0) await new Promise(setImmediate);
  await new Promise(setImmediate);
  client.destroy();

  const [bytes, blocks, received] = [Buffer.concat(written), new HeaderBlocks(), [] as object[]];
  for (let at = CLIENT_PREFACE.length, frame; (frame = frameAt(bytes, at)); at += FRAME_HEAD_BYTES + frame.length)
    if (blocks.claims(frame)) received.push(Object.fromEntries(blocks.add(frame)!.fields));
  expect(received).toMatchObject(sent);
});

test('decodes what it has encoded', async () => {
  const text = fc.string({ unit: 'binary-ascii', maxLength: 400, size: 'max' });
  const field = fc.tuple(fc.oneof(fc.constantFrom(':path', 'accept-charset', 'via'), text), text, fc.boolean());
  const property = fc.property(fc.array(field), (fields) => {
    expect(new HpackDecoder().decode(encodeFields(fields))).toEqual(fields);
  });
  await fc.assert(property, { seed: 1 });
});

test('rejects random bytes only with a connection error', async () => {
  const property = fc.property(fc.uint8Array(), (bytes) => {
    try {
      return Array.isArray(new HpackDecoder().decode(Buffer.from(bytes)));
    } catch (error) {
      return error instanceof ConnectionError;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});

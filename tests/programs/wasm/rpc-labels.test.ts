import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ConnectionLabeller } from '../../../programs/system/labels/label-stream.js';
import { toPayload } from '../../../programs/system/net/payload.js';

const framed = (text: string) => Buffer.from(String.fromCodePoint(text.length) + text, 'latin1');
/** The definition of net/rpc's header, a call of KV.Get, and its argument -3. */
const CALL = Buffer.concat([
  framed('\x7f\x03\x01\x01\x07Request\x01\xff\x80\0\x01\x02\x01\rServiceMethod\x01\x0c\0\x01\x03Seq\x01\x06\0\0\0'),
  framed('\xff\x80\x01\x06KV.Get\0'),
  framed('\x04\0\x05'),
]);

function read(bytes: Buffer) {
  const labeller = new ConnectionLabeller([], true);
  return [labeller.label('request', bytes), labeller.decode('request', toPayload(bytes))?.decoded.messages[0]?.detail];
}

it('labels and describes a call of net/rpc', () => {
  expect(read(CALL)).toEqual(['KV.Get', '(value -3)']);
});

it('survives any damage to a call', async () => {
  const edits = fc.array(fc.tuple(fc.nat(2 * CALL.length), fc.oneof(fc.nat(16), fc.nat(255))));
  const survives = fc.property(edits, (changes) => {
    const bytes = Buffer.concat([CALL, CALL]);
    for (const [index, value] of changes) bytes[index] = value;
    expect(read(bytes)[0]).toBeTypeOf('string');
  });
  await fc.assert(survives, { seed: 1, numRuns: 2000 });
});

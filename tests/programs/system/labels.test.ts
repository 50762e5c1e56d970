import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { WIRE_FORMATS } from '../../../programs/web/services/all-services.js';
import { CLIENT_PREFACE, encodeFrame, Flag, FrameType, uint32s } from '../../../programs/system/http2/frames.js';
import { encodeFields } from '../../../programs/system/http2/hpack.js';
import { routeOf } from '../../../programs/system/labels/http-labels.js';
import { labelDatagram } from '../../../programs/system/labels/label-datagram.js';
import { ConnectionLabeller, LABELS_MAX } from '../../../programs/system/labels/label-stream.js';
import { toPayload } from '../../../programs/system/net/payload.js';
import { packetInWords } from '../../../analysis/diagnosis/explain/programs/packet-in-words.js';

type Message = readonly [direction: 'request' | 'response', text: string, label: string];

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');
const resp = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((w) => `$${w.length}\r\n${w}\r\n`).join('')}`;
const masked = (text: string): string => String.fromCharCode(...bytes(text).map((byte, i) => byte ^ (1 + (i % 4))));
const frame = (...args: Parameters<typeof encodeFrame>): string => encodeFrame(...args).toString('latin1');
const headers = (streamId: number, fields: Record<string, string>): string =>
  frame(FrameType.HEADERS, Flag.END_HEADERS, streamId, encodeFields(Object.entries(fields)));
const GRPC_CALL = { ':method': 'POST', ':path': '/shop.v1.Orders/Get2', 'content-type': 'application/grpc' };
const DECOY = 'GET /decoy HTTP/1.1\r\n\r\n';

const CONVERSATIONS: Record<string, readonly Message[]> = {
  http: [
    ['request', `POST /orders?x=1 HTTP/1.1\r\nContent-Length: ${DECOY.length}\r\n\r\n${DECOY}`, 'POST /orders'],
    ['request', 'HEAD /orders/17 HTTP/1.1\r\n\r\n', 'HEAD /orders/:id'],
    ['response', 'HTTP/1.1 100 Continue\r\n\r\n', '100 POST /orders'],
    [
      'response',
      'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nA: b\r\n\r\n',
      '200 POST /orders',
    ],
    ['response', 'HTTP/1.1 404 Not Found\r\nContent-Length: 9\r\n\r\n', '404 HEAD /orders/:id'],
    ['request', 'GET / HTTP/1.0\r\n\r\n', 'GET /'],
    ['response', 'HTTP/1.1 200 OK\r\n\r\nHTTP/1.1 500 is only the body\r\n\r\n', '200 GET /'],
  ],
  http2: [
    ['response', frame(FrameType.SETTINGS, 0, 0), 'h2 SETTINGS'],
    ['request', CLIENT_PREFACE, 'h2 preface'],
    ['request', headers(1, GRPC_CALL), 'grpc shop.v1.Orders/Get2'],
    ['request', headers(3, { ':method': 'GET', ':path': '/orders/17' }), 'GET /orders/:id'],
    ['request', headers(5, { ':method': 'POST', ':path': '/shop.v1.Orders/Get' }), 'POST /shop.v1.Orders/Get'],
    ['request', frame(FrameType.DATA, 0, 1, bytes(headers(7, GRPC_CALL))), 'grpc shop.v1.Orders/Get2'],
    ['response', headers(3, { ':status': '404' }), '404 GET /orders/:id'],
    ['response', headers(1, { ':status': '200', 'grpc-status': '5' }), 'grpc shop.v1.Orders/Get2 reply'],
    ['request', frame(FrameType.RST_STREAM, 0, 3, uint32s(8)), 'GET /orders/:id reset'],
    ['response', frame(FrameType.GOAWAY, 0, 0, uint32s(5, 0)), 'h2 GOAWAY'],
  ],
  websocket: [
    ['request', 'GET /chat HTTP/1.1\r\nUpgrade: websocket\r\n\r\n', 'GET /chat'],
    ['response', 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n', '101 GET /chat'],
    ['request', `\x81\x8f\x01\x02\x03\x04${masked('{"type":"join"}')}`, 'ws join'],
    ['response', `\x02\x7e\x08\x00${'x'.repeat(2048)}\x80\x01y`, 'ws binary'],
    ['response', '\x88\x00', 'ws close'],
  ],
  redis: [
    ['request', resp('evalsha', 'abc', resp('DECOY')), 'EVALSHA'],
    ['request', resp('LRANGE', 'k', '0', '-1'), 'LRANGE'],
    ['response', '*3\r\n:1\r\n*1\r\n$-1\r\n%1\r\n+a\r\n_\r\n', 'EVALSHA reply'],
    ['response', resp('message', 'is only an element'), 'LRANGE reply'],
    ['request', resp('SUBSCRIBE', 'a', 'b'), 'SUBSCRIBE'],
    ['request', resp('PING'), 'PING'],
    ['response', resp('subscribe', 'a'), 'SUBSCRIBE reply'],
    ['response', resp('subscribe', 'b'), 'SUBSCRIBE reply'],
    ['response', resp('message', 'a', 'hello'), 'pub/sub message'],
    ['response', '+PONG\r\n', 'PING reply'],
  ],
};

describe.each(Object.entries(CONVERSATIONS))('%s', (_, messages) => {
  test('labels each message once, however it is divided into writes', async () => {
    const property = fc.property(fc.iterator(fc.integer({ min: 1, max: 80 }), { minLength: Infinity }), (sizes) => {
      const labeller = new ConnectionLabeller(WIRE_FORMATS);
      for (const [index, [direction, text, expected]] of messages.entries()) {
        const labels = [];
        for (let offset = 0; offset < text.length;) {
          // The first write must be long enough to reveal the protocol.
          const size = (sizes.next().value as number) + (index === 0 && offset === 0 ? 8 : 0);
          labels.push(labeller.label(direction, bytes(text.slice(offset, (offset += size)))));
        }
        expect(labels.filter((label) => label !== null && label !== 'data')).toEqual([expected]);
      }
    });
    await fc.assert(property, { seed: 1 });
  });

  test('gives short, printable labels to corrupted messages', async () => {
    const edit = fc.tuple(fc.nat(messages.length - 1), fc.nat(60), fc.nat(5), fc.string({ unit: 'binary-ascii' }));
    const property = fc.property(fc.array(edit), (edits) => {
      const texts = messages.map(([, text]) => text);
      for (const [i, at, cut, added] of edits) texts[i] = texts[i]!.slice(0, at) + added + texts[i]!.slice(at + cut);
      const labeller = new ConnectionLabeller(WIRE_FORMATS);
      return messages.every(([direction], i) =>
        /^[ -~]{1,90}$/.test(labeller.label(direction, bytes(texts[i]!)) ?? 'x'),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

test.each([
  ['/v1/users/3fa85f64-5717-4562-b3fc-2c963f66afa6/cart#top', '/v1/users/:id/cart'],
  ['http://proxy:80/blobs/deadbeef/', '/blobs/:id/'],
  ['/kv/k1', '/kv/:id'],
  ['/a/b/c/d/e/f/g', '/a/b/c/d/e/...'],
  ['*', '/'],
])('the route of %s is %s', (target, route) => {
  expect(routeOf(target)).toBe(route);
});

test.each([
  ['{"entry":{"type":"put"},"note":"\\"type\\":\\"x\\"", "type": "append"}\n', 'append'],
  ['\0\0\0{{"type":"vote"}', 'vote'],
  ['{"a":1}\n{"type":"second"}', 'data'],
  ['{"type":"job-12345"}', 'data'],
  ['{"type":"*"}', 'data'],
  ['hello', 'data'],
])('the label of %j is %s', (text, label) => {
  expect(labelDatagram(bytes(text))).toBe(label);
  expect(new ConnectionLabeller(WIRE_FORMATS).label('response', bytes(text))).toBe(label);
});

test('a connection has a bounded number of labels', () => {
  const labeller = new ConnectionLabeller(WIRE_FORMATS);
  const labels = Array.from({ length: 500 }, (_, i) => {
    const name = String(i).replace(/\d/g, (digit) => 'ghijklmnop'[Number(digit)]!);
    return labeller.label('request', bytes(`GET /${name} HTTP/1.1\r\n\r\n`));
  });
  expect(new Set(labels).size).toBe(LABELS_MAX + 1);
});

/** Sends each message in one write and one packet, and returns it in words. */
function described(messages: readonly (readonly [Message[0], string, ...string[]])[]): string[] {
  const labeller = new ConnectionLabeller(WIRE_FORMATS, true);
  return messages.map(([direction, text]) => {
    const [name, data] = [labeller.label(direction, bytes(text)) ?? 'data', toPayload(bytes(text))];
    const decoded = labeller.decode(direction, data)?.decoded.messages ?? [];
    return packetInWords({ name, body: { data }, decoded });
  });
}

/** Each conversation lists its packets with their descriptions. */
const DESCRIBED: Record<string, readonly Message[]> = {
  http: [
    ['request', 'PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n42', 'PUT /a 42'],
    ['response', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n1\r\n!\r\n', '200 PUT /a hi!'],
    ['response', '5\r\nlater\r\n', '200 PUT /a 5 later (continued)'],
    ['request', 'GET /a/7?b HTTP/1.1\r\n\r\n', 'GET /a/:id (/a/7?b)'],
  ],
  http2: [
    ['request', CLIENT_PREFACE, 'h2 preface'],
    [
      'request',
      headers(1, GRPC_CALL) + frame(FrameType.DATA, 0, 1, bytes('\0\0\0\0\x02hi')),
      'grpc shop.v1.Orders/Get2 hi',
    ],
    ['request', headers(3, { ':method': 'GET', ':path': '/orders/17' }), 'GET /orders/:id (/orders/17)'],
    [
      'response',
      headers(1, { ':status': '200', 'grpc-status': '5', 'grpc-message': 'no%20order' }),
      'grpc shop.v1.Orders/Get2 reply (status NOT_FOUND, message no order)',
    ],
    ['request', frame(FrameType.RST_STREAM, 0, 3, uint32s(8)), 'GET /orders/:id reset CANCEL'],
    ['response', frame(FrameType.GOAWAY, 0, 0, uint32s(5, 11)), 'h2 GOAWAY ENHANCE_YOUR_CALM'],
  ],
  websocket: [
    ...CONVERSATIONS['websocket']!.slice(0, 2),
    ['request', `\x81\x98\x01\x02\x03\x04${masked('{"type":"join","room":7}')}`, 'ws join (room 7)'],
    ['response', '\x81\x02hi', 'ws text hi'],
  ],
  redis: [
    ['request', resp('set', 'k', '-1'), 'SET k -1'],
    ['request', resp('GET', 'j') + resp('EVALSHA', 'a'.repeat(40), '\x91\x01'), 'GET j + EVALSHA aaaaaaaaaa… 91 01'],
    ['response', '+OK\r\n$-1\r\n', 'SET reply OK + GET reply nil'],
    ['request', resp('EVAL', 'return 1', '0') + resp('AUTH', 'secret'), 'EVAL (script) 0 + AUTH'],
  ],
  'MQTT 3.1.1': [
    ['request', '\x10\x0e\0\x04MQTT\x04\x02\0\x3c\0\x02me', 'mqtt CONNECT (client me, clean true, keepAlive 60)'],
    ['response', '\x20\x02\x01\0', 'mqtt CONNACK (sessionPresent true)'],
    ['request', '\x82\x08\0\x01\0\x03a/#\x02', 'mqtt SUBSCRIBE (id 1, topic a/# qos 2)'],
    ['response', '\x3c\x09\0\x03a/b\x01\x0217', 'mqtt PUBLISH (id 258, qos 2, topic a/b, dup true) 17'],
    ['request', '\x50\x02\x01\x02\xc0\0', 'mqtt PUBREC (id 258) + mqtt PINGREQ'],
  ],
  'MQTT 5': [
    [
      'request',
      '\x10\x12\0\x04MQTT\x05\0\0\0\x03\x21\0\x0a\0\x02me',
      'mqtt CONNECT (client me, clean false, keepAlive 0)',
    ],
    ['request', '\x31\x08\0\x01t\x02\x01\x01hi', 'mqtt PUBLISH (qos 0, topic t, retain true) hi'],
    ['response', '\x40\x03\0\x07\x87', 'mqtt PUBACK (id 7, reason 135)'],
    ['response', '\xe0\x01\x8e', 'mqtt DISCONNECT (reason 142)'],
  ],
};

describe.each(Object.entries(DESCRIBED))('the description of %s', (_, messages) => {
  test('has the content of each message', () => {
    expect(described(messages)).toEqual(messages.map(([, , words]) => words));
  });

  test('is one short line for corrupted messages', async () => {
    const edit = fc.tuple(fc.nat(messages.length - 1), fc.nat(40), fc.nat(5), fc.uint8Array({ maxLength: 4 }));
    const property = fc.property(fc.array(edit), (edits) => {
      const texts = messages.map(([, text]) => text);
      for (const [i, at, cut, added] of edits)
        texts[i] = texts[i]!.slice(0, at) + String.fromCharCode(...added) + texts[i]!.slice(at + cut);
      return described(messages.map(([direction], i) => [direction, texts[i]!])).every((words) =>
        /^[^\n]{1,600}$/.test(words),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });
});

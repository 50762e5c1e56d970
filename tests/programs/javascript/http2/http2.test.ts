import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CLIENT_PREFACE, encodeFrame, Flag, FrameType } from '../../../../programs/system/http2/frames.js';
import { encodeFields } from '../../../../programs/system/http2/hpack.js';
import { printed, runPrograms } from '../../programs.js';
import { expectLikeNode } from '../http/like-node.js';

test('a secure server answers HTTP/2, and HTTP/1 only with allowHTTP1', async () => {
  const run = await runPrograms(`
    const http2 = require('http2');
    const answer = (request, response) => response.end(request.httpVersion + ' ' + request.socket.alpnProtocol);
    http2.createSecureServer({ allowHTTP1: true }, answer).listen(443);
    http2.createSecureServer({}, answer).listen(444);
    http2.connect('https://n1').request().on('data', async (body) => {
      console.log(String(body));
      console.log(await (await fetch('https://n1', { method: 'POST' })).text());
      console.log((await fetch('https://n1:444')).status);
    });`);
  expect(printed(run)).toEqual(['2.0 h2', '1.1 http/1.1', '403']);
});

test('respondWithFile reads the simulated disk', async () => {
  const run = await runPrograms(`
    const http2 = require('http2');
    require('fs').writeFileSync('/tmp/page', 'x'.repeat(100_000) + 'tail');
    http2.createServer().on('stream', (stream) => stream.respondWithFile('/tmp/page', {}, { offset: 2 })).listen(80);
    const stream = http2.connect('http://n1').request().setEncoding('utf8');
    stream.on('response', async (headers) => {
      const body = (await stream.toArray()).join('');
      console.log(headers['content-length'], body.length, body.slice(-5), headers.date);
    });`);
  expect(printed(run)).toEqual(['100002 100002 xtail Tue, 01 Jan 2030 00:00:00 GMT']);
});

test('a change to a class of the module, or one of its one-time warnings, does not reach the next run', async () => {
  const program = `
    const http2 = require('http2');
    process.on('warning', ({ name }) => console.log(name));
    http2.createServer((_, response) => response.writeHead(200, 'Fine').end()).listen(80);
    const prototype = Object.getPrototypeOf(http2.connect('http://n1').request());
    console.log(prototype.isPatched);
    prototype.isPatched = true;`;
  for (const _ of [1, 2]) expect(printed(await runPrograms(program))).toEqual(['undefined']);
});

test('a server survives corrupted frames, and keeps serving', async () => {
  const fields = Object.entries({ ':method': 'POST', ':scheme': 'http', ':authority': 'n1', ':path': '/' });
  const opening = Buffer.concat([
    Buffer.from(CLIENT_PREFACE),
    encodeFrame(FrameType.SETTINGS, 0, 0),
    encodeFrame(FrameType.HEADERS, Flag.END_HEADERS, 1, encodeFields(fields)),
  ]);
  const payload = fc.oneof(
    fc.constant(encodeFields(fields)),
    fc.constantFrom(0, 1, 4, 5, 6, 8, 12).chain((length) => fc.uint8Array({ minLength: length, maxLength: length })),
  );
  const frame = fc.tuple(fc.nat(12), fc.constantFrom(0, 1, 4, 5, 8, 12, 36), fc.nat(3), payload);
  const inputs = (await fc.sample(fc.array(frame, { minLength: 1, maxLength: 4 }), { seed: 1, numRuns: 400 })).map(
    (frames) => Buffer.concat([opening, ...frames.map((one) => encodeFrame(...one))]).toString('hex'),
  );
  const run = await runPrograms(`
    const http2 = require('http2');
    const errors = new Set();
    const record = (error) => errors.add(error.code);
    http2.createServer().on('sessionError', record).on('stream', (stream) => stream.on('error', record).end('ok')).listen(80);
    for (const hex of ${JSON.stringify(inputs)}) require('net').connect(80).on('error', () => {}).resume().end(hex, 'hex');
    setTimeout(() => http2.connect('http://n1').request().on('data', (body) => console.log(body + '', ...[...errors].sort())), 1000);`);
  expect(run.violations).toEqual([]);
  expect(printed(run)).toEqual([expect.stringMatching(/^ok (E[A-Z]+ )*ERR_HTTP2_ERROR( ERR_HTTP2_\w+)*$/)]);
});

test.for([
  'paddingStrategy: 2',
  'maxSessionRejectedStreams: 5',
  'streamResetBurst: 10',
  'strictSingleValueFields: false',
])('refuses the option %s', async (option) => {
  const program = `const http2 = require('http2'); http2.createServer({ ${option} }).listen(80); http2.connect('http://n1');`;
  await expect(runPrograms(program)).rejects.toThrow(`n1 uses the HTTP/2 option ${option}`);
});

test('a peer that does not wait for a window update has its stream reset', async () => {
  const head = encodeFields([
    [':method', 'POST'],
    [':scheme', 'http'],
    [':path', '/'],
    [':authority', 'n1'],
  ]);
  const bytes = Buffer.concat([
    Buffer.from(CLIENT_PREFACE),
    ...[0, Flag.ACK].map((flags) => encodeFrame(FrameType.SETTINGS, flags, 0)),
    encodeFrame(FrameType.HEADERS, Flag.END_HEADERS, 1, head),
    ...Array.from({ length: 6 }, () => encodeFrame(FrameType.DATA, 0, 1, Buffer.alloc(10))),
  ]);
  const run = await runPrograms(`
    const server = require('http2').createServer({ settings: { initialWindowSize: 10 } }).listen(80);
    server.on('stream', (stream) => stream.resume().on('error', ({ message }) => console.log(message)));
    require('net').connect(80).write('${bytes.toString('hex')}', 'hex');`);
  expect(printed(run)).toEqual(['Stream closed with error code NGHTTP2_FLOW_CONTROL_ERROR']);
});

// RFC 9113, section 8.1.1.
test('a malformed message resets only its stream, as in Node', async () => {
  await expectLikeNode('http2-malformed');
});

import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { messageName, UnansweredMessages } from '../../programs/system/labels/json-names.js';
import { Workplace } from '../host/cli/workplace.js';
import { runPrograms } from './programs.js';
import { ConnectionLabeller } from '../../programs/system/labels/label-stream.js';
import { toPayload } from '../../programs/system/net/payload.js';

const place = new Workplace();
afterAll(() => place.remove());

it.each([
  ['42["vote",{"term":1}]', 'vote'],
  ['42/raft,17["new leader"]', 'new leader'],
  ['4317[true]', 'ack'],
  ['{"id":1,"method":"append"}', 'append'],
  ['{"result":{"op":"set"}}', undefined],
  ['42["user-12345"]', undefined],
])('names %s as %s', (message, name) => expect(messageName(Buffer.from(message))).toBe(name));

it('gives any bytes a short name or none', async () => {
  const message = fc.tuple(
    fc.constantFrom('', '42["', '{"op":"'),
    fc.string({ unit: 'binary-ascii' }),
    fc.constant('"'),
  );
  await fc.assert(
    fc.property(message, (parts) => /^[ -~]{0,40}$/.test(messageName(Buffer.from(parts.join(''))) ?? '')),
    { seed: 1 },
  );
});

it('names a reply only if its request is certain', () => {
  const messages = new UnansweredMessages();
  for (const [id, name] of ['Vote', 'Append', 'Ping'].entries()) messages.add(name, Buffer.from(`{"id":${id}}`));
  expect(messages.labelOfReply(Buffer.from('{"id":1}'))).toBe('Append reply');
  expect(messages.labelOfReply(Buffer.from('{"ok":true}'))).toBeUndefined();
});

it.each([
  ['ws vote', 'ok'],
  ['ws text', 'ok'],
])('a fault that holds %s gives %s', async (label, verdict) => {
  const main = String.raw`const net = require('net');
    if (process.env.HOSTNAME === 'n1') net.createServer((socket) => socket.once('data', () => {
      socket.write('HTTP/1.1 101 OK\r\nUpgrade: websocket\r\n\r\n');
      setTimeout(() => [Buffer.of(0x81, 10), '42["vote"]'].forEach((part) => socket.write(part)), 100);
    })).listen(80);
    else net.connect(80, 'n1').on('data', (data) => data.includes(']') && process.exit(1)).write('GET / HTTP/1.1\r\n\r\n');`;
  const faults = [{ do: 'link', types: [label], rule: { hold: true }, at: 0 }];
  const run = await runPrograms(main, { nodes: 2, until: '1s', faults }, { trace: undefined });
  expect(run.verdict).toBe(verdict);
});

it('gives acknowledgements one label, whatever their ids and types, and keeps the types of their packets', () => {
  const labeller = new ConnectionLabeller([], false, undefined, undefined, undefined, true);
  const send = (direction, data) => {
    const type = labeller.label(direction, Buffer.from(data));
    return { type, label: labeller.decode(direction, toPayload(Buffer.from(data)))?.decoded.label };
  };
  const acknowledge = (id) => {
    const payload = Buffer.from(`43${id}[{"type":"granted"}]`);
    return send('response', [0x81, payload.length, ...payload]);
  };
  send('request', 'GET / HTTP/1.1\r\n\r\n');
  send('response', 'HTTP/1.1 101 OK\r\nUpgrade: websocket\r\n\r\n');
  expect(acknowledge(9)).toEqual({ type: 'ws granted', label: 'ws ack' });
  expect(acknowledge(10)).toEqual({ type: 'ws text', label: 'ws ack' });
});

it("tells a failure in the program's words", async () => {
  place.write('log.cjs', `exports.info = (msg) => console.log(JSON.stringify({ level: 30, msg, term: 2 }));`);
  place.write(
    'node.cjs',
    `const [net, { info }] = [require('net'), require('./log.cjs')];
    if (process.env.HOSTNAME === 'n1') net.createServer((socket) => socket.once('data', () => socket.write('{"ok":true}'))).listen(80);
    else net.connect(80, 'n1', function () { info('asking'); this.write('{"type":"Vote"}'); }).once('data', () => {
      net.connect(81, 'n1');
      info('elected');
    });`,
  );
  place.write('mesh.yaml', 'name: mesh\nsummary: A test.\nnodes: 2\nprograms: ./node.cjs\nuntil: 1s\n');
  const { stdout } = await place.run(['fuzz', 'mesh.yaml']);
  for (const text of ['Vote (accept)', 'Vote reply', 'prints "elected (term 2)"', '--set onFailure=restart'])
    expect(stdout).toContain(text);
  expect(stdout).not.toContain('log.cjs');
});

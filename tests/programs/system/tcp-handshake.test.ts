import { describe, expect, test } from 'vitest';
import { labelsSent, runPair } from '../pair.js';
import { printed, type Setup } from '../programs.js';

// The expected results are those of RFC 9293, section 3.10.7, and of Linux between two network namespaces.

type Faults = NonNullable<Setup['faults']>;

const SERVER = "const server = net.createServer((socket) => (log('accepted'), watch(socket))).listen(80);";
/** The SYN arrives at 110 ms, the SYN-ACK at 120 ms, and its acknowledgement at 130 ms. */
const connecting = (then = '') =>
  `setTimeout(() => { const socket = watch(net.connect(80, 'server', () => log('connected'))); ${then} }, 50);`;
const cut = (at: string, duration?: string) =>
  ({ at, do: 'partition', shape: { isolate: 'server' }, ...(duration && { for: duration }) }) as Faults[number];
const crash = (scope: 'process' | 'machine', duration?: string) =>
  ({ at: '300ms', do: 'crash', target: 'server', scope, ...(duration && { for: duration }) }) as Faults[number];
const run = (server: string, client: string, faults: Faults, setup?: Setup) =>
  runPair(server, client, { network: { latency: '10ms' }, faults, ...setup });

describe('a handshake whose SYN-ACK is lost', () => {
  test('is never seen by the server while the link stays cut', async () =>
    expect(printed(await run(SERVER, connecting(), [cut('115ms')]))).toEqual([]));

  test.each(['process', 'machine'] as const)('begins anew after a restart of the %s', async (scope) => {
    const faults = [cut('115ms', '400ms'), crash(scope, '100ms')];
    // Each process prints the time since its own start.
    expect(printed(await run(SERVER, connecting(), faults))).toEqual(['1s connected', '0s accepted']);
  });

  test('is refused if the server has died or closed its port', async () => {
    const refused = ['1s connect ECONNREFUSED 198.18.0.1:80'];
    expect(printed(await run(SERVER, connecting(), [cut('115ms', '400ms'), crash('process')]))).toEqual(refused);
    const closing = `${SERVER} setTimeout(() => server.close(), 300); setInterval(() => {}, 1000);`;
    expect(printed(await run(closing, connecting(), [cut('115ms', '400ms')]))).toEqual(refused);
  });
});

describe('the last packet of a handshake', () => {
  test('is the first data, if the client has any', async () => {
    const sending = await run(SERVER, connecting("socket.write('x');"), []);
    expect(labelsSent(sending)).toEqual(['SYN', 'SYN-ACK', 'data']);
    expect(printed(sending)).toEqual(['0s connected', '0s accepted', '0s data x']);
    expect(labelsSent(await run(SERVER, connecting(), []))).toEqual(['SYN', 'SYN-ACK', 'handshake ACK']);
  });

  test('leaves a server one iteration of its event loop before it reads', async () => {
    const server = "net.createServer((socket) => (watch(socket), setImmediate(() => log('ready')))).listen(80);";
    expect(printed(await run(server, connecting("socket.write('x');"), []), 'server')).toEqual([
      '0s ready',
      '0s data x',
    ]);
  });

  test('is never sent by a client that has given up', async () =>
    expect(printed(await run(SERVER, connecting('setTimeout(() => socket.destroy(), 15);'), []))).toEqual([]));

  test('is sent by the kernel of a paused client', async () => {
    const pause = { at: '105ms', do: 'pause', target: 'client', for: '2s' } as Faults[number];
    expect(printed(await run(SERVER, connecting(), [pause]))).toEqual(['0s accepted', '2s connected']);
  });

  test('is asked for again if it is lost, for a minute', async () => {
    expect(printed(await run(SERVER, connecting(), [cut('125ms', '2s')]))).toEqual(['0s connected', '3s accepted']);
    const client = connecting("setTimeout(() => socket.write('x'), 80_000);");
    const late = await run(SERVER, client, [cut('125ms', '70s')], { until: '90s' });
    expect(printed(late)).toEqual(['0s connected', '80s read ECONNRESET']);
  });
});

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { printed, type Setup } from '../programs.js';
import { labelsSent, runPair, sent } from '../pair.js';

type Faults = NonNullable<Setup['faults']>;

const SINK = 'net.createServer(watch).listen(80);';
const CONNECT = "const socket = watch(net.connect(80, 'server'));";
const partition = (at: string, duration?: string) =>
  ({ at, do: 'partition', shape: { isolate: 'server' }, ...(duration && { for: duration }) }) as Faults[number];
const crash = (scope: 'process' | 'machine', duration?: string) =>
  ({ at: '1s', do: 'crash', target: 'server', scope, ...(duration && { for: duration }) }) as Faults[number];

/** Returns the times between the packets with a label that the client has sent. */
function gapsMs(run: Parameters<typeof sent>[0], label: string): number[] {
  const times = sent(run, 'client').flatMap((packet) => (packet.label === label ? [packet.ms] : []));
  return times.slice(1).map((ms, index) => Math.round(ms - times[index]!));
}

describe('TCP on a healthy network', () => {
  test('coalesces the writes of one message, and sends FIN with the last data', async () => {
    const run = await runPair(
      SINK,
      `${CONNECT} socket.on('connect', () => {
        socket.write('PUT /a HTTP/1.1\\r\\nContent-Length: 1\\r\\n\\r\\n');
        socket.write('1');
        socket.end('GET /b HTTP/1.1\\r\\n\\r\\n');
      });`,
    );
    expect(labelsSent(run)).toEqual(['SYN', 'SYN-ACK', 'PUT /a', 'GET /b', 'FIN']);
    expect(sent(run)[3]!.body).toMatchObject({ connection: 'client#1', data: 'GET /b HTTP/1.1\r\n\r\n', fin: true });
  });

  test('sometimes splits a write into two reads', async () => {
    const run = await runPair(SINK, `${CONNECT} setInterval(() => socket.write('abcdef'), 50);`);
    const reads = printed(run).map((line) => line.split(' ')[2]!);
    expect(reads.join('')).toMatch(/^(abcdef)+$/);
    expect(reads.filter((read) => read === 'abcdef').length).toBeGreaterThan(150);
    expect(reads.some((read) => read !== 'abcdef')).toBe(true);
  });

  test('sends a large write in bursts of whole segments', async () => {
    const run = await runPair(SINK, `${CONNECT} socket.write('x'.repeat(20_000));`);
    const sizes = sent(run, 'client').flatMap(({ body }) => (body as { data?: string }).data?.length ?? []);
    expect([
      [1448, 2896, 5792, 9864],
      [2896, 5792, 11_312],
    ]).toContainEqual(sizes);
  });

  test('sends window updates only to a blocked sender, and no keep-alive probes', async () => {
    const server = 'net.createServer((socket) => socket.resume()).listen(80);';
    const steady = `${CONNECT} socket.setKeepAlive(true, 1000); setInterval(() => socket.write('x'.repeat(200_000)), 3000);`;
    expect(labelsSent(await runPair(server, steady))).toSatisfy((labels: string[]) =>
      labels.slice(3).every((label) => label === 'data'),
    );
    expect(labelsSent(await runPair(server, `${CONNECT} socket.write('x'.repeat(300_000));`), 'server')).toEqual([
      'SYN-ACK',
      'window update',
    ]);
  });

  test('hides a server on localhost from other hosts, and says so once', async () => {
    const run = await runPair("net.createServer().listen(80, 'localhost');", `{ ${CONNECT} } ${CONNECT}`);
    expect(printed(run, 'client')).toEqual(Array(2).fill('0s connect ECONNREFUSED 198.18.0.1:80'));
    expect(printed(run, 'server')).toEqual([
      expect.stringMatching(/from client, because port 80 is bound to 127.0.0.1/),
    ]);
  });

  test('reports addresses that do not exist, and lets time pass while a program retries', async () => {
    const run = await runPair(
      `net.createServer().listen(80, '198.18.0.2').on('error', (error) => log(error.message));`,
      `for (const host of ['nowhere', '203.0.113.1']) (function retry() {
        net.connect(80, host).on('error', (error) => (performance.now() < 100 ? retry() : log(error.message)));
      })();`,
    );
    expect(printed(run).sort()).toEqual([
      '0s connect EHOSTUNREACH 203.0.113.1:80',
      '0s getaddrinfo ENOTFOUND nowhere',
      '0s listen EADDRNOTAVAIL: address not available 198.18.0.2:80',
    ]);
  });

  test('shows IPv4 clients to a server without a host as mapped addresses', async () => {
    const run = await runPair(
      `const show = (socket) => log(socket.remoteAddress, socket.remoteFamily);
      net.createServer(show).listen(80); net.createServer(show).listen(81, '0.0.0.0');`,
      "net.connect(80, 'server', () => net.connect(81, 'server'));",
    );
    expect(printed(run)).toEqual(['0s ::ffff:198.18.0.2 IPv6', '0s 198.18.0.2 IPv4']);
  });

  test('runs callbacks in the asynchronous context that created the socket', async () => {
    const run = await runPair(
      "net.createServer((socket) => socket.end('x')).listen(80);",
      `const storage = new (require('node:async_hooks').AsyncLocalStorage)();
      for (const id of [1, 2]) storage.run(id, () => net.connect(80, 'server').on('data', () => log(storage.getStore())));`,
    );
    expect(printed(run).sort()).toEqual(['0s 1', '0s 2']);
  });
});

describe('TCP in a partition', () => {
  test('retries only the oldest segment, and sends the rest once that arrives', async () => {
    const writes = `for (const [ms, type] of [[1100, 'A'], [1150, 'B'], [2000, 'C']])
      setTimeout(() => socket.write(JSON.stringify({ type })), ms);`;
    const run = await runPair(SINK, CONNECT + writes, { faults: [partition('1s', '3s')] });
    expect(labelsSent(run, 'client').join(' ')).toBe('SYN handshake ACK A B A A A A B C');
    expect(gapsMs(run, 'A')).toEqual([200, 400, 800, 1600]);
    expect(printed(run).join('').replaceAll('4s data ', '')).toBe('{"type":"A"}{"type":"B"}{"type":"C"}');
  });

  test('gives up on data after 15 retransmissions', async () => {
    const client = `${CONNECT} setTimeout(() => socket.write('x'), 1000);`;
    const run = await runPair(SINK, client, { faults: [partition('1s')], until: '1000s' });
    expect(gapsMs(run, 'data').slice(8)).toEqual([51_200, 102_400, ...Array<number>(5).fill(120_000)]);
    expect(printed(run)).toEqual(['925s read ETIMEDOUT']);
  });

  test('gives up on connecting after 127 seconds', async () => {
    const run = await runPair(SINK, CONNECT, { faults: [partition('0s')], until: '200s' });
    expect(gapsMs(run, 'SYN')).toEqual([1000, 2000, 4000, 8000, 16_000, 32_000]);
    expect(printed(run)).toEqual(['127s connect ETIMEDOUT 198.18.0.1:80']);
  });

  test('accepts once if the SYN-ACK is lost', async () => {
    const run = await runPair(
      "net.createServer(() => log('accepted')).listen(80);",
      "net.connect(80, 'server', () => log('connected'));",
      {
        faults: [{ at: '0s', for: '2s', do: 'link', types: ['SYN-ACK'], rule: { loss: 1 } }],
      },
    );
    expect(printed(run)).toEqual(['3s connected', '3s accepted']);
  });
});

describe('TCP without acknowledgements', () => {
  const noWayBack = (duration?: string) =>
    ({ ...partition('1s', duration), shape: { from: 'server', to: 'client' } }) as Faults[number];
  const WRITES = `${CONNECT} for (const ms of [1100, 1900]) setTimeout(() => socket.write('x'), ms);`;

  test('stalls in a one-way partition, and delivers each byte once', async () => {
    const run = await runPair(SINK, WRITES, { faults: [noWayBack('3s')] });
    expect(printed(run)).toEqual(['1s data x', '4s data x']);
    expect(gapsMs(run, 'retransmission')).toEqual([401, 801, 1601]);
  });

  test('times out although the data has arrived', async () => {
    const run = await runPair(SINK, WRITES, { faults: [noWayBack()], until: '1000s' });
    expect(printed(run)).toEqual(['1s data x', '925s read ETIMEDOUT']);
  });

  test('is reset by a server that has lost power in the meantime', async () => {
    const faults = [noWayBack('2s'), { ...crash('machine', '100ms'), at: '1500ms' }];
    expect(printed(await runPair(SINK, WRITES, { faults }))).toEqual(['1s data x', '4s read ECONNRESET']);
  });

  test('resumes as soon as a packet of the peer carries the acknowledgement', async () => {
    const server = "net.createServer((socket) => setTimeout(() => watch(socket).write('y'), 5000)).listen(80);";
    const run = await runPair(server, WRITES, { faults: [noWayBack('3500ms')] });
    expect(printed(run)).toEqual(['5s data x', '5s data y', '5s data x']);
  });

  test('closes in an orderly way if the last acknowledgement is lost', async () => {
    const server = 'net.createServer({ allowHalfOpen: true }, (socket) => watch(socket).end()).listen(80);';
    const client = `const socket = watch(net.connect({ port: 80, host: 'server', allowHalfOpen: true }));
      setTimeout(() => socket.end(), 1100);`;
    const run = await runPair(server, client, { faults: [noWayBack('1s')] });
    expect(printed(run)).toEqual(['0s end', '1s end']);
    expect(labelsSent(run)).not.toContain('RST');
  });

  test('accepts no connection until the handshake can complete', async () => {
    const server = "net.createServer(() => log('accepted')).listen(80);";
    const run = await runPair(server, CONNECT, { faults: [{ ...noWayBack('2s'), at: '0s' }] });
    expect(printed(run)).toEqual(['3s accepted']);
  });

  const link = (rule: object) => ({ at: '1s', do: 'link', rule }) as Faults[number];
  test.each([
    ['a partition', partition('1s'), ['12s read ETIMEDOUT']],
    ['a one-way partition', noWayBack(), ['12s read ETIMEDOUT']],
    ['a link that loses everything', link({ loss: 1 }), ['12s read ETIMEDOUT']],
    ['a partition that ends before the last probe', partition('1s', '10s'), []],
    ['a link that loses some packets', link({ loss: 0.1 }), []],
    ['a pause', { at: '1s', do: 'pause', target: 'server' } as Faults[number], []],
  ])('keep-alive in %s', async (_, fault, expected) => {
    const client = `${CONNECT} socket.setKeepAlive(true, 2000);`;
    expect(printed(await runPair(SINK, client, { faults: [fault], until: '60s' }))).toEqual(expected);
  });

  test('times out while it waits for the window to open', async () => {
    const server = 'net.createServer({ pauseOnConnect: true }).listen(80);';
    const client = `${CONNECT} socket.write(Buffer.alloc(3e5));`;
    const run = await runPair(server, client, { faults: [partition('1s')], until: '1000s' });
    expect(printed(run)).toEqual(['926s read ETIMEDOUT']);
  });
});

describe('the kernel of a paused process', () => {
  test('completes handshakes, acknowledges, and returns all the data in one read', async () => {
    const client = `${CONNECT} socket.on('connect', () => log('connected'));
      for (const ms of [100, 200, 300]) setTimeout(() => socket.write('x'), ms);`;
    const faults: Faults = [{ at: '10ms', for: '2s', do: 'pause', target: 'server' }];
    const run = await runPair(SINK, client, { faults });
    expect(printed(run)).toEqual(['0s connected', '2s data xxx']);
    expect(labelsSent(run)).toEqual(['SYN', 'SYN-ACK', 'handshake ACK', 'data', 'data', 'data']);
  });
});

describe('a crash of the server', () => {
  const WRITE_LATER = `${CONNECT} setTimeout(() => socket.write('x'), 2000);`;

  test('ends the connection if only the process is killed', async () => {
    const run = await runPair(SINK, CONNECT, { faults: [crash('process')] });
    expect(printed(run)).toEqual(['1s end']);
    expect(labelsSent(run)).toEqual(['SYN', 'SYN-ACK', 'handshake ACK', 'FIN', 'FIN']);
  });

  test.each([
    ['process', ['2s data x', '2s end']],
    ['machine', []],
  ] as const)('of scope %s delivers %j of what was written during a partition', async (scope, expected) => {
    const server = "net.createServer((socket) => setTimeout(() => socket.write('x'), 700)).listen(80);";
    const run = await runPair(server, CONNECT, { faults: [partition('500ms', '1s'), crash(scope)] });
    expect(printed(run)).toEqual(expected);
  });

  test('delivers what a process wrote before it exited', async () => {
    const server = "net.createServer((socket) => { socket.write('x'); process.exit(0); }).listen(80);";
    expect(printed(await runPair(server, CONNECT))).toEqual(['0s data x', '0s end']);
  });

  test('loses the part of a write that had not reached the kernel', async () => {
    const run = await runPair(
      'net.createServer((socket) => socket.write(Buffer.alloc(4e6))).listen(80);',
      `const socket = net.connect(80, 'server').pause().on('end', () => log(socket.bytesRead > 5e5, socket.bytesRead < 1e6));
      setTimeout(() => socket.resume(), 2000);`,
      { faults: [crash('process')] },
    );
    expect(printed(run)).toEqual(['2s true true']);
  });

  test('is silent if the machine is lost, until a retransmission reaches the restarted machine', async () => {
    expect(printed(await runPair(SINK, CONNECT, { faults: [crash('machine', '3s')] }))).toEqual([]);
    expect(printed(await runPair(SINK, WRITE_LATER, { faults: [crash('machine', '3s')] }))).toEqual([
      '5s read ECONNRESET',
    ]);
  });

  test('is noticed even if the first RST is lost', async () => {
    const faults: Faults = [
      crash('machine', '100ms'),
      { at: '0s', for: '3s', do: 'link', types: ['RST'], rule: { loss: 1 } },
    ];
    expect(printed(await runPair(SINK, WRITE_LATER, { faults }))).toEqual(['3s read ECONNRESET']);
  });

  test.each([
    ['process', ['1s read ECONNRESET']],
    ['machine', []],
  ] as const)('of scope %s causes %j if the kernel had acknowledged data for a paused process', async (scope, seen) => {
    const faults: Faults = [{ at: '100ms', do: 'pause', target: 'server' }, crash(scope, '1s')];
    const client = `${CONNECT} setTimeout(() => socket.write('x'), 500);`;
    expect(printed(await runPair(SINK, client, { faults }))).toEqual(seen);
  });

  test.each([
    [undefined, '15s read ETIMEDOUT'],
    ['7s', '8s read ECONNRESET'],
  ])('is found by keep-alive probes (restart after %s)', async (duration, expected) => {
    const client = `${CONNECT} socket.setKeepAlive(true, 5000);`;
    expect(printed(await runPair(SINK, client, { faults: [crash('machine', duration)], until: '20s' }))).toEqual([
      expected,
    ]);
  });

  test('is found by a sender that is waiting for the window to open', async () => {
    const server = 'net.createServer({ pauseOnConnect: true }).listen(80);';
    const run = await runPair(server, `${CONNECT} socket.write(Buffer.alloc(1e6));`, {
      faults: [crash('machine', '2s')],
    });
    expect(printed(run)).toEqual(['3s read ECONNRESET']);
  });
});

describe('a stream under loss, duplication, reordering, partitions and pauses', () => {
  /** Each side sends a known pattern in writes of the given sizes, checks what it reads, and pauses now and then. */
  const side = (sizes: readonly number[]): string => `(socket) => {
    const pattern = Buffer.from(Array.from({ length: 127 }, (_, index) => index));
    const slice = (start, length) => Buffer.alloc(start % 127 + length, pattern).subarray(start % 127);
    let [written, read] = [0, 0];
    socket.on('data', (data) => {
      if (!data.equals(slice(read, data.length))) throw new Error('wrong bytes after ' + read);
      read += data.length;
      if (Math.random() < 0.1) { socket.pause(); setTimeout(() => socket.resume(), 300); }
    });
    socket.on('close', () => console.log(read));
    const sizes = ${JSON.stringify(sizes)};
    (function write() {
      if (sizes.length === 0) return socket.end();
      socket.write(slice(written, sizes[0]), () => setTimeout(write, 40));
      written += sizes.shift();
    })();
  }`;
  const sizes = fc.array(fc.oneof(fc.integer({ min: 1, max: 50 }), fc.integer({ min: 50_000, max: 600_000 })), {
    maxLength: 4,
  });
  const rate = fc.constantFrom(0, 0.1, 0.4);
  const cut = fc.record({ at: fc.nat(500), duration: fc.integer({ min: 1, max: 5000 }), isOneWay: fc.boolean() });
  const sum = (numbers: readonly number[]): string => String(numbers.reduce((a, b) => a + b, 0));

  test('arrives as a prefix of what was sent, and completely once the network has healed', async () => {
    const inputs = {
      up: sizes,
      down: sizes,
      loss: rate,
      duplicate: rate,
      cuts: fc.array(cut, { maxLength: 2 }),
      pause: fc.record({
        at: fc.nat(500),
        duration: fc.integer({ min: 1, max: 900 }),
        target: fc.constantFrom('server', 'client'),
      }),
      seed: fc.nat(),
    };
    const property = fc.property(fc.record(inputs), async ({ up, down, loss, duplicate, cuts, pause, seed }) => {
      const faults = [
        { at: '0s', for: '5s', do: 'link', rule: { loss, duplicate } },
        { at: `${pause.at}ms`, for: `${pause.duration}ms`, do: 'pause', target: pause.target },
        ...cuts.map(({ at, duration, isOneWay }) => ({
          ...partition(`${at}ms`, `${duration}ms`),
          ...(isOneWay && { shape: { from: 'server', to: 'client' } }),
        })),
      ] as Faults;
      const run = await runPair(
        `net.createServer({ allowHalfOpen: true }, ${side(down)}).listen(80);`,
        `(${side(up)})(net.connect({ port: 80, host: 'server', allowHalfOpen: true }));`,
        { faults, network: { latency: { uniform: ['1ms', '80ms'] } }, until: '60s' },
        String(seed),
      );
      expect([printed(run, 'server'), printed(run, 'client')]).toEqual([[sum(up)], [sum(down)]]);
    });
    await fc.assert(property, { seed: 1, numRuns: 30 });
  });
});

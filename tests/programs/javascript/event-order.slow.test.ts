import { describe, expect, test } from 'vitest';
import { runScenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { printed, scenarioOf, type Setup } from '../programs.js';

const PRELUDE = `
  const net = require('node:net'), fs = require('node:fs');
  const log = (name) => () => console.log(name);
  const at = (ms, action) => setTimeout(action, ms - performance.now());
`;

/** The peer connects once for each list of times, and writes its letter at those times. Packets take 1 ms. */
function scenarioFor(main: string, writes: Record<string, number[]> = {}, setup: Setup = {}) {
  const peer = `for (const [letter, times] of Object.entries(${JSON.stringify(writes)})) {
    const socket = net.connect(80, 'main');
    for (const ms of times) at(ms, () => socket.write(letter));
  }`;
  const define = { programs: { main: 'main.cjs', other: 'peer.cjs' } };
  return scenarioOf(
    { 'main.cjs': PRELUDE + main, 'peer.cjs': PRELUDE + peer },
    { nodes: ['main', 'other'], network: { latency: '1ms' }, until: '1s', define, ...setup },
  );
}

/** Returns the orders in which the program printed its lines, over many seeds. */
function ordersOf(scenario: ReturnType<typeof scenarioFor>, seeds = 24): Promise<string[]> {
  const order = (seed: number) => printed(runScenario(scenario, { seed: String(seed), trace: 'events' })).join(' ');
  return inMacrotask(() => [...new Set(Array.from({ length: seeds }, (_, seed) => order(seed)))].sort());
}

const serve = (more = '') =>
  `net.createServer((socket) => socket.on('data', (data) => { console.log(String(data)); ${more} })).listen(80);`;
const PAUSE: Setup = { faults: [{ do: 'pause', target: 'main', at: '50ms', for: '500ms' }] };

describe('after a pause', () => {
  const mixed = () =>
    scenarioFor(`${serve()} at(150, log('T1')); at(250, log('T2'));`, { A: [100, 300], B: [200] }, PAUSE);

  test('all timers run before or after all sockets, which are read once each, in any order', async () => {
    expect(await ordersOf(mixed())).toEqual(['AA B T1 T2', 'B AA T1 T2', 'T1 T2 AA B', 'T1 T2 B AA']);
  });

  test('immediates run after the poll', async () => {
    const main = `${serve("setImmediate(log('a'))")} at(150, () => { console.log('T'); setImmediate(log('t')); });`;
    expect(await ordersOf(scenarioFor(main, { A: [100] }, PAUSE))).toEqual(['A a T t', 'T A t a']);
  });

  test('timers run list by list, and a refreshed timer by its new time', async () => {
    const main = `const refreshed = setTimeout(log('125'), 85); at(40, () => refreshed.refresh());
      setTimeout(log('100'), 100); setTimeout(log('110'), 110); at(45, () => setTimeout(log('145'), 100));`;
    expect(await ordersOf(scenarioFor(main, {}, PAUSE), 3)).toEqual(['100 145 110 125']);
  });

  test('a connection is read one iteration after it was accepted', async () => {
    const main = `${serve().replace('.listen', ".on('connection', log('accept')).listen")} at(150, log('T'));`;
    const faults: Setup['faults'] = [{ do: 'pause', target: 'main', at: '500us', for: '500ms' }];
    expect(await ordersOf(scenarioFor(main, { A: [100] }, { faults }))).toEqual(['T accept A', 'accept T A']);
  });

  test('connections are accepted in their order of arrival, one in each iteration', async () => {
    const main = `const ports = [];
      net.createServer(({ remotePort }) => {
        console.log(ports.every((port) => port < remotePort) ? 'next' : 'earlier');
        ports.push(remotePort);
        setImmediate(log('i'));
      }).listen(80);`;
    const faults: Setup['faults'] = [{ do: 'pause', target: 'main', at: '500us', for: '500ms' }];
    const orders = await ordersOf(scenarioFor(main, { A: [], B: [], C: [] }, { faults }), 8);
    expect(orders).toEqual(['next i next i next i']);
  });

  test('the timers come next if the pause fell between a poll and its immediates', async () => {
    const rounds = [100, 200, 300, 400, 500, 600, 700, 800];
    const more = "const now = Date.now(); setImmediate(() => console.log(Date.now() - now > 5 ? 'held' : 'i'));";
    const main = `${serve(more)} for (const ms of [${rounds.join()}]) at(ms + 30, log('T'));`;
    const faults: Setup['faults'] = rounds.map((ms) => ({
      do: 'pause',
      target: 'main',
      at: `${ms + 1.5}ms`,
      for: '50ms',
    }));
    const orders = await ordersOf(scenarioFor(main, { A: rounds.flatMap((ms) => [ms, ms + 20]) }, { faults }), 40);
    expect(new Set(orders.join(' ').match(/held \w/g))).toEqual(new Set(['held T']));
  });

  test('a timer that an earlier callback has cleared does not fire, and the immediates still run', async () => {
    const main = `${serve("clearTimeout(timer); setImmediate(log('a'))")} const timer = at(150, log('T'));`;
    expect(await ordersOf(scenarioFor(main, { A: [100] }, PAUSE))).toEqual(['A a', 'T A a']);
  });
});

test('a slow process alternates between its timers and its sockets', async () => {
  const faults: Setup['faults'] = [{ do: 'slow', target: 'main', processing: '30ms', at: '90ms' }];
  const main = `${serve()} at(100, log('T1')); at(110, log('T2')); at(120, log('T3'));`;
  expect(await ordersOf(scenarioFor(main, { A: [105, 115] }, { faults }))).toEqual(['T1 AA T2 T3', 'T1 T2 T3 AA']);
});

describe('without a fault', () => {
  test('a timer and a socket that are ready at the same instant run in either order', async () => {
    expect(await ordersOf(scenarioFor(`${serve()} at(101, log('T'));`, { A: [100] }))).toEqual(['A T', 'T A']);
  });

  test.each([
    {
      rule: 'a timer can overtake the immediate of the main module',
      main: "setTimeout(log('T')); setImmediate(log('I'));",
      orders: ['I T', 'T I'],
    },
    {
      rule: 'a timer never overtakes the immediate of an I/O callback, and neither does new I/O',
      main: "fs.stat('.', () => { setTimeout(log('T'), 2); fs.stat('.', log('F')); setImmediate(log('I')); });",
      orders: ['I F T', 'I T F'],
    },
    {
      rule: "one system call can overtake a timer's immediate, but the next cannot",
      main: "at(5, () => { setImmediate(log('I')); fs.stat('.', () => { console.log('F1'); fs.stat('.', log('F2')); }); });",
      orders: ['F1 I F2', 'I F1 F2'],
    },
    {
      rule: 'a timer can overtake a system call',
      main: "at(5, () => { setTimeout(log('T')); fs.stat('.', log('F')); });",
      orders: ['F T', 'T F'],
    },
    {
      rule: 'timers that expire together can run before their immediates',
      main: "at(5, () => { console.log('T1'); setImmediate(log('I')); }); at(5, log('T2'));",
      orders: ['T1 I T2', 'T1 T2 I'],
    },
  ])('$rule', async ({ main, orders }) => {
    expect(await ordersOf(scenarioFor(main), 60)).toEqual(orders);
  });
});

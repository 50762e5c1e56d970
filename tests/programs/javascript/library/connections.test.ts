import { expect, test } from 'vitest';
import { inMacrotask } from '../../../../programs/index.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { printed, runPrograms, scenarioOf, type Setup } from '../../programs.js';

const PAIR: Setup = { nodes: 2, until: '2s', network: { transport: 'connection' }, define: { library: true } };
const RESTART_N1 = { do: 'crash', target: 'n1', at: '500ms', for: '100ms' } as const;
const PRINT_EVENTS = `splitbrain.onConnection({ open: (peer) => console.log('open', peer), reset: (peer) => console.log('reset', peer) });
splitbrain.onMessage((message) => console.log(message));`;
const GREET = "splitbrain.send(splitbrain.peers[0], 'hello'); splitbrain.onMessage((message) => console.log(message));";

test('the first connection opens too, and a restart shows the peer a reset and a new connection', async () => {
  const run = await runPrograms(PRINT_EVENTS, { ...PAIR, faults: [RESTART_N1] });
  expect(printed(run, 'n1')).toEqual(['open n2', 'open n2']);
  expect(printed(run, 'n2')).toEqual(['open n1', 'reset n1', 'open n1']);
});

test('a peer that cannot be reached at the start has no event until its connection opens', async () => {
  const run = await runPrograms(PRINT_EVENTS, {
    ...PAIR,
    standby: ['n2'],
    faults: [{ do: 'start', target: 'n2', at: '1s' }],
  });
  expect(printed(run, 'n1')).toEqual(['open n2']);
});

test('handlers that are registered late see the open connection before its messages', async () => {
  const main = `if (splitbrain.id === 'n1') splitbrain.send('n2', 'hello');
setTimeout(() => {
  splitbrain.onMessage((message) => console.log(message));
  splitbrain.onConnection({ open: (peer) => console.log('open', peer) });
}, 300);`;
  expect(printed(await runPrograms(main, PAIR), 'n2')).toEqual(['open n1', 'hello']);
});

test('what a restarted node sends as it starts waits for its connection', async () => {
  expect(printed(await runPrograms(GREET, { ...PAIR, faults: [RESTART_N1] }), 'n2')).toEqual(['hello', 'hello']);
});

test('the trace shows the loss of a waiting message if the attempt to connect fails', async () => {
  const run = await runPrograms(GREET, { ...PAIR, faults: [RESTART_N1, { do: 'crash', target: 'n2', at: '601ms' }] });
  expect(Array.from(run.result.trace.events(['drop']), ({ why }) => why)).toEqual(['not connected']);
});

test('a waiting message dies with its sender', async () => {
  const again = { do: 'crash', target: 'n1', at: '601ms', for: '1ms' } as const;
  const run = await runPrograms(GREET, { ...PAIR, faults: [RESTART_N1, again] });
  expect(printed(run, 'n2')).toEqual(['hello', 'hello']);
});

test('under any faults, events alternate and the messages of a connection arrive without gaps', async () => {
  const main = `const assert = require('node:assert');
const links = new Map();
splitbrain.onConnection({
  open(peer) { assert(!links.has(peer)); links.set(peer, { sent: 0, received: 0 }); },
  reset(peer) { assert(links.delete(peer)); },
});
splitbrain.onMessage((number, peer) => assert.equal(number, links.get(peer).received++));
setInterval(() => links.forEach((link, peer) => splitbrain.send(peer, link.sent++)), 20);`;
  const scenario = scenarioOf({ 'main.js': main }, { ...PAIR, nodes: 3, until: '1s', swarm: {} });
  for (let seed = 1; seed <= 25; seed++) {
    const { property } = await inMacrotask(() => fuzzSeed(scenario, String(seed), { settings: {} }));
    expect({ seed, property }).toEqual({ seed, property: null });
  }
});

test.each([
  ['splitbrain.onConnection(() => {})', {}, 'expects the functions { open(peer), reset(peer) }'],
  ['splitbrain.onConnection({ close() {} })', {}, 'got { close }'],
  [`${'splitbrain.onConnection({ open() {} });'.repeat(2)}`, {}, 'is called twice'],
  ['splitbrain.onConnection({ open() {} })', { network: {} }, 'but the nodes exchange datagrams'],
])('%s is refused with its line', async (main, setup, problem) => {
  const error = await runPrograms(main, { ...PAIR, ...setup }).catch((thrown) => thrown);
  expect(error.message).toMatch(/main\.js:1: /);
  expect(error.message).toContain(problem);
});

import { describe, expect, test } from 'vitest';
import { runScenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { NIGHTLY } from '../../optional.js';
import { adds, replicatedSet, type SetOptions } from './replicated-set.js';

function runSet(options: SetOptions = {}) {
  const scenario = replicatedSet(options);
  return inMacrotask(() => runScenario(scenario, { seed: '1', trace: 'events' }));
}

const failuresOf = ({ violations }) => violations.map(({ property, message }) => `${property}: ${message}`);
const reasonOf = ({ coverage }, name) => coverage.find(({ check }) => check === name).reason;
const N3_STAYS_DOWN = [{ do: 'crash', target: 'n3', at: '250ms' }] as const;
const ALL_RESTART = [{ do: 'crash', target: 'all', at: '150ms', for: '10ms' }] as const;

test('correct replicas pass both checks, even if a node is still down at until', async () => {
  const run = await runSet({ faults: N3_STAYS_DOWN });
  expect([run.verdict, reasonOf(run, 'Convergence'), reasonOf(run, 'Acknowledged Edits')]).toEqual(['ok', null, null]);
});

test('a replica that never catches up fails at the time limit', async () => {
  const run = await runSet({
    bug: 'no-handshake',
    faults: N3_STAYS_DOWN,
    define: { convergence: { withinMs: 2_000 } },
  });
  expect(failuresOf(run)).toEqual(['Convergence: n1 has 3 in document.items, which n3 lacks']);
  expect(Math.round(run.violations[0].time / 1_000)).toBe(3_000);
});

test('replicas that can never reach each other are not compared', async () => {
  const network = { transport: 'connection', links: [{ from: 'n2', to: 'n1', loss: 1 }] } as const;
  const run = await runSet({ nodes: 2, network });
  expect([run.verdict, reasonOf(run, 'Convergence')]).toEqual([
    'undecided',
    'no two replicas could reach each other at the end',
  ]);
});

test('a passing run reads each document once', async () => {
  const run = await runSet({ document: '() => (splitbrain.mark("read"), set)' });
  expect(Array.from(run.result.trace.events(['mark']), ({ node }) => node)).toEqual(['n1', 'n2', 'n3']);
});

test.each([
  ['resolves at once', 'async () => set'],
  ['waits for a timer', '() => new Promise((resolve) => setTimeout(resolve, 50, set))'],
])('a promise of a document that %s is compared', async (_, document) => {
  expect((await runSet({ document })).verdict).toBe('ok');
  expect(failuresOf(await runSet({ document, bug: 'ignores-even' }))).toEqual([
    'Convergence: n1 has 2 in document, which n2 lacks',
  ]);
});

test('a function that throws is a violation, and one that returns no document an error with its line', async () => {
  expect(failuresOf(await runSet({ document: '() => set.all.length' }))[0]).toMatch(/^no-exceptions: .*TypeError/);
  await expect(runSet({ document: '() => {}' })).rejects.toThrow(/replica\.js:15: the document is undefined/);
});

test('replicas that agree because all have lost an acknowledged edit fail', async () => {
  expect(failuresOf(await runSet({ bug: 'volatile', faults: ALL_RESTART }))[0]).toMatch(
    /^Acknowledged Edits: n1 acknowledged add 1, but the replicas agree on a document without that value/,
  );
});

test('with a request that may remove values, lost edits are checked only if keeps names the others', async () => {
  const script = [...adds(1), { at: '500ms', client: 'c1', request: 'remove', args: { value: 9 } }];
  const options = { bug: 'volatile', faults: ALL_RESTART, script } as const;
  expect(reasonOf(await runSet(options), 'Acknowledged Edits')).toContain('the request remove may remove or replace');
  const declared = await runSet({ ...options, define: { convergence: { keeps: ['add'] } } });
  expect(declared.violations[0].property).toBe('Acknowledged Edits');
});

test('a request that returns false is not acknowledged', async () => {
  const run = await runSet({ script: adds(1, 7), define: { convergence: { keeps: ['add'] } } });
  expect([run.verdict, reasonOf(run, 'Acknowledged Edits')]).toEqual(['ok', null]);
});

test('each group of nodes is checked only for its own edits', async () => {
  const clients = { count: 2, think: '200ms', operations: [{ request: 'add', args: { value: '$unique' } }] };
  const run = await runSet({
    nodes: 4,
    groupSize: 2,
    script: [],
    clients,
    define: { convergence: { keeps: ['add'] } },
  });
  expect([run.verdict, reasonOf(run, 'Acknowledged Edits')]).toEqual(['ok', null]);
});

test('a counter is not blamed for lacking the values that it has added', async () => {
  const run = await runSet({ document: '() => [...set].reduce((sum, value) => sum + value, 0)' });
  expect([run.verdict, reasonOf(run, 'Acknowledged Edits')]).toEqual(['ok', expect.stringContaining('as a sum would')]);
});

test('keeps must name declared requests', () => {
  expect(() => replicatedSet({ define: { convergence: { keeps: ['ad'] } } })).toThrow('unknown request "ad"');
});

test.each(['dense', 'walk', 'phases'])('every seed of the strategy %s is judged', NIGHTLY, async (strategy) => {
  const clients = {
    count: 2,
    think: '100ms',
    target: 'random',
    operations: [{ request: 'add', args: { value: '$unique' } }],
  };
  const scenario = replicatedSet({ script: [], clients, swarm: { strategies: [strategy] } });
  for (let seed = 1; seed <= 8; seed++) {
    const { property, checks } = await inMacrotask(() => fuzzSeed(scenario, String(seed), { settings: {} }));
    const { runs } = checks.find(({ check }) => check === 'Convergence');
    expect({ seed, property, runs }).toEqual({ seed, property: null, runs: 1 });
  }
});

const KEEPS_ADD = { convergence: { keeps: ['add'], withinMs: 1_000 } };
const UNIQUE_ADDS = adds(1, 2, 3).map((add) => ({ ...add, args: { value: '$unique' } }));

describe.each([
  ['a key', '() => Object.fromEntries([...set].map((value, i) => [`n1-${i + 1}`, `buy ${value}`]))'],
  ['a position', '() => [...set].map((value, position) => ({ position, value }))'],
  ['a counter', '() => ({ items: set, version: 1 })'],
])('a document that has the number 1 as %s', (_, document) => {
  const correct = { document, script: UNIQUE_ADDS, define: KEEPS_ADD };
  const losesFirst = { ...correct, bug: 'volatile', faults: ALL_RESTART } as const;

  test('passes if it has all edits, and fails if it has lost the first', async () => {
    const run = await runSet(correct);
    expect([run.verdict, reasonOf(run, 'Acknowledged Edits')]).toEqual(['ok', null]);
    expect(failuresOf(await runSet(losesFirst))[0]).toMatch(/^Acknowledged Edits: n1 acknowledged add 50001,/);
  });

  test('is no evidence for small values', async () => {
    const written = await runSet({ ...losesFirst, script: adds(1, 2, 3) });
    expect(reasonOf(written, 'Acknowledged Edits')).toContain('as a key, a position or a counter');
  });
});

const HIDING = 'new (class Todos { #items = set; has(value) { return this.#items.has(value); } })()';
const PARTLY_HIDING = HIDING.replace('#items', 'title = "list"; #items');

test.each([
  [HIDING, 'empty after acknowledged edits, because the private state of an instance of Todos is not copied'],
  [`{ title: 'list', todos: ${HIDING} }`, 'an instance of Todos'],
  [PARTLY_HIDING, 'an instance of Todos'],
  ['{ has: (value) => set.has(value) }', 'an object with methods'],
  [`{ todos: { ...${HIDING} } }`, 'the documents are empty after acknowledged edits'],
  ['[]', 'the documents are empty after acknowledged edits'],
])('replicas that differ do not converge on the document %s', async (document, reason) => {
  const run = await runSet({ bug: 'ignores-even', document: `() => (${document})` });
  expect([run.verdict, reasonOf(run, 'Convergence')]).toEqual(['undecided', expect.stringContaining(reason)]);
});

test('a library is not blamed for the edits that the copy of its document lacks', async () => {
  expect((await runSet({ document: `() => ${HIDING}`, define: KEEPS_ADD })).verdict).toBe('undecided');
});

test('private fields beside the data, and a list that removals may have emptied, are compared', async () => {
  expect((await runSet({ document: `() => Object.assign(${HIDING}, { set })` })).verdict).toBe('ok');
  const script = [...adds(1), { at: '500ms', client: 'c1', request: 'remove', args: { value: 1 } }];
  expect((await runSet({ document: '() => []', script })).verdict).toBe('ok');
});

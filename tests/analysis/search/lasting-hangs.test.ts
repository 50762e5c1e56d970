import { expect, test } from 'vitest';
import { inMacrotask } from '../../../programs/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { scenarioOf } from '../../programs/programs.js';

const FIRST_SHORTENED_SEED = 13;

/** A hang fails a seed at once, unless its request may wait. */
const LONG_POLL = { allowStuck: [{ request: 'get' }] };

/** The request that is open during the pause waits for this many ticks of one second. */
function waitingFor(ticks: number, more = {}) {
  const main = `let calls = 0, ticks = 0, wake;
setInterval(() => ++ticks === ${ticks} && wake(), 1000);
splitbrain.serve({ get: () => (++calls === 1 ? new Promise((resolve) => (wake = resolve)) : null) });`;
  const clients = { count: 2, think: '200ms', operations: [{ request: 'get', args: {} }] };
  const faults = [{ do: 'pause', target: 'n1', at: '1ms', for: '1500ms' }] as const;
  return scenarioOf(
    { 'main.js': main },
    { define: { requests: ['get'] }, until: '4s', clients, faults, ...LONG_POLL, ...more },
  );
}

const outcome = (scenario, seed: number) => inMacrotask(() => fuzzSeed(scenario, `${seed}`, { settings: {} }));

test('a hang that never ends is followed briefly in later seeds, with its line, whatever ran before', async () => {
  const never = waitingFor(Infinity);
  expect((await outcome(never, 1)).warnings![0]!.message).toMatch(/after 20 minutes, at main.js:3: [^(]*$/);
  const beforeSamples = await outcome(never, FIRST_SHORTENED_SEED);
  expect(beforeSamples.warnings![0]!.message).toMatch(/ s, at main.js:3: .*never ended in sample runs/);
  expect(await outcome(never, FIRST_SHORTENED_SEED)).toEqual(beforeSamples);
});

test('a worker repeats only the samples that it has not run as seeds, and then announces its own run again', async () => {
  const never = waitingFor(Infinity);
  for (const seed of [1, 2, 4, 5]) await outcome(never, seed);
  const seeds: string[] = [];
  const onRun = ({ seed }) => void seeds.push(seed);
  const late = await inMacrotask(() => fuzzSeed(never, `${FIRST_SHORTENED_SEED}`, { settings: {}, onRun }));
  expect(seeds).toEqual(['3', `${FIRST_SHORTENED_SEED}`]);
  expect(late).toEqual(await outcome(waitingFor(Infinity), FIRST_SHORTENED_SEED));
});

test('a seed that was not examined for warnings is no sample', async () => {
  const never = waitingFor(Infinity);
  for (let seed = 1; seed < FIRST_SHORTENED_SEED; seed++)
    await inMacrotask(() => fuzzSeed(never, `${seed}`, { settings: {}, warnings: false }));
  expect((await outcome(never, FIRST_SHORTENED_SEED)).warnings![0]!.message).toContain('never ended in sample runs');
});

test('a wait that ends after a minute is no hang, even in the seed that makes the samples', async () => {
  expect((await outcome(waitingFor(60), FIRST_SHORTENED_SEED)).warnings).toBeUndefined();
});

test('a strict scenario follows a hang to the limit', async () => {
  expect((await outcome(waitingFor(Infinity, { strict: true }), FIRST_SHORTENED_SEED)).message).toContain('20 minutes');
});

/** The first five calls never settle, except that `late` of them do after a minute. */
function withFiveWaits(late: number) {
  const main = `const waiters = []; let ticks = 0;
setInterval(() => ++ticks === 60 && waiters.slice(0, ${late}).forEach((wake) => wake()), 1000);
splitbrain.serve({ get: () => (waiters.length < 5 ? new Promise((resolve) => waiters.push(resolve)) : null) });`;
  const clients = { count: 5, think: '200ms', operations: [{ request: 'get', args: {} }] };
  return scenarioOf(
    { 'main.js': main },
    { define: { requests: ['get'] }, until: '4s', clients, ...LONG_POLL, swarm: { strategies: 'as-written' } },
  );
}

test('five calls that hang in one sample are enough for the shortcut, which keeps the warning', async () => {
  const scenario = withFiveWaits(0);
  const seeds = new Set<string>();
  const { warnings } = await inMacrotask(() =>
    fuzzSeed(scenario, `${FIRST_SHORTENED_SEED}`, { settings: {}, onRun: ({ seed }) => void seeds.add(seed) }),
  );
  expect([...seeds]).toEqual(['1', `${FIRST_SHORTENED_SEED}`]);
  expect(warnings![0]!.message).toMatch(/at main.js:3: .*and 4 more like it.*never ended in sample runs/);
});

test('one call that ends late prevents the shortcut for the others', async () => {
  const { warnings } = await outcome(withFiveWaits(1), FIRST_SHORTENED_SEED);
  expect(warnings![0]!.message).toMatch(/after 20 minutes, at main.js:3: .*\(and 3 more like it\)$/);
});

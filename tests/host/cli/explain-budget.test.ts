import { afterAll, expect, it } from 'vitest';
import { neededParts, sufficientSets, type Repro } from '../../../analysis/diagnosis/index.js';
import { NO_FAILURE } from '../../../analysis/diagnosis/shrink/no-failure.js';
import { SLOW } from '../../../analysis/diagnosis/shrink/search.js';
import { FurtherSearches } from '../../../host/tasks/campaign/further-searches.js';
import { ReportBudget } from '../../../host/tasks/campaign/report-budget.js';
import type { Task } from '../../../host/tasks/task.js';
import { NIGHTLY } from '../../optional.js';
import { toyScenario, Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

it('prints the key steps of a stall first, and seeks its turning point only with --full', async () => {
  const source = toyScenario({
    more: 'onRequest: { read() {} },',
    world: `progress: '100ms', clients: { count: 1, timeout: '20ms', operations: [{ request: 'read', args: {} }] }`,
  });
  expect((await place.run(['run', place.write('deaf.ts', source)])).stdout).toContain('violation: progress');
  await place.run(['shrink', '--runs', '10', '--json']);

  const options = { interruptAt: /looking for a turning point/ };
  const brief = await place.run(['explain'], options);
  expect(brief.status).toBe(0);
  expect(brief.stdout).toMatch(
    /left out\n +--full has a larger budget for these searches: the turning point \([^)]+\)\n$/,
  );

  const full = await place.run(['explain', '--full'], options);
  expect(full.status).toBe(130);
  expect(full.stdout).toMatch(
    /key steps[^]*interrupted before these searches had finished: the turning point \([^)]+\)\n$/,
  );
});

it('does not begin to seek the turning point of a long run, even with --full', NIGHTLY, async () => {
  const source = toyScenario({
    more: 'onRequest: { read() {} },',
    world: `progress: '3s', clients: { count: 3, timeout: '5ms', operations: [{ request: 'read', args: {} }] }`,
  }).replace(/until: '\w+'/, "until: '8s'");
  await place.run(['run', place.write('long.ts', source)]);
  await place.run(['shrink', '--runs', '3', '--json']);

  const { status, stdout } = await place.run(['explain', '--full'], { interruptAt: /looking for a turning point/ });
  expect(status).toBe(0);
  expect(stdout).toMatch(/left out\n +the run is too long for these searches[^]*the turning\s+point/);
});

const faults = Array.from({ length: 40 }, (_, at) => ({ do: 'crash', target: 'n1', at }));
const repro = { seed: '1', plan: { until: 100, faults, clocks: { offsetMax: 0, driftPpmMax: 0 } } } as unknown as Repro;

/** Returns searches in which every run is short, but has a long continuation. Only the whole plan fails. */
function searchesOn(workers: number, limits = { time: new ReportBudget(), hasPrograms: false }): FurtherSearches {
  return new FurtherSearches(taskOn(workers), limits);
}

function taskOn(workers: number): Task {
  const submit = async ({ repros }: { readonly repros: readonly Repro[] }) =>
    repros.map(({ plan }) => {
      const cause = plan?.faults?.length === faults.length ? 'stuck' : null;
      return { ...NO_FAILURE, cause, events: 100, laterEvents: 100_000 };
    });
  const task = { executor: { submit }, workers, signal: new AbortController().signal, progress() {} };
  return task as unknown as Task;
}

it.each([1, 3])('counts continuations, and stops at the same run with %i workers', async (workers) => {
  const searches = searchesOn(workers);
  const { untested } = await neededParts(repro, 'stuck', searches.hostFor('needed', 100));
  // The tenth run uses up the budget, and is in the second batch of eight.
  expect(untested).toBe(faults.length - 16);
  expect([...searches.unfinished]).toEqual(['needed']);
});

it.each([1, 3])('has a larger budget with --full, but still has one, with %i workers', async (workers) => {
  const longer = { ...repro, plan: { ...repro.plan, faults: [...faults, ...faults] } } as Repro;
  const searches = new FurtherSearches(taskOn(workers));
  const { untested } = await neededParts(longer, 'stuck', searches.hostFor('needed', 100));
  // Each run costs 100,600 of the 4,000,000 events.
  expect(untested).toBe(2 * faults.length - 40);
  expect([...searches.unfinished]).toEqual(['needed']);
});

it('reports no set of faults that the budget has left unminimized', async () => {
  const searches = searchesOn(1);
  expect(await sufficientSets(repro, 'stuck', searches.hostFor('sufficient', 100))).toEqual([]);
  expect([...searches.unfinished]).toEqual(['sufficient']);
});

it('begins no other search once slow programs have used up the time, but still traces the chain', async () => {
  const time = Object.assign(new ReportBudget(), { isSpent: () => true });
  const searches = searchesOn(1, { time, hasPrograms: true });
  await neededParts(repro, 'stuck', searches.hostFor('needed', SLOW.events + 1));
  expect(await searches.attempt('sufficient', async () => 'a result')).toBeUndefined();
  expect(await searches.attempt('chain', async () => 'a result')).toBe('a result');
  expect([...searches.unfinished]).toEqual(['needed', 'sufficient']);
});

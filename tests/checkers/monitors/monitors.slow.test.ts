import { describe, expect, test } from 'vitest';
import {
  certificateFault,
  defineModel,
  linearizable,
  builtInModels,
  operationsOf,
  type AnyModel,
} from '../../../checkers/index.js';
import { MemoryBudget } from '../../../checkers/budget.js';
import { checkByMonitor } from '../../../checkers/linearizability/by-monitor.js';
import { counts } from '../../../checkers/models/model.js';
import { projected } from '../../../checkers/models/omittable.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { fitsByDefinition } from '../oracle.js';
import { inSequence, planted } from '../planted.js';
import { crowdHistory, type Crowd } from '../crowd.js';
import { SOAK } from '../soak.js';
import { worlds } from '../worlds.js';

const RUNS = 20 * SOAK;

/** Without this key, each order of the ids is another state, and the search runs out of steps before its verdict. */
const sortedIds = (ids: Set<string>): string => [...ids].sort().join();

/** Returns the model without its monitors. The register monitor is built in, so it still applies. */
function withoutMonitors(model: AnyModel): AnyModel {
  const unmonitored = { ...model, monitors: [], apart: false };
  return defineModel(model.name === 'unique-ids' ? { ...unmonitored, identity: sortedIds } : unmonitored);
}

describe('one planted violation is found, by the monitor and by the search', () => {
  test.each(planted.map((one) => [one.model.name, one.kind, one] as const))('%s: %s', (_model, _kind, one) => {
    const { model, monitor, before, right, wrong, after } = one;
    const searched = withoutMonitors(model);
    for (const judge of [model, searched]) {
      const sound = inSequence([...before, right]);
      expect(linearizable(sound, judge).verdict).toBe('ok');
      const history = inSequence([...before, wrong, ...after]);
      const result = linearizable(history, judge, { evidence: true });
      expect(result.verdict).toBe('violation');
      expect(certificateFault(history, model, result)).toBeUndefined();
      const by = result.keys[0]?.by;
      if (judge === model && monitor !== undefined) expect(by).toBe(monitor);
      else if (monitor !== 'register') expect(['search', 'frontier']).toContain(by);
    }
  });

  test('every model has planted violations', () => {
    const without = builtInModels.filter(
      (model) => model.name !== 'kv-text' && !planted.some((one) => one.model === model),
    );
    expect(without.map((model) => model.name)).toEqual([]);
  });
});

const BY_THEORY: readonly [world: string, monitor: string][] = [
  ['counter, one amount', 'counter'],
  ['set, each value added and removed once', 'set'],
  ['queue, unique values', 'queue'],
  ['stack, unique values', 'stack'],
  ['priority-queue, unique values', 'priority-queue'],
  ['mutex, all named', 'mutex'],
  ['lease, tokens as they are given', 'lease'],
  ['grow-only set', 'grow-only-set'],
  ['append-list', 'append-list'],
  ['kv, lists', 'append-list'],
  ['kv-text, texts', 'appended-text'],
  ['kv-text, texts that are written and appended', 'appended-text'],
  ['kv-text, every text twice', 'appended-text'],
  ['unique-ids', 'unique-ids'],
];

describe('monitors agree with the search', () => {
  const CROWDS: readonly Crowd[] = [
    { operations: 40, clients: 4, lieAt: 25 },
    { operations: 40, clients: 5, lost: 0.05 },
    { operations: 40, clients: 4, lost: 0.03, lies: 0.08 },
  ];

  test.each(BY_THEORY)('%s', (name, monitor) => {
    const world = worlds[name]!;
    const searched = withoutMonitors(world.model);
    const tally = { ok: 0, violation: 0, byMonitor: 0 };
    for (const crowd of CROWDS) {
      for (let seed = 0; seed < RUNS; seed++) {
        const history = crowdHistory(world, crowd, seed);
        const result = linearizable(history, world.model);
        const { verdict } = linearizable(history, searched, { budget: { steps: 300_000 } });
        if (verdict !== 'undecided') expect(result.verdict, `seed ${seed}`).toBe(verdict);
        if (result.verdict !== 'undecided') tally[result.verdict]++;
        if (result.keys[0]?.by === monitor) tally.byMonitor++;
      }
    }
    expect(tally.ok).toBeGreaterThan(0);
    expect(tally.violation).toBeGreaterThan(0);
    expect(tally.byMonitor).toBeGreaterThan((CROWDS.length * RUNS) / 3);
  });
});

/** Checks each monitor's counterexamples against the definition, on small histories and their prefixes. */
describe("a monitor's counterexample is a violation on its own", () => {
  const CROWDS: readonly Crowd[] = [
    { operations: 7, clients: 3, lies: 0.15 },
    { operations: 7, clients: 4, lies: 0.1, lost: 0.25 },
    { operations: 6, clients: 6, lies: 0.2 },
  ];

  test.each(BY_THEORY)('%s', (name) => {
    const { model } = worlds[name]!;
    let parts = 0;
    for (const [crowd, seed] of CROWDS.flatMap((one) =>
      Array.from({ length: 3 * RUNS }, (_, i) => [one, i] as const),
    )) {
      const all = operationsOf(crowdHistory(worlds[name]!, crowd, seed)).filter((one) => counts(model, one));
      for (const cut of [...all.map((one) => one.return).filter(Number.isFinite), Infinity]) {
        const called = all.filter((one) => one.call < cut);
        const found = checkByMonitor(model, called, cut, new MemoryBudget(1_000_000))?.found;
        if (found?.verdict !== 'violation') continue;
        parts++;
        const part = called.filter((one) => found.part.includes(one));
        const others = called.filter((one) => !part.includes(one));
        const alone = projected(model, part, others).map((one) =>
          one.return > cut ? { ...one, return: Infinity } : one,
        );
        expect(fitsByDefinition(model, alone), `seed ${seed} of ${crowd.clients} clients, cut at ${cut}`).toBe(false);
      }
    }
    expect(parts).toBeGreaterThan(0);
  });
});

test('a holder with overlapping operations is left to the search', () => {
  const events: [HistoryEvent['type'], number, string][] = [
    ['invoke', 0, 'acquire'],
    ['invoke', 1, 'acquire'],
    ['ok', 1, 'acquire'],
    ['invoke', 1, 'release'],
    ['ok', 1, 'release'],
    ['ok', 0, 'acquire'],
    ['invoke', 0, 'release'],
    ['ok', 0, 'release'],
  ];
  const history = events.map(([type, process, f], index) => ({ index, time: index, type, process, f, value: 'both' }));
  const { verdict, keys } = linearizable(history, worlds['mutex']!.model);
  expect([verdict, keys[0]?.by]).toEqual(['ok', 'search']);
});

describe('indeterminate takes', () => {
  /** Builds a history of sequential puts and takes. An undefined result means that the operation never completed. */
  function history(steps: readonly (readonly [string, number | null, number | null | undefined])[]): HistoryEvent[] {
    const events: HistoryEvent[] = [];
    const record = (type: 'invoke' | 'ok', process: number, f: string, value: number | null): void => {
      events.push({ index: events.length, time: events.length, type, process, f, value });
    };
    for (const [process, [f, input, answer]] of steps.entries()) {
      record('invoke', process, f, input);
      if (answer !== undefined) record('ok', process, f, answer);
    }
    return events;
  }

  test.each([
    ['queue', 'enqueue', 'dequeue', [1, 2]],
    ['stack', 'push', 'pop', [2, 1]],
    ['priority-queue', 'insert', 'extract-min', [1, 2]],
  ] as const)('%s: each may account for one missing value', (name, put, take, [first, second]) => {
    const { model } = worlds[`${name}, unique values`]!;
    const judged = (steps: Parameters<typeof history>[0]): [string, string | undefined] => {
      const { verdict, keys } = linearizable(history(steps), model);
      return [verdict, keys[0]?.by];
    };
    const two = [
      [put, 1, 1],
      [put, 2, 2],
    ] as const;
    expect(judged([...two, [take, null, undefined], [take, null, second]])).toEqual(['ok', name]);
    expect(judged([...two, [take, null, undefined], [take, null, first]])).toEqual(['ok', name]);
    expect(judged([...two, [take, null, undefined], [take, null, null]])).toEqual(['violation', name]);
    expect(judged([...two, [take, null, undefined], [take, null, undefined], [take, null, null]])).toEqual([
      'ok',
      name,
    ]);
    expect(judged([...two, [take, null, null], [take, null, undefined]])).toEqual(['violation', name]);
  });
});

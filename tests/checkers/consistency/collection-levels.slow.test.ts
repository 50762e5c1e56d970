import { describe, expect, test } from 'vitest';
import {
  appendList,
  consistency,
  set,
  type ConsistencyLevel,
  type ConsistencyOptions,
} from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { collectionHistoryOf, type CollectionShape } from './collection-histories.js';
import { holdsByDefinition, type Told } from './consistency-oracle.js';
import {
  eventualCollectionByDefinition,
  hiddenByDefinition,
  strongCollectionByDefinition,
} from './collection-oracle.js';
import { SOAK } from '../soak.js';

const LEVELS: readonly ConsistencyLevel[] = [
  'causal',
  'causal-convergence',
  'session',
  'weak-causal',
  'pram',
  'writes-follow-reads',
  'monotonic-writes',
  'monotonic-reads',
  'read-your-writes',
  'regular',
  'safe',
];

const SHAPES: readonly Omit<CollectionShape, 'kind'>[] = [
  { operations: 6, processes: 3, keys: 1, store: 'any' },
  { operations: 8, processes: 2, keys: 1, store: 'any', updates: 0.35 },
  { operations: 7, processes: 3, keys: 2, store: 'replicas' },
  { operations: 7, processes: 2, keys: 2, store: 'fifo', lost: 0.2, updates: 0.6 },
  { operations: 7, processes: 3, keys: 2, store: 'fifo', sorted: true },
  { operations: 6, processes: 3, keys: 1, store: 'atomic', lost: 0.2 },
];
const RUNS = 60 * SOAK;

const CONVERGING: readonly Omit<CollectionShape, 'kind'>[] = [
  { operations: 6, processes: 3, keys: 1, store: 'any', updates: 0.4 },
  { operations: 5, processes: 3, keys: 2, store: 'replicas', lastReads: 1 },
  { operations: 5, processes: 3, keys: 1, store: 'replicas', lost: 0.3, lastReads: 2, sorted: true },
  { operations: 6, processes: 3, keys: 1, store: 'replicas', nodes: 2 },
  { operations: 5, processes: 2, keys: 2, store: 'atomic', lost: 0.3, nodes: 2, lastReads: 1 },
  { operations: 3, processes: 3, keys: 2, store: 'atomic', updates: 0.3 },
];

describe.each(['add', 'append'] as const)('%s', (kind) => {
  const judged = (history: HistoryEvent[], level: ConsistencyLevel, options: ConsistencyOptions = {}): string =>
    consistency(history, kind === 'add' ? set : appendList, { ...options, levels: [level], evidence: false }).verdict;

  test.each(LEVELS)('%s agrees with its definition on small histories', (level) => {
    const tally = { ok: 0, violation: 0 };
    const wrong: string[] = [];
    for (const [n, shape] of SHAPES.entries()) {
      for (let seed = 0; seed < RUNS; seed++) {
        const history = collectionHistoryOf({ ...shape, kind }, seed);
        const expected = holdsByDefinition(history, level, kind === 'add' ? 'set' : 'list') ? 'ok' : 'violation';
        tally[expected]++;
        const found = judged(history, level);
        if (found !== expected) wrong.push(`shape ${n}, seed ${seed}: ${found} instead of ${expected}`);
      }
    }
    expect(wrong).toEqual([]);
    expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(10);
  });

  const CONVERGENCE: readonly [ConsistencyLevel, number | undefined, (history: HistoryEvent[]) => Told][] = [
    ['eventual', undefined, eventualCollectionByDefinition],
    ['eventual', 6_000, (history) => eventualCollectionByDefinition(history, 6_000)],
    ['strong-eventual', undefined, strongCollectionByDefinition],
  ];
  test.each(CONVERGENCE)('%s with a settling time of %s µs agrees with its definition', (level, settleUs, oracle) => {
    const tally = { ok: 0, violation: 0, undecided: 0 };
    const wrong: string[] = [];
    for (const [n, shape] of CONVERGING.entries()) {
      for (let seed = 0; seed < RUNS; seed++) {
        const history = collectionHistoryOf({ ...shape, kind }, seed);
        const expected = oracle(history);
        tally[expected]++;
        const found = judged(history, level, settleUs === undefined ? {} : { settleUs });
        if (found !== expected) wrong.push(`shape ${n}, seed ${seed}: ${found} instead of ${expected}`);
      }
    }
    expect(wrong).toEqual([]);
    expect(Math.min(tally.ok, tally.violation, tally.undecided)).toBeGreaterThan(10);
  });

  test('staleness in versions agrees with its definition', () => {
    const counted: number[] = [];
    for (const shape of [...SHAPES, ...CONVERGING]) {
      for (let seed = 0; seed < RUNS / 2; seed++) {
        const history = collectionHistoryOf({ ...shape, kind }, seed);
        const hidden = hiddenByDefinition(history);
        counted.push(hidden);
        const bounded = (versions: number): string => judged(history, 'bounded-staleness', { staleness: { versions } });
        if (hidden < Infinity) expect([seed, bounded(hidden)]).toEqual([seed, 'ok']);
        if (hidden > 0) expect([seed, bounded(Math.min(hidden, 9) - 1)]).toEqual([seed, 'violation']);
      }
    }
    expect(counted.filter((one) => one > 1).length).toBeGreaterThan(10);
  });
});

// Reads are ambiguous when elements are removed or re-added, so `undecided` is acceptable but a wrong verdict is not.
const VAGUE: readonly Omit<CollectionShape, 'kind'>[] = [
  { operations: 6, processes: 3, keys: 1, store: 'any', again: 0.3 },
  { operations: 6, processes: 2, keys: 2, store: 'replicas', again: 0.4, lost: 0.2 },
  { operations: 7, processes: 3, keys: 1, store: 'fifo', again: 0.5, updates: 0.6 },
  { operations: 6, processes: 3, keys: 1, store: 'replicas', removals: 0.3 },
  { operations: 6, processes: 2, keys: 1, store: 'fifo', removals: 0.2, again: 0.2, lost: 0.1 },
  { operations: 7, processes: 3, keys: 1, store: 'replicas', asks: 0.5 },
  { operations: 6, processes: 2, keys: 1, store: 'any', asks: 0.4, removals: 0.2 },
];

test.each(LEVELS)('%s is never wrong for sets with re-adds, removes and membership queries', (level) => {
  const tally = { ok: 0, violation: 0, undecided: 0 };
  const wrong: string[] = [];
  for (const [n, shape] of VAGUE.entries()) {
    for (let seed = 0; seed < RUNS; seed++) {
      const history = collectionHistoryOf({ ...shape, kind: 'add' }, seed);
      const found = consistency(history, set, { levels: [level], evidence: false }).verdict;
      tally[found]++;
      const expected = found === 'undecided' ? found : holdsByDefinition(history, level, 'set') ? 'ok' : 'violation';
      if (found !== expected) wrong.push(`shape ${n}, seed ${seed}: ${found} instead of ${expected}`);
    }
  }
  expect(wrong).toEqual([]);
  expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(10);
  expect(tally.undecided).toBeLessThan(RUNS);
});

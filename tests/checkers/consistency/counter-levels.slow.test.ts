import { describe, expect, test } from 'vitest';
import { consistency, counter, type ConsistencyLevel, type ConsistencyOptions } from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { collectionHistoryOf, type CollectionShape } from './collection-histories.js';
import { holdsByDefinition, type Told } from './consistency-oracle.js';
import { eventualCounterByDefinition } from './collection-oracle.js';
import { SOAK } from '../soak.js';

type Shape = Omit<CollectionShape, 'kind'>;

// With one counter and equal amounts, the bounds decide the verdict.
const SHAPES: readonly Shape[] = [
  { operations: 6, processes: 3, keys: 1, store: 'any', amounts: [1] },
  { operations: 7, processes: 3, keys: 1, store: 'replicas', amounts: [2], updates: 0.6 },
  { operations: 6, processes: 2, keys: 1, store: 'fifo', amounts: [-1], lost: 0.2 },
  { operations: 7, processes: 2, keys: 1, store: 'any', amounts: [1], updates: 0.35 },
  { operations: 6, processes: 3, keys: 1, store: 'atomic', amounts: [1], lost: 0.2 },
];
// With unequal amounts or several counters, the verdict may be undecided.
const VAGUE: readonly Shape[] = [
  { operations: 6, processes: 3, keys: 1, store: 'any', amounts: [1, -1] },
  { operations: 6, processes: 2, keys: 1, store: 'replicas', amounts: [1, 2, 4] },
  { operations: 7, processes: 3, keys: 2, store: 'replicas', amounts: [1] },
  { operations: 7, processes: 2, keys: 2, store: 'any', amounts: [1], updates: 0.4 },
];
const RUNS = 80 * SOAK;

const judged = (history: HistoryEvent[], level: ConsistencyLevel, options: ConsistencyOptions = {}): Told =>
  consistency(history, counter, { ...options, levels: [level], evidence: false }).verdict;

/** Compares the checker with a definition and counts each verdict. */
function compared(
  shapes: readonly Shape[],
  judge: (history: HistoryEvent[]) => Told,
  oracle: (history: HistoryEvent[]) => Told,
) {
  const tally = { ok: 0, violation: 0, undecided: 0 };
  const wrong: string[] = [];
  for (const [n, shape] of shapes.entries()) {
    for (let seed = 0; seed < RUNS; seed++) {
      const history = collectionHistoryOf({ ...shape, kind: 'add' }, seed);
      const found = judge(history);
      tally[found]++;
      const expected = oracle(history);
      if (found !== expected && found !== 'undecided')
        wrong.push(`shape ${n}, seed ${seed}: ${found} instead of ${expected}`);
    }
  }
  expect(wrong).toEqual([]);
  return tally;
}

const DECIDED: readonly ConsistencyLevel[] = [
  'pram',
  'writes-follow-reads',
  'monotonic-writes',
  'monotonic-reads',
  'read-your-writes',
  'regular',
  'safe',
];
const BOUNDED: readonly ConsistencyLevel[] = ['causal', 'causal-convergence', 'session', 'weak-causal'];

describe.each([...DECIDED, ...BOUNDED])('%s', (level) => {
  const byDefinition = (history: HistoryEvent[]): Told =>
    holdsByDefinition(history, level, 'counter') ? 'ok' : 'violation';

  test('agrees with its definition on small histories of one counter', () => {
    const tally = compared(SHAPES, (history) => judged(history, level), byDefinition);
    expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(10);
    expect(tally.undecided).toBeLessThan(DECIDED.includes(level) ? 1 : RUNS);
  });
  test('is never wrong with several counters or unequal amounts', () => {
    const tally = compared(VAGUE, (history) => judged(history, level), byDefinition);
    expect(tally.ok).toBeGreaterThan(10);
  });
});

test.each<[ConsistencyLevel, number | undefined]>([
  ['eventual', undefined],
  ['eventual', 6_000],
  ['strong-eventual', undefined],
])('%s with a settling time of %s µs agrees with its definition', (level, settleUs) => {
  const shapes: readonly Shape[] = [
    { operations: 6, processes: 3, keys: 1, store: 'any', amounts: [1], updates: 0.4 },
    { operations: 4, processes: 2, keys: 1, store: 'replicas', amounts: [1], lost: 0.4, lastReads: 2 },
    { operations: 5, processes: 2, keys: 2, store: 'atomic', amounts: [1], lastReads: 1, nodes: 2 },
    { operations: 4, processes: 2, keys: 1, store: 'replicas', amounts: [1, 2, -1], lost: 0.2, lastReads: 1 },
  ];
  const strong = level === 'strong-eventual';
  const tally = compared(
    shapes,
    (history) => judged(history, level, settleUs === undefined ? {} : { settleUs }),
    (history) => eventualCounterByDefinition(history, settleUs, strong),
  );
  expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(3);
});

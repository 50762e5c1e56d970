import { describe, expect, test } from 'vitest';
import {
  consistency,
  CONSISTENCY_LEVELS,
  formatConsistency,
  kv,
  type ConsistencyLevel,
} from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { weakHistory, type WeakShape } from './consistency-histories.js';
import { eventualByDefinition, holdsByDefinition, type Told } from './consistency-oracle.js';
import { SOAK } from '../soak.js';

const SHAPES: readonly WeakShape[] = [
  { operations: 6, processes: 3, keys: 1, store: 'any' },
  { operations: 6, processes: 2, keys: 2, store: 'replicas', lost: 0.2 },
  { operations: 7, processes: 3, keys: 1, store: 'fifo', writes: 0.6 },
  { operations: 6, processes: 3, keys: 1, store: 'atomic', lost: 0.2 },
];
const SEEDS = 60 * SOAK;

/** Maps every value to 1, 2 or the initial value. */
function withFewValues(history: readonly HistoryEvent[]): HistoryEvent[] {
  return history.map((event) => {
    const { value } = event;
    return typeof value === 'number' ? { ...event, value: value % 3 === 0 ? null : value % 3 } : event;
  });
}

const WITHOUT_ORACLE: readonly ConsistencyLevel[] = ['bounded-staleness', 'strong-eventual'];
const LEVELS = CONSISTENCY_LEVELS.filter((level) => !WITHOUT_ORACLE.includes(level));
const ALWAYS_DECIDED: readonly ConsistencyLevel[] = ['linearizable', 'sequential', 'regular', 'safe'];

test.each(LEVELS)('%s is never wrong for registers with repeated values', (level) => {
  const tally = { ok: 0, violation: 0, undecided: 0 };
  const wrong: string[] = [];
  for (const [n, shape] of SHAPES.entries()) {
    for (let seed = 0; seed < SEEDS; seed++) {
      const history = withFewValues(weakHistory(level === 'eventual' ? { ...shape, lastReads: 1 } : shape, seed));
      const found = consistency(history, kv, { levels: [level], evidence: false }).verdict;
      tally[found]++;
      if (found === 'undecided') continue;
      const byOrder = (): Told => (holdsByDefinition(history, level) ? 'ok' : 'violation');
      const expected = level === 'eventual' ? eventualByDefinition(history) : byOrder();
      if (found !== expected) wrong.push(`shape ${n}, seed ${seed}: ${found} instead of ${expected}`);
    }
  }
  expect(wrong).toEqual([]);
  expect(tally.ok).toBeGreaterThan(SEEDS);
  expect(tally.undecided).toBeLessThanOrEqual(ALWAYS_DECIDED.includes(level) ? 0 : 2 * SEEDS);
});

type Step = readonly [process: number, text: string, type?: HistoryEvent['type']];

/** Builds a history of one register from steps such as `w 1` and `r 1`. A step with a type is a completion. */
function historyOf(...steps: readonly Step[]): HistoryEvent[] {
  return steps.map(([process, text, type = 'invoke'], index) => {
    const isWrite = text.startsWith('w');
    const value = isWrite || type === 'ok' ? Number(text.slice(2)) : null;
    return { index, time: 1000 * index, process, type, f: isWrite ? 'write' : 'read', key: 'x', value };
  });
}

const inTurn = (...steps: readonly Step[]): HistoryEvent[] =>
  historyOf(
    ...steps.flatMap(([process, text]): Step[] => [
      [process, text],
      [process, text, 'ok'],
    ]),
  );

describe('a register to which 1 is written twice', () => {
  const told = (history: HistoryEvent[], level: ConsistencyLevel): string =>
    formatConsistency(consistency(history, kv, { levels: [level] }));

  test('a read is stale only if every write of its value is overwritten', () => {
    const stale = inTurn([1, 'w 1'], [1, 'w 1'], [1, 'w 2'], [2, 'r 1']);
    expect(told(stale, 'regular')).toContain(
      "p2's read x → 1 is at least 1 write behind: write x=2 had been acknowledged",
    );
    expect(consistency(stale, kv).staleness).toMatchObject({ versions: 1, staleReads: 1 });
    const fresh = inTurn([1, 'w 1'], [1, 'w 2'], [1, 'w 1'], [2, 'r 1']);
    expect(told(fresh, 'regular')).toBe('✓ regular   4 operations, model kv');
    expect(consistency(fresh, kv).staleness).toMatchObject({ versions: 0, staleReads: 0 });
    // The first write to be invoked returns last, so it may have taken effect after the write of 2.
    const long = historyOf(
      [1, 'w 1'],
      ...inTurn([2, 'w 1'], [3, 'w 2']).map(stepOf),
      [1, 'w 1', 'ok'],
      [4, 'r 1'],
      [4, 'r 1', 'ok'],
    );
    expect(told(long, 'regular')).toBe('✓ regular   4 operations, model kv');
  });

  test('unambiguous reads can show a violation, and otherwise the verdict is undecided', () => {
    const others = inTurn([1, 'w 1'], [1, 'w 1'], [1, 'w 2'], [1, 'w 3'], [2, 'r 3'], [2, 'r 2']);
    expect(told(others, 'monotonic-writes')).toContain('✗ not monotonic-writes');
    const open = inTurn([1, 'w 1'], [1, 'w 1'], [1, 'w 2'], [2, 'r 2'], [2, 'r 1']);
    expect(told(open, 'monotonic-writes')).toBe(
      '? monotonic-writes undecided: the results do not reveal which updates each read saw   5 operations, model kv',
    );
  });

  test('an indeterminate write may still take effect after its value was read', () => {
    const ends = inTurn([1, 'w 1'], [3, 'r 1'], [1, 'w 2'], [3, 'r 2'], [4, 'r 1']).map(stepOf);
    expect(told(historyOf(...ends), 'eventual')).toContain('✗ not eventual');
    expect(told(historyOf([2, 'w 1'], ...ends), 'eventual')).toMatch(
      /^\? eventual undecided: the results do not reveal/,
    );
  });
});

function stepOf({ process, f, value, type }: HistoryEvent): Step {
  return [process as number, `${f === 'write' ? 'w' : 'r'} ${String(value)}`, type];
}

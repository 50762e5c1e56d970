import { describe, expect, test } from 'vitest';
import {
  casRegister,
  certificateFault,
  defineModel,
  kv,
  linearizable,
  register,
  type AnyModel,
} from '../../../checkers/index.js';
import { HistoryError } from '../../../checkers/history/well-formed.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { chance, randomHistory } from '../random-history.js';
import { SOAK } from '../soak.js';

/**
 * Checks a history with the register fast path and with the general path, which is forced by returning true from the
 * first `shouldStop` call. Their memory use differs and is not compared.
 */
function checkWithBothPaths(history: readonly HistoryEvent[], model: AnyModel) {
  let asked = 0;
  return [
    { ...linearizable(history, model, { evidence: true }), memoryBytes: 0 },
    { ...linearizable(history, model, { evidence: true, shouldStop: () => ++asked === 1 }), memoryBytes: 0 },
  ] as const;
}

type Line = readonly [process: number, type: HistoryEvent['type'], f: string, key: Value, value: Value];

const historyOf = (...lines: readonly Line[]): HistoryEvent[] =>
  lines.map(([process, type, f, key, value], index) => ({ index, time: 10 * index, process, type, f, key, value }));

describe('the register fast path agrees with the general path', () => {
  const SHAPES = [
    { operations: 60, processes: 4, keys: 3, values: 0 },
    { operations: 40, processes: 5, values: 0, lost: 0.1 },
    { operations: 30, processes: 3, keys: 2, values: 0, lies: 0.05 },
    { operations: 30, processes: 4, keys: 2, values: 0, lies: 0.05, lost: 0.1, slow: 1 },
    { operations: 12, processes: 3, values: 20 },
  ];

  test.each(SHAPES)('%o', (shape) => {
    const tally = { ok: 0, violation: 0, undecided: 0 };
    for (let seed = 0; seed < 60 * SOAK; seed++) {
      const whole = randomHistory({ names: ['read', 'write'], ...shape }, seed);
      const change = chance(seed);
      // Corrupt some results, fail some writes, and omit the key from some completions.
      const history = whole.map((event): HistoryEvent => {
        if (event.type !== 'ok' || change() > 0.1) return event;
        const { key: _, ...rest } = event;
        return event.f === 'write' && change() < 0.2 ? { ...rest, type: 'fail', error: 'refused' } : rest;
      });
      const [glance, closely] = checkWithBothPaths(history, kv);
      expect(JSON.stringify(glance), `seed ${seed}`).toBe(JSON.stringify(closely));
      expect(certificateFault(history, kv, glance)).toBeUndefined();
      tally[glance.verdict]++;
    }
    expect(tally.ok).toBeGreaterThan(0);
    if (shape.lies !== undefined) expect(tally.violation).toBeGreaterThan(0);
  });

  test('small single-key histories of every kind', () => {
    const verdicts = new Set<string>();
    for (let seed = 0; seed < 3_000 * SOAK; seed++) {
      const shape = {
        operations: 5,
        processes: 3,
        names: ['read', 'write'],
        values: 0,
        lies: 0.2,
        lost: 0.05,
      } as const;
      const history = randomHistory(shape, seed);
      const [glance, closely] = checkWithBothPaths(history, register);
      expect(JSON.stringify(glance), `seed ${seed}`).toBe(JSON.stringify(closely));
      verdicts.add(`${glance.verdict} by ${glance.keys[0]?.by}`);
    }
    expect(verdicts).toContain('ok by register');
    expect(verdicts).toContain('violation by register');
  });
});

describe('other histories fall back to the general path', () => {
  const cases: Readonly<Record<string, readonly Line[]>> = {
    'a value written twice': [
      [0, 'invoke', 'write', 'x', 1],
      [0, 'ok', 'write', 'x', 1],
      [0, 'invoke', 'write', 'x', 2],
      [0, 'ok', 'write', 'x', 2],
      [0, 'invoke', 'write', 'x', 1],
      [0, 'ok', 'write', 'x', 1],
      [1, 'invoke', 'read', 'x', null],
      [1, 'ok', 'read', 'x', 1],
    ],
    'a write of the initial value': [
      [0, 'invoke', 'write', 'x', null],
      [0, 'ok', 'write', 'x', null],
      [1, 'invoke', 'read', 'x', null],
      [1, 'ok', 'read', 'x', null],
    ],
    'compare-and-set': [
      [0, 'invoke', 'write', 'x', 1],
      [0, 'ok', 'write', 'x', 1],
      [0, 'invoke', 'cas', 'x', [1, 2]],
      [0, 'ok', 'cas', 'x', [1, 2]],
      [1, 'invoke', 'read', 'x', null],
      [1, 'ok', 'read', 'x', 2],
    ],
    'a wrongly rejected compare-and-set as the only violation': [
      [0, 'invoke', 'write', 'x', 1],
      [0, 'ok', 'write', 'x', 1],
      [0, 'invoke', 'cas', 'x', [2, 3]],
      [0, 'fail', 'cas', 'x', [2, 3]],
    ],
  };

  test.each(Object.entries(cases))('%s', (_, lines) => {
    const history = historyOf(...lines).map((event) =>
      event.type === 'fail' ? { ...event, error: 'precondition-failed' } : event,
    );
    const [glance, closely] = checkWithBothPaths(history, casRegister);
    expect(glance).toEqual(closely);
    expect(glance.verdict).toBe('ok');
    expect(glance.keys[0]?.by).not.toBe('register');
  });

  test('an invalid input and an unknown operation', () => {
    expect(() => linearizable(historyOf([0, 'invoke', 'cas', 'x', 7]), kv)).toThrow(HistoryError);
    expect(() => linearizable(historyOf([0, 'invoke', 'push', 'x', 7]), kv)).toThrow(/no operation push/);
    const badInput = (input: Value) => (typeof input === 'number' ? undefined : 'a number');
    const write = { ...register.operations['write']!, badInput };
    const numbers = defineModel({ ...register, operations: { ...register.operations, write } });
    const line = [0, 'invoke', 'write', 'x', 'seven'] as const;
    expect(() => linearizable(historyOf(line, [0, 'ok', 'write', 'x', 'seven']), numbers)).toThrow(HistoryError);
  });
});

describe('violations are detected', () => {
  const cases: Readonly<Record<string, readonly Line[]>> = {
    'read before it was written': [
      [0, 'invoke', 'read', 'x', null],
      [0, 'ok', 'read', 'x', 1],
      [0, 'invoke', 'write', 'x', 1],
      [0, 'ok', 'write', 'x', 1],
    ],
    'a value that reverts': [
      [0, 'invoke', 'write', 'x', 1],
      [0, 'ok', 'write', 'x', 1],
      [0, 'invoke', 'write', 'x', 2],
      [0, 'ok', 'write', 'x', 2],
      [0, 'invoke', 'read', 'x', null],
      [0, 'ok', 'read', 'x', 1],
      [0, 'invoke', 'read', 'x', null],
      [0, 'ok', 'read', 'x', 2],
    ],
  };

  test.each(Object.entries(cases))('%s', (_, lines) => {
    const [glance, closely] = checkWithBothPaths(historyOf(...lines), kv);
    expect(glance).toEqual(closely);
    expect(glance.verdict).toBe('violation');
    expect(glance.keys[0]?.evidence).toBeDefined();
  });
});

test('keys and values are compared by content, and keys are ordered by first invocation', () => {
  const history = historyOf(
    [5_000, 'invoke', 'write', { table: 1, row: 2 }, [1]],
    [7, 'invoke', 'write', 'b', '[1]'],
    [7, 'ok', 'write', 'b', '[1]'],
    [5_000, 'ok', 'write', { row: 2, table: 1 }, [1]],
    [7, 'invoke', 'read', { row: 2, table: 1 }, null],
    [5_000, 'invoke', 'read', 'b', null],
    [5_000, 'ok', 'read', 'b', '[1]'],
    [7, 'ok', 'read', { row: 2, table: 1 }, [1]],
  );
  const [glance, closely] = checkWithBothPaths(history, kv);
  expect(glance).toEqual(closely);
  expect(glance.verdict).toBe('ok');
  expect(glance.keys.map(({ key, linearisation }) => [key, linearisation])).toEqual([
    [{ table: 1, row: 2 }, [0, 4]],
    ['b', [1, 5]],
  ]);
});

test('is undecided if the budget has fewer steps than there are operations', () => {
  const history = randomHistory({ operations: 40, processes: 3, names: ['read', 'write'], values: 0 }, 1);
  expect(linearizable(history, register, { budget: { steps: 40 } }).verdict).toBe('ok');
  expect(linearizable(history, register, { budget: { steps: 39 } })).toMatchObject({
    verdict: 'undecided',
    exhausted: 'steps',
  });
});

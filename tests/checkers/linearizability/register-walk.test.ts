import { describe, expect, test } from 'vitest';
import { casRegister, certificateFault, kv, linearizable, operationsOf, register } from '../../../checkers/index.js';
import type { AnyModel } from '../../../checkers/index.js';
import { MemoryBudget } from '../../../checkers/budget.js';
import { problemOf } from '../../../checkers/linearizability/problem.js';
import { RegisterWalk } from '../../../checkers/linearizability/register-walk.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { linearizableByDefinition } from '../oracle.js';
import { randomHistory } from '../random-history.js';
import { SOAK } from '../soak.js';

const MEMORY = 100_000_000;
const names = ['read', 'write'] as const;

function walkOver(history: HistoryEvent[], model: AnyModel = register): RegisterWalk {
  return new RegisterWalk(problemOf(model, operationsOf(history)), new MemoryBudget(MEMORY));
}

/** Asserts that the order contains all operations, respects real time and explains every read. */
function expectLinearisation(history: HistoryEvent[], walk: RegisterWalk, about: string): void {
  const linearisation = walk.order().operations.map(({ id }) => id);
  const operations = linearisation.length;
  const keys = [{ key: undefined, verdict: 'ok', operations, linearisation }] as const;
  const result = { ...linearizable([], register), verdict: 'ok', operations, keys } as const;
  expect(certificateFault(history, register, result), about).toBeUndefined();
}

test('agrees with the definition on small histories and returns valid orders', () => {
  const tally = { ok: 0, violation: 0 };
  for (let seed = 0; seed < 1_500 * SOAK; seed++) {
    const shape = { operations: 5 + (seed % 4), processes: 3 + (seed % 3), values: 2 + (seed % 2), names, lies: 0.3 };
    const history = randomHistory(shape, seed);
    const walk = walkOver(history);
    const expected = linearizableByDefinition(history, register) ? 'ok' : 'violation';
    tally[expected]++;
    expect(walk.run(Infinity), `seed ${seed}`).toBe(expected);
    if (expected === 'ok') expectLinearisation(history, walk, `seed ${seed}`);
  }
  expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(300);
});

test('reports no false violation after dropping candidates', () => {
  const verdicts = new Set<string>();
  for (let seed = 0; seed < 300 * SOAK; seed++) {
    const history = randomHistory({ operations: 20, processes: 8, values: 3, names, lies: 0.02 }, seed);
    const found = new RegisterWalk(problemOf(register, operationsOf(history)), new MemoryBudget(MEMORY), 1).run(
      Infinity,
    );
    verdicts.add(found);
    if (found !== 'memory') expect(found, `seed ${seed}`).toBe(linearizable(history, register).verdict);
  }
  expect([...verdicts].sort()).toEqual(['memory', 'ok', 'violation']);
});

describe('many concurrent operations on few values', () => {
  test('agrees with the search', () => {
    const tally = { ok: 0, violation: 0, undecided: 0 };
    // The last two seeds need the dominance rules between candidates.
    for (const seed of [...Array(3_000 * SOAK).keys(), 7_364, 17_980]) {
      const shape = {
        operations: 10 + (seed % 15),
        processes: 5 + (seed % 6),
        values: 2 + (seed % 4),
        names,
        lies: 0.1,
      };
      const history = randomHistory(shape, seed);
      const { verdict } = linearizable(history, register);
      tally[verdict]++;
      expect(walkOver(history).run(Infinity), `seed ${seed}`).toBe(verdict);
    }
    expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(300);
  });

  test('returns valid orders', () => {
    const history = randomHistory({ operations: 1_500, processes: 60, values: 30, names }, 25);
    const walk = walkOver(history);
    expect(walk.run(Infinity)).toBe('ok');
    expectLinearisation(history, walk, 'long');
  });

  test.each([7, 63])('decides histories that are too hard for the other algorithms (seed %i)', (seed) => {
    const history = randomHistory({ operations: 1_500, processes: 50, values: 20, names }, seed);
    const result = linearizable(history, register, { budget: { steps: 1_000_000 } });
    expect(result.verdict).toBe('ok');
    expect(certificateFault(history, register, result)).toBeUndefined();
  });
});

test('only applies to completed reads and writes', () => {
  const fits = (model: AnyModel, history: HistoryEvent[]): boolean =>
    RegisterWalk.fits(problemOf(model, operationsOf(history)));
  const shape = { operations: 30, processes: 4, values: 2 };
  expect(fits(register, randomHistory({ ...shape, names }, 1))).toBe(true);
  expect(fits(casRegister, randomHistory({ ...shape, names: ['read', 'write', 'cas'] }, 1))).toBe(false);
  expect(fits(kv, randomHistory({ ...shape, names: ['read', 'append'] }, 1))).toBe(false);
  const lost = randomHistory({ ...shape, names, lost: 0.3 }, 1);
  expect(fits(register, lost)).toBe(false);
});

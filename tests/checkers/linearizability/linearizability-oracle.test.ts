import { describe, expect, test } from 'vitest';
import {
  casRegister,
  certificateFault,
  defineModel,
  kv,
  linearizable,
  register,
  type AnyModel,
  type Operation,
} from '../../../checkers/index.js';
import { linearizableByDefinition } from '../oracle.js';
import { randomHistory, type HistoryShape } from '../random-history.js';
import { SOAK } from '../soak.js';

const RUNS = 1_000 * SOAK;

interface Tally {
  ok: number;
  violation: number;
  wrong: number[];
  unconfirmed: string[];
}

/**
 * Compares the checker with a brute-force implementation of the definition on many small histories, and verifies every
 * certificate. Stops at the first wrong verdict.
 */
function compare(model: AnyModel, shape: HistoryShape, judge: AnyModel = model): Tally {
  const tally: Tally = { ok: 0, violation: 0, wrong: [], unconfirmed: [] };
  for (let seed = 0; seed < RUNS && tally.wrong.length === 0; seed++) {
    const history = randomHistory(shape, seed);
    const result = linearizable(history, model, { evidence: true });
    const expected = linearizableByDefinition(history, judge) ? 'ok' : 'violation';
    tally[expected]++;
    if (result.verdict !== expected) tally.wrong.push(seed);
    const fault = certificateFault(history, judge, result);
    if (fault !== undefined) tally.unconfirmed.push(`seed ${seed}: ${fault}`);
    // Without evidence the same search runs, but it stops at the first key with a violation.
    if (linearizable(history, model).verdict !== result.verdict) tally.wrong.push(seed);
  }
  return tally;
}

function expectAgreement(tally: Tally): void {
  expect(tally.wrong).toEqual([]);
  expect(tally.unconfirmed).toEqual([]);
  expect(tally.ok).toBeGreaterThan(RUNS / 10);
  expect(tally.violation).toBeGreaterThan(RUNS / 10);
}

describe('agrees with the definition on small histories', () => {
  test('register', () => {
    expectAgreement(compare(register, { operations: 7, processes: 3, names: ['read', 'write'], values: 3, lies: 0.3 }));
  });
  test('register with lost responses', () => {
    const shape: HistoryShape = {
      operations: 7,
      processes: 4,
      names: ['read', 'read', 'write'],
      values: 3,
      lies: 0.3,
      lost: 0.3,
    };
    expectAgreement(compare(register, shape));
  });
  test('register, every value written once', () => {
    const shape: HistoryShape = {
      operations: 7,
      processes: 4,
      names: ['read', 'write'],
      values: 0,
      lies: 0.2,
      lost: 0.2,
    };
    expectAgreement(compare(register, shape));
  });
  test('register with compare-and-set', () => {
    expectAgreement(
      compare(casRegister, { operations: 7, processes: 4, names: ['read', 'write', 'cas'], values: 2, lies: 0.4 }),
    );
  });
  test('register with compare-and-set and lost responses', () => {
    const shape: HistoryShape = {
      operations: 8,
      processes: 4,
      names: ['read', 'write', 'cas'],
      values: 2,
      lies: 0.5,
      lost: 0.35,
    };
    expectAgreement(compare(casRegister, shape));
  });
  test('compare-and-set with unique values and mostly lost responses', () => {
    const names = ['read', 'write', 'cas', 'cas'] as const;
    expectAgreement(compare(casRegister, { operations: 8, processes: 3, names, values: 0, lies: 0.8, lost: 0.45 }));
  });
  test('key-value store with several keys', () => {
    const shape: HistoryShape = {
      operations: 8,
      processes: 4,
      keys: 2,
      names: ['read', 'write', 'cas'],
      values: 2,
      lies: 0.3,
      lost: 0.2,
    };
    expectAgreement(compare(kv, shape));
  });
  test('key-value store with appends', () => {
    const shape: HistoryShape = {
      operations: 7,
      processes: 4,
      names: ['read', 'append'],
      values: 2,
      lies: 0.05,
      lost: 0.3,
    };
    const tally = compare(kv, { ...shape, lies: 0.2 });
    expectAgreement(tally);
    expectAgreement(compare(kv, { ...shape, names: ['read', 'append', 'write', 'cas'], lies: 0.2 }));
  });
  test('a nondeterministic model', () => {
    expectAgreement(
      compare(looseRegister, {
        operations: 7,
        processes: 3,
        names: ['read', 'write', 'cas'],
        values: 3,
        lies: 0.4,
        lost: 0.2,
      }),
    );
  });
});

// A write may be rounded down or up to an even number, so it has two possible next states.
const looseRegister = defineModel<number>({
  name: 'loose-register',
  summary: 'stores even numbers only',
  init: () => 0,
  operations: {
    read: { pure: true, step: (state, op) => (op.output === undefined || (op.output ?? 0) === state ? [state] : []) },
    write: {
      step: (_state, op) => [Number(op.input) - (Number(op.input) % 2), Number(op.input) + (Number(op.input) % 2)],
    },
    cas: { step: (state, op) => (op.outcome === 'ok' ? [(op.input as number[])[1] as number] : [state]) },
  },
});

describe('the comparison detects', () => {
  const shape: HistoryShape = {
    operations: 8,
    processes: 4,
    names: ['read', 'write', 'cas'],
    values: 2,
    lies: 0.5,
    lost: 0.35,
  };

  /** Returns the cas-register model with one incorrect declaration. */
  function withWrongDeclaration(change: Partial<AnyModel['operations'][string]>, f: string): AnyModel {
    const { name, summary, init, operations } = casRegister;
    return defineModel({
      name,
      summary,
      init,
      operations: { ...operations, [f]: { ...operations[f], ...change } as never },
    });
  }

  test('an operation that is wrongly declared pure', () => {
    const wrong = withWrongDeclaration({ pure: (operation: Operation) => operation.outcome === 'ok' }, 'cas');
    expect(compare(wrong, shape, casRegister).wrong.length).toBeGreaterThan(0);
  });
  test('an indeterminate write that is dropped although it was read', () => {
    const wrong = withWrongDeclaration({ pure: (operation: Operation) => operation.outcome === 'unknown' }, 'write');
    expect(compare(wrong, shape, casRegister).wrong.length).toBeGreaterThan(0);
  });
  test('a read that does not declare what it saw', () => {
    const wrong = withWrongDeclaration({ reads: () => 7 }, 'read');
    expect(compare(wrong, shape, casRegister).wrong.length).toBeGreaterThan(0);
  });
});

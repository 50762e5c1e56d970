import { describe, expect, test } from 'vitest';
import {
  casRegister,
  certificateFault,
  consistency,
  counter,
  kv,
  kvText,
  linearizable,
  ModelOptionError,
  modelWith,
  multiRegister,
  queue,
  readHistory,
  register,
  transactionalRegister,
  type AnyModel,
  type ModelOptions,
} from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { linearizableByDefinition } from '../oracle.js';
import { randomHistory, type HistoryShape } from '../random-history.js';
import { SOAK } from '../soak.js';

type Did = readonly [f: string, input: Value, type: 'ok' | 'fail' | 'info', valueOrError?: Value];

/** Builds a sequential history with a separate process for each operation. */
function oneByOne(...operations: readonly Did[]): HistoryEvent[] {
  return operations.flatMap(([f, value, type, told], process) => {
    const common = { time: 0, process, f };
    const error = type === 'ok' || told === undefined ? {} : { error: told as string };
    return [
      { ...common, index: 2 * process, type: 'invoke' as const, value },
      { ...common, index: 2 * process + 1, type, value: type === 'ok' ? (told ?? value) : value, ...error },
    ];
  });
}

describe('a compare-and-set that failed', () => {
  test.each([
    'mismatch',
    'precondition-failed',
    'precondition-failed: expected 1, had 0',
    '[:precondition-failed "expected 1, had 0"]',
    '["precondition-failed" "expected 1, had 0"]',
    '[22 "expected 1, but had 0"]',
    '22',
    'did-not-succeed',
    '[:key-does-not-exist "no such key"]',
    '[20 "not found"]',
  ])('%s means that the value differed', (error) => {
    const refused: Did = ['cas', [1, 2], 'fail', error];
    expect(linearizable(oneByOne(['write', 1, 'ok'], refused), kv).verdict).toBe('violation');
    expect(linearizable(oneByOne(refused, ['write', 1, 'ok']), kv).verdict).toBe('ok');
  });
  test.each(['timeout', 'unavailable', '[11 "22 nodes are down"]', '22 nodes are down', '[:timeout "mismatch"]'])(
    '%s reveals nothing',
    (error) => {
      expect(linearizable(oneByOne(['write', 1, 'ok'], ['cas', [1, 2], 'fail', error]), kv).verdict).toBe('ok');
    },
  );
  test('key-does-not-exist means that the key is absent, for a cas or a read', () => {
    const no = '[:key-does-not-exist "not found"]';
    const refused = oneByOne(['write', 3, 'ok'], ['cas', [1, 2], 'fail', no]);
    expect(linearizable(refused, kv).verdict).toBe('violation');
    expect(linearizableByDefinition(refused, kv)).toBe(false);
    expect(linearizable(oneByOne(['write', 3, 'ok'], ['read', null, 'fail', no]), kv).verdict).toBe('violation');
    expect(linearizable(oneByOne(['read', null, 'fail', no], ['write', 3, 'ok']), kv).verdict).toBe('ok');
  });
  test("in Maelstrom's format", () => {
    const { history } = readHistory(`
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :fail, :f :cas, :value [1 2], :error [:precondition-failed "expected 1, had 0"]}
`);
    expect(linearizable(history, casRegister).verdict).toBe('violation');
  });
});

test('transaction steps accept the names used by Elle and by Knossos', () => {
  const names = (write: string, read: string, seen: number): HistoryEvent[] =>
    oneByOne(['txn', [[write, 'x', 1]], 'ok'], ['txn', [[read, 'x', null]], 'ok', [[read, 'x', seen]]]);
  for (const [write, read] of [
    ['w', 'r'],
    ['write', 'read'],
  ] as const) {
    expect(linearizable(names(write, read, 1), transactionalRegister).verdict).toBe('ok');
    expect(linearizable(names(write, read, 2), transactionalRegister).verdict).toBe('violation');
  }
});

describe('an initial value', () => {
  test.each<[string, AnyModel, HistoryShape, Value]>([
    ['register', register, { operations: 7, processes: 4, names: ['read', 'write'], values: 3 }, 0],
    ['unique', register, { operations: 7, processes: 4, names: ['read', 'write'], values: 0, lost: 0.2 }, 0],
    ['cas', casRegister, { operations: 7, processes: 4, names: ['read', 'write', 'cas'], values: 2, lost: 0.3 }, 1],
    ['several keys', kv, { operations: 8, processes: 4, keys: 2, names: ['read', 'write', 'cas'], values: 2 }, 1],
    ['appends to an empty string', kv, { operations: 7, processes: 4, names: ['read', 'append'], values: 2 }, ''],
    ['appends to a string', kv, { operations: 7, processes: 4, names: ['read', 'append'], values: 2 }, '0 '],
    [
      'absent keys read as empty',
      kvText,
      { operations: 7, processes: 4, names: ['read', 'append', 'write'], values: 2 },
      '',
    ],
  ])('%s: agrees with the definition', (_name, model, shape, initial) => {
    const judge = modelWith(model, { initial });
    const tally = { ok: 0, violation: 0 };
    for (let seed = 0; seed < 300 * SOAK; seed++) {
      const history = randomHistory({ ...shape, initial, lies: 0.3 }, seed);
      const expected = linearizableByDefinition(history, judge) ? 'ok' : 'violation';
      tally[expected]++;
      const result = linearizable(history, judge, { evidence: true });
      expect(result.verdict, `seed ${seed}`).toBe(expected);
      expect(certificateFault(history, judge, result), `seed ${seed}`).toBeUndefined();
    }
    expect(tally.ok).toBeGreaterThan(15 * SOAK);
    expect(tally.violation).toBeGreaterThan(15 * SOAK);
  });
  test('can be set per key, per register and for a counter', () => {
    const twoKeys = oneByOne(['read', null, 'ok', 1], ['read', null, 'ok', 2]).map((event) => {
      return { ...event, key: event.process === 0 ? 'x' : 'y' };
    });
    const initial = (key: Value | undefined): Value => (key === 'x' ? 1 : 2);
    expect(linearizable(twoKeys, modelWith(kv, { initial })).verdict).toBe('ok');
    expect(consistency(twoKeys, modelWith(kv, { initial })).strongest).toContain('linearizable');
    expect(linearizable(twoKeys, modelWith(kv, { initial: 1 })).verdict).toBe('violation');
    const both = oneByOne(['read', ['x', 'y'], 'ok', { x: 1, y: 2 }]);
    const named = (_key: Value | undefined, name?: Value): Value => initial(name);
    expect(linearizable(both, modelWith(multiRegister, { initial: named })).verdict).toBe('ok');
    expect(linearizable(both, modelWith(multiRegister, { initial: 1 })).verdict).toBe('violation');
    const counted = oneByOne(['read', null, 'ok', 10], ['add', 2, 'ok'], ['read', null, 'ok', 12]);
    expect(linearizable(counted, modelWith(counter, { initial: 10 })).verdict).toBe('ok');
    expect(linearizable(counted, counter).verdict).toBe('violation');
  });
  test('is rejected if the model does not support it', () => {
    const start = (model: AnyModel, known: ModelOptions) => () => linearizable([], modelWith(model, known));
    expect(start(queue, { initial: 1 })).toThrow(ModelOptionError);
    expect(start(queue, { initial: 1 })).toThrow('model queue has no initial value');
    expect(start(queue, { nil: 'unknown' })).toThrow('model queue has no nil option');
    expect(start(queue, { nil: 'absent' })).not.toThrow();
    expect(() => modelWith(counter, { initial: 'a' }).init()).toThrow('a counter cannot start at a');
  });
});

test('a key written with an empty string reads as empty', () => {
  expect(linearizable(oneByOne(['write', '', 'ok'], ['read', null, 'ok', '']), kvText).verdict).toBe('ok');
});

describe('a read that returned null', () => {
  const stale = oneByOne(['write', 1, 'ok'], ['read', null, 'ok', null], ['read', null, 'ok', 1]);
  test('means absent or unknown, depending on the nil option', () => {
    for (const model of [register, casRegister, kv] as const) {
      expect(linearizable(stale, model).verdict).toBe('violation');
      const unknown = modelWith(model, { nil: 'unknown' });
      const result = linearizable(stale, unknown);
      expect(result).toMatchObject({ verdict: 'ok', operations: 2 });
      expect(certificateFault(stale, unknown, result)).toBeUndefined();
      expect(consistency(stale, unknown, { levels: ['sequential', 'causal'] }).verdict).toBe('ok');
    }
  });
  test('is treated the same within a read of several registers', () => {
    const read = (seen: Value): HistoryEvent[] =>
      oneByOne(['write', { x: 1, y: 2 }, 'ok'], ['read', ['x', 'y'], 'ok', seen]);
    const unknown = modelWith(multiRegister, { nil: 'unknown' });
    expect(linearizable(read({ x: null, y: 2 }), multiRegister).verdict).toBe('violation');
    expect(linearizable(read({ x: null, y: 2 }), unknown).verdict).toBe('ok');
    expect(linearizable(read({ x: null, y: 3 }), unknown).verdict).toBe('violation');
    const txn = oneByOne(['txn', [['w', 'x', 1]], 'ok'], ['txn', [['r', 'x', null]], 'ok']);
    expect(linearizable(txn, transactionalRegister).verdict).toBe('violation');
    expect(linearizable(txn, modelWith(transactionalRegister, { nil: 'unknown' })).verdict).toBe('ok');
  });
});

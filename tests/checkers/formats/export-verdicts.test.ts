import { describe, expect, test } from 'vitest';
import {
  casRegister,
  kv,
  linearizable,
  modelWith,
  readHistory,
  spelledOut,
  writeEtcdLog,
  writeJepsen,
  writePorcupineKv,
  type AnyModel,
} from '../../../checkers/index.js';
import { EdnReader, type Edn } from '../../../checkers/formats/edn.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { randomHistory, type HistoryShape } from '../random-history.js';

/** An operation as Porcupine or Knossos represents it: a step that must be legal at some point within an interval. */
interface Held {
  readonly call: number;
  readonly returned: number;
  /** Returns the next state, or undefined if the operation is illegal. */
  readonly step: (state: string) => string | undefined;
}

/** Tests by brute force whether the operations have a legal order. */
function canAllHappen(operations: readonly Held[], state: string, seen = new Set<string>(), done = 0n): boolean {
  const open = operations
    .map((operation, i) => ({ ...operation, bit: 1n << BigInt(i) }))
    .filter(({ bit }) => !(done & bit));
  if (open.length === 0) return true;
  const place = `${done} ${state}`;
  if (seen.has(place)) return false;
  seen.add(place);
  const firstReturn = Math.min(...open.map(({ returned }) => returned));
  return open.some(({ call, step, bit }) => {
    const next = call < firstReturn ? step(state) : undefined;
    return next !== undefined && canAllHappen(operations, next, seen, done | bit);
  });
}

interface Log {
  readonly calls: readonly (readonly [RegExp, (args: readonly string[]) => Call])[];
  readonly returns: readonly (readonly [RegExp, (args: readonly string[]) => string])[];
  /** The result given to an incomplete operation at the end of the log. */
  readonly atTheEnd: string;
}

interface Call {
  readonly key?: string;
  readonly step: (output: string) => Held['step'];
}

/** Parses a log as Porcupine's tests do: unknown lines are skipped, and pending operations return at the end. */
function held(text: string, { calls, returns, atTheEnd }: Log): Map<string, Held[]> {
  const open = new Map<string, { call: Call; at: number }>();
  const byKey = new Map<string, Held[]>();
  const lines = text.split('\n');
  const end = (process: string, output: string, returned: number): void => {
    const begun = open.get(process);
    if (begun === undefined) throw new Error(`process ${process} returned without an invocation`);
    open.delete(process);
    const { call, at } = begun;
    const key = call.key ?? '';
    byKey.set(key, [...(byKey.get(key) ?? []), { call: at, returned, step: call.step(output) }]);
  };
  for (const [at, line] of lines.entries()) {
    for (const [pattern, call] of calls) {
      const [, process, ...args] = pattern.exec(line) ?? [];
      if (process !== undefined) open.set(process, { call: call(args), at });
    }
    for (const [pattern, output] of returns) {
      const [, process, ...args] = pattern.exec(line) ?? [];
      if (process !== undefined) end(process, output(args), at);
    }
  }
  for (const process of [...open.keys()]) end(process, atTheEnd, lines.length);
  return byKey;
}

const KV_LOG: Log = {
  calls: [
    [
      /{:process (\d+), :type :invoke, :f :get, :key "(.*)", :value nil}/,
      ([key]) => ({ key: key!, step: (output) => (state) => (output === state ? state : undefined) }),
    ],
    [
      /{:process (\d+), :type :invoke, :f :put, :key "(.*)", :value "(.*)"}/,
      ([key, value]) => ({ key: key!, step: () => () => value }),
    ],
    [
      /{:process (\d+), :type :invoke, :f :append, :key "(.*)", :value "(.*)"}/,
      ([key, value]) => ({ key: key!, step: () => (state) => state + value! }),
    ],
  ],
  returns: [
    [/{:process (\d+), :type :ok, :f :get, :key ".*", :value "(.*)"}/, ([value]) => value!],
    [/{:process (\d+), :type :ok, :f :(?:put|append), :key ".*", :value ".*"}/, () => ''],
  ],
  atTheEnd: '',
};

const unlessUnknown = (output: string, is: boolean, next: string): string | undefined =>
  is || output === 'unknown' ? next : undefined;

const ETCD_LOG: Log = {
  calls: [
    [
      /^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:invoke\s+:read\s+nil$/,
      () => ({ step: (output) => (state) => unlessUnknown(output, output === state, state) }),
    ],
    [/^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:invoke\s+:write\s+(\d+)$/, ([value]) => ({ step: () => () => value })],
    [
      /^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:invoke\s+:cas\s+\[(\d+)\s+(\d+)\]$/,
      ([from, to]) => ({
        step: (output) => (state) =>
          unlessUnknown(output, (from === state) === (output === 'ok'), from === state ? to! : state),
      }),
    ],
  ],
  returns: [
    [/^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:ok\s+:read\s+(nil|\d+)$/, ([value]) => value!],
    [/^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:ok\s+:write\s+(\d+)$/, () => ''],
    [/^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:(ok|fail)\s+:cas\s+\[(\d+)\s+(\d+)\]$/, ([type]) => type!],
    [/^INFO\s+jepsen\.util\s+-\s+(\d+)\s+:fail\s+:read\s+:timed-out$/, () => 'unknown'],
  ],
  atTheEnd: 'unknown',
};

/** Parses EDN as Knossos does (`knossos.history/complete`) and checks it against Knossos's compare-and-set register. */
function checkLikeKnossos(text: string): boolean {
  const operations: Held[] = [];
  const open = new Map<unknown, { event: Map<string, Edn>; at: number }>();
  const add = (event: Map<string, Edn>, value: Edn, call: number, returned: number): void => {
    operations.push({ call, returned, step: knossosStep(event, value) });
  };
  let at = 0;
  for (const { form } of new EdnReader(text).forms()) {
    const event = fieldsOf(form);
    const process = event.get('process');
    const type = nameOf(event.get('type'));
    at++;
    if (typeof process !== 'number') continue;
    if (type === 'invoke') {
      open.set(process, { event, at });
      continue;
    }
    const begun = open.get(process);
    if (begun === undefined) throw new Error('completed an operation without an invocation');
    if (type === 'info') continue;
    open.delete(process);
    if (type === 'ok') add(event, event.get('value')!, begun.at, at);
    else expect(placeless(event.get('value'))).toBe(placeless(begun.event.get('value')));
  }
  // A crashed operation may take effect at any time, or never. If no other operation observed it, it can be ordered
  // last.
  const crashed = [...open.values()].filter(({ event }) => nameOf(event.get('f')) !== 'read');
  return subsets(crashed).some((some) =>
    canAllHappen(
      [
        ...operations,
        ...some.map(({ event, at: call }) => ({
          call,
          returned: Infinity,
          step: knossosStep(event, event.get('value')!),
        })),
      ],
      'null',
    ),
  );
}

function subsets<T>(all: readonly T[]): T[][] {
  return all.reduce<T[][]>((some, one) => [...some, ...some.map((others) => [...others, one])], [[]]);
}

function knossosStep(event: Map<string, Edn>, value: Edn): Held['step'] {
  const text = placeless(value);
  if (nameOf(event.get('f')) === 'write') return () => text;
  // In Knossos, a read of nil matches any state (`knossos.model`).
  if (nameOf(event.get('f')) === 'read') return (state) => (value === null || text === state ? state : undefined);
  const [from, to] = (value as unknown as { items: Edn[] }).items.map(placeless);
  return (state) => (state === from ? to : undefined);
}

const placeless = (form: Edn | undefined): string =>
  JSON.stringify(form, (name, value: unknown) => (name === 'at' ? 0 : value));
const nameOf = (form: Edn | undefined): string => (form as { name: string }).name;

function fieldsOf(form: Edn): Map<string, Edn> {
  if (form === null || typeof form !== 'object' || form.kind !== 'map')
    throw new Error('expected an operation to be a map');
  return new Map(form.entries.map(({ key, value }) => [nameOf(key), value]));
}

/** Generates correct and incorrect histories that include indeterminate and failed operations. */
function histories(shape: Partial<HistoryShape>, count: number): HistoryEvent[][] {
  const common: HistoryShape = {
    operations: 7,
    processes: 3,
    names: ['read', 'write'],
    values: 3,
    lost: 0.2,
    lies: 0.2,
  };
  return Array.from({ length: count }, (_, seed) => {
    const history = randomHistory({ ...common, ...shape }, seed);
    return history.map((event, i) => {
      const isWrite = event.type === 'ok' && event.f === 'write';
      return isWrite && (i + seed) % 5 === 0 ? { ...event, type: 'fail', error: 'no quorum' } : event;
    });
  });
}

function compare(
  some: readonly HistoryEvent[][],
  model: AnyModel,
  judge: (history: readonly HistoryEvent[]) => boolean,
): void {
  const seen = { ok: 0, violation: 0 };
  for (const history of some) {
    const verdict = linearizable(history, model).verdict as 'ok' | 'violation';
    expect([judge(history), JSON.stringify(history)]).toEqual([verdict === 'ok', JSON.stringify(history)]);
    seen[verdict]++;
  }
  expect(Math.min(seen.ok, seen.violation)).toBeGreaterThan(some.length / 10);
}

const event = (index: number, type: HistoryEvent['type'], f: string, value: Value, more?: object): HistoryEvent => ({
  index,
  time: index,
  type,
  process: 0,
  f,
  value,
  ...more,
});

describe("a history written as Porcupine's kv log gets the same verdict from Porcupine", () => {
  const judge = (history: readonly HistoryEvent[]): boolean =>
    [...held(writePorcupineKv(history), KV_LOG).values()].every((operations) => canAllHappen(operations, ''));
  test('with reads and writes', () => compare(histories({ keys: 2 }, 150), kv, judge));
  test('with reads and appends', () => {
    const some = histories({ keys: 2, names: ['read', 'append'] }, 150);
    const inTexts = (value: Value): Value => (typeof value === 'number' ? `${value} ` : value);
    compare(
      some.map((history) => history.map((one) => ({ ...one, value: inTexts(one.value) }))),
      kv,
      judge,
    );
  });
  test('an absent key is the empty string', () => {
    const read = [event(0, 'invoke', 'read', null), event(1, 'ok', 'read', null)];
    expect(judge(read)).toBe(true);
    expect(
      judge([
        event(0, 'invoke', 'put', 'a'),
        event(1, 'ok', 'put', 'a'),
        event(2, 'invoke', 'get', null),
        event(3, 'ok', 'get', null),
      ]),
    ).toBe(false);
  });
  test.each<[string, readonly HistoryEvent[], RegExp]>([
    [
      'an unsupported operation',
      [event(0, 'invoke', 'cas', [1, 2])],
      /event 0 is cas, but this log format only supports get, put, append/,
    ],
    [
      'a collision of two values',
      [event(0, 'invoke', 'write', 1), event(1, 'ok', 'write', 1), event(2, 'invoke', 'write', '1')],
      /event 2: the values 1 and "1" would both be written as "1" in this log format/,
    ],
    [
      'an append of a number',
      [event(0, 'invoke', 'write', 1), event(1, 'ok', 'write', 1), event(2, 'invoke', 'append', 'x')],
      /event 0 has a value that is not a string/,
    ],
    ['a line that is too long', [event(0, 'invoke', 'write', 'ä'.repeat(2_020))], /more than 4096 bytes/],
  ])('%s is rejected', (_what, history, message) => expect(() => writePorcupineKv(history)).toThrow(message));
});

describe('a history written as an etcd log gets the same verdict from Porcupine', () => {
  const judge = (history: readonly HistoryEvent[]): boolean => {
    const operations = held(writeEtcdLog(history), ETCD_LOG).get('') ?? [];
    return canAllHappen(operations, 'nil');
  };
  test('for a register with compare-and-set', () =>
    compare(histories({ names: ['read', 'write', 'cas'] }, 200), casRegister, judge));
  test('for a register with an initial value or with nil: unknown', () => {
    const some = histories({ names: ['read', 'write', 'cas'] }, 300);
    for (const known of [{ initial: 1 }, { nil: 'unknown' }, { initial: 2, nil: 'unknown' }] as const)
      compare(some, modelWith(casRegister, known), (history) => judge(spelledOut(history, known)));
    const read = [event(0, 'invoke', 'read', null), event(1, 'ok', 'read', 0)];
    expect(writeEtcdLog(spelledOut(read, { initial: 0 })).split('\n')[0]).toMatch(/- 1\t:invoke\t:write\t0$/);
    expect(spelledOut(read, {})).toBe(read);
  });
  test.each<[string, HistoryEvent, RegExp]>([
    [
      'an unsupported operation',
      event(0, 'invoke', 'append', 1),
      /event 0 is append, but this log format only supports read, write, cas/,
    ],
    ['a negative number', event(0, 'invoke', 'write', -1), /only supports non-negative integers/],
    ['a comparison with null', event(0, 'invoke', 'cas', [null, 1]), /only supports non-negative integers/],
  ])('%s is rejected', (_what, one, message) => expect(() => writeEtcdLog([one])).toThrow(message));
});

describe('a history written as Jepsen EDN gets the same verdict from Knossos', () => {
  /** Some stores return null for a write, and true or false for a compare-and-set. */
  const tersely = (history: readonly HistoryEvent[]): HistoryEvent[] =>
    history.map((one) => {
      if (one.f === 'write' && one.type === 'ok') return { ...one, value: null };
      if (one.f !== 'cas' || one.type === 'invoke' || one.type === 'info') return one;
      const { error: _error, ...rest } = one;
      return { ...rest, type: 'ok', value: one.type === 'ok' };
    });
  test('for a register with compare-and-set', () => {
    // Knossos ignores a rejected compare-and-set.
    const some = histories({ names: ['read', 'write', 'cas'], lost: 0.1 }, 150).map((history) =>
      history.map(({ error: _error, ...one }) => one),
    );
    compare(some, modelWith(casRegister, { nil: 'unknown' }), (history) => checkLikeKnossos(writeJepsen(history)));
    const refused = histories({ names: ['read', 'write', 'cas'], lost: 0.1 }, 50);
    for (const [i, history] of refused.entries())
      expect(checkLikeKnossos(writeJepsen(tersely(history)))).toBe(checkLikeKnossos(writeJepsen(some[i]!)));
  });
  test("a failure repeats the invocation's value", () => {
    const write = [event(0, 'invoke', 'write', 1), event(1, 'fail', 'write', null)];
    expect(checkLikeKnossos(writeJepsen(write))).toBe(true);
  });
  test("a register's operations get Knossos's names, and their own again when they are read", () => {
    const names: Record<string, string> = { read: 'get', write: 'put', cas: 'compare-and-set' };
    for (const history of histories({ names: ['read', 'write', 'cas'], lost: 0.1 }, 20)) {
      const renamed = tersely(history).map((one) => ({ ...one, f: names[one.f]! }));
      const text = writeJepsen(renamed);
      expect(text.replaceAll(/, :original-f :[\w-]+/g, '')).toBe(writeJepsen(tersely(history)));
      expect(readHistory(text).history.map(({ f }) => f)).toEqual(renamed.map(({ f }) => f));
    }
    expect(writeJepsen([event(0, 'invoke', 'get', null), event(1, 'invoke', 'append', 'a')])).toContain(', :f :get');
  });
  test('a transaction with an unknown outcome repeats its steps, from which Elle takes its writes', () => {
    const text = writeJepsen([event(0, 'invoke', 'txn', [['append', 'x', 1]]), event(1, 'info', 'txn', null)]);
    expect(text).toContain(':type :info, :process 0, :f :txn, :value [[:append "x" 1]]');
  });
  test('transaction steps use the short names that Elle expects', () => {
    const steps: Value = [
      ['read', 'x', null],
      ['write', 'y', 1],
      ['append', 'z', 2],
    ];
    expect(writeJepsen([event(0, 'invoke', 'txn', steps)])).toContain(
      ':value [[:r "x" nil] [:w "y" 1] [:append "z" 2]]',
    );
  });
  test('a second round trip gives the same text', () => {
    const history = histories({ names: ['read', 'write', 'cas'] }, 1)[0]!;
    const text = writeJepsen(tersely(history));
    expect(writeJepsen(readHistory(text).history)).toBe(text);
  });
});

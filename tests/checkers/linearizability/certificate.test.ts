import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  casRegister,
  certificateFault,
  counter,
  defineModel,
  kv,
  lease,
  linearizable,
  operationsOf,
  register,
  set,
  type Evidence,
  type KeyVerdict,
  type LinearizabilityResult,
} from '../../../checkers/index.js';
import { partFault } from '../../../checkers/linearizability/certificate.js';
import type { Monitor } from '../../../checkers/models/model.js';
import type { HistoryEvent, ProcessId, Value } from '../../../engine/history.js';
import type { Micros } from '../../../engine/time.js';
import { randomHistory } from '../random-history.js';

function event(
  index: number,
  type: HistoryEvent['type'],
  process: number,
  f: string,
  value: Value,
  key?: Value,
): HistoryEvent {
  const at = { index, time: index as Micros, process: process as ProcessId };
  return { ...at, type, f, value, ...(key !== undefined && { key }) };
}

function altered(
  result: LinearizabilityResult,
  change: (key: KeyVerdict) => Partial<KeyVerdict>,
): LinearizabilityResult {
  return { ...result, keys: result.keys.map((key) => ({ ...key, ...change(key) })) };
}

describe('a certificate that does not prove its verdict is rejected', () => {
  const sound = randomHistory({ operations: 60, processes: 4, names: ['read', 'write'], values: 0 }, 1);
  const ok = linearizable(sound, register, { evidence: true });
  const order = ok.keys[0]?.linearisation ?? [];
  const stale = sound.map((event, at) => (at === lastRead(sound) ? { ...event, value: 1 } : event));
  const violation = linearizable(stale, register, { evidence: true });

  function lastRead(history: HistoryEvent[]): number {
    return history.findLastIndex((event) => event.type === 'ok' && event.f === 'read');
  }

  test('unmodified certificates are accepted', () => {
    expect(ok.verdict).toBe('ok');
    expect(certificateFault(sound, register, ok)).toBeUndefined();
    expect(violation.verdict).toBe('violation');
    expect(certificateFault(stale, register, violation)).toBeUndefined();
  });
  test('an order that omits an operation, repeats one or contradicts real time', () => {
    const fault = (linearisation: number[]): string | undefined =>
      certificateFault(
        sound,
        register,
        altered(ok, () => ({ linearisation })),
      );
    expect(fault(order.slice(0, -1))).toContain('is not in the order');
    expect(fault([...order, order[0] as number])).toContain('appears twice');
    expect(fault([...order].reverse())).toMatch(/returned before an earlier one|is not legal/);
    expect(fault([...order.slice(1), order[0] as number])).toMatch(/returned before an earlier one|is not legal/);
  });
  test('an order that the model does not allow', () => {
    expect(certificateFault(stale, register, ok)).toContain('is not legal at its position');
  });

  const faultOfPart = (change: (evidence: Evidence) => Partial<Evidence>): string | undefined =>
    certificateFault(
      stale,
      register,
      altered(violation, ({ evidence }) => ({ evidence: { ...evidence!, ...change(evidence!) } })),
    );

  test('a counterexample that omits a needed operation', () => {
    expect(faultOfPart(({ part }) => ({ part: part.filter(({ f }) => f === 'read') }))).toContain(
      'omitted although it is needed',
    );
  });
  test('a counterexample with a duplicate or unknown operation', () => {
    expect(faultOfPart(({ part }) => ({ part: [...part, part[0]!] }))).toContain('was altered');
    expect(faultOfPart(({ part }) => ({ part: [...part, { ...part[0]!, id: 100_000 }] }))).toContain('was altered');
    expect(faultOfPart(({ part }) => ({ free: [part[0]!] }))).toContain('was altered');
  });
  test('a counterexample whose output, input or invocation differs from the history', () => {
    for (const wrong of [{ output: 77 }, { input: 77 }, { f: 'write' }, { call: 0 }])
      expect(
        faultOfPart(({ part }) => ({ part: part.map((one) => (one.f === 'read' ? { ...one, ...wrong } : one)) })),
      ).toContain('was altered');
  });
  test('a counterexample whose essential responses are erased', () => {
    expect(faultOfPart(({ part }) => ({ part: [], free: part }))).toBe('the evidence is linearizable');
    expect(faultOfPart(({ part }) => ({ part: part.slice(1), free: part.slice(0, 1) }))).toBe(
      'the evidence is linearizable',
    );
  });
  test('a counterexample that is linearizable up to its cut', () => {
    expect(faultOfPart(() => ({ cut: 0 }))).toBe('the evidence is linearizable');
    expect(faultOfPart(({ cut }) => ({ cut: cut - 1 }))).toBe('the evidence is linearizable');
  });
  test('a counterexample that is linearizable', () => {
    const evidence = violation.keys[0]?.evidence;
    if (evidence === undefined) throw new Error('no evidence');
    const claimed: LinearizabilityResult = { ...violation };
    expect(certificateFault(sound, register, claimed)).toMatch(
      /the evidence is linearizable|omitted although it is needed/,
    );
  });
  test('a counterexample with too many orders to enumerate', () => {
    const adds = Array.from({ length: 10 }, (_, at): HistoryEvent[] => [
      event(at, 'invoke', at, 'add', 2 ** at),
      event(10 + at, 'ok', at, 'add', 2 ** at),
    ]);
    const read = [event(20, 'invoke', 0, 'read', null), event(21, 'ok', 0, 'read', 1)];
    const history = [...adds.map(([call]) => call!), ...adds.map(([, ended]) => ended!), ...read];
    const all = operationsOf(history);
    const evidence = { part: all, free: [], cut: 21 };
    expect(partFault(counter, all, { evidence }, 100)).toBe('the evidence is too large');
    expect(partFault(counter, all, { evidence }, 1_000)).toBeUndefined();
  });
  test('an undecided verdict, or one without evidence', () => {
    const open = linearizable(sound, register, { budget: { steps: 10 } });
    expect(certificateFault(sound, register, open)).toBeDefined();
    expect(certificateFault(stale, register, linearizable(stale, register))).toContain('no certificate');
    expect(certificateFault(sound, casRegister, { ...ok, keys: [] })).toBe('the result does not cover every key');
  });
  test('a result for the wrong key, or for only some keys', () => {
    const keys = ['a', 'b'].flatMap((key, i) => [
      event(4 * i, 'invoke', i, 'write', 1, key),
      event(4 * i + 1, 'ok', i, 'write', 1, key),
      event(4 * i + 2, 'invoke', i, 'read', null, key),
      event(4 * i + 3, 'ok', i, 'read', 1, key),
    ]);
    const both = linearizable(keys, kv, { evidence: true });
    expect(certificateFault(keys, kv, both)).toBeUndefined();
    const [a, b] = [both.keys[0]!, both.keys[1]!];
    const fault = (...claimed: KeyVerdict[]): string | undefined =>
      certificateFault(keys, kv, { ...both, keys: claimed });
    expect(fault(a)).toBe('the result does not cover every key');
    expect(fault(a, { ...b, verdict: 'undecided' })).toBe('the result does not cover every key');
    expect(fault({ ...a, key: 'b' }, b)).toBe('the result does not cover every key');
    expect(fault(a, { ...b, linearisation: a.linearisation! })).toContain('is unknown');
    expect(fault(a, { key: 'b', verdict: 'ok', operations: 2 })).toContain('is not in the order');
  });
});

describe('invalid evidence is never reported', () => {
  // A faulty monitor whose counterexamples are incomplete.
  const careless: Monitor = {
    name: 'careless',
    judge(model, operations, cut) {
      const found = lease.monitors?.[0]?.judge(model, operations, cut);
      if (found?.verdict !== 'violation') return found;
      return { verdict: 'violation', part: found.part.filter(({ f }) => f === 'write') };
    },
  };

  test.each([
    ['the monitor', lease],
    ['a faulty monitor', defineModel({ ...lease, monitors: [careless] })],
  ])('a lease checked by %s keeps the read that proves a write happened', (_by, model) => {
    const history = [
      event(0, 'invoke', 0, 'write', [3, 'a']),
      event(1, 'ok', 0, 'write', [3, 'a']),
      event(2, 'invoke', 1, 'read', null),
      event(3, 'invoke', 2, 'write', [0, 'b']),
      event(4, 'invoke', 0, 'write', [3, 'c']),
      event(5, 'ok', 0, 'write', false),
      event(6, 'ok', 1, 'read', 'b'),
    ];
    const result = linearizable(history, model, { evidence: true });
    expect(result.verdict).toBe('violation');
    expect(certificateFault(history, model, result)).toBeUndefined();
  });

  test('a set keeps the adds that an invalid read depends on', () => {
    const adds = Array.from({ length: 8 }, (_, i) => [
      event(2 * i, 'invoke', 0, 'add', 'a'),
      event(2 * i + 1, 'ok', 0, 'add', 'a'),
    ]);
    const history = [...adds.flat(), event(16, 'invoke', 0, 'read', null), event(17, 'ok', 0, 'read', ['a', 'a'])];
    const result = linearizable(history, set, { evidence: true });
    expect(result.verdict).toBe('violation');
    expect(certificateFault(history, set, result)).toBeUndefined();
  });
});

test('the certificate checker is short enough to review and imports no search code', () => {
  const root = path.resolve(import.meta.dirname, '../../../checkers');
  const start = path.join(root, 'linearizability/certificate.ts');
  expect(readFileSync(start, 'utf8').split('\n').length - 1).toBeLessThanOrEqual(60);
  const standsOn = (file: string): string[] => {
    const imported = [...readFileSync(file, 'utf8').matchAll(/^(?:import|export) (?!type )[^;]*? from '(\.[^']*)';/gm)];
    return imported.map(([, to]) => path.resolve(path.dirname(file), to!.replace(/js$/, 'ts')));
  };
  const all = new Set([start]);
  for (const file of all) for (const other of standsOn(file)) all.add(other);
  const within = [...all]
    .map((file) => path.relative(root, file).replaceAll(path.sep, '/'))
    .filter((file) => file !== '');
  expect(within).toContain('models/omittable.ts');
  expect(within.filter((file) => /^(monitors|linearizability)\//.test(file)).sort()).toEqual([
    'linearizability/certificate.ts',
    'linearizability/parts.ts',
  ]);
});

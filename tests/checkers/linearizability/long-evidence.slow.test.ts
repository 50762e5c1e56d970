import { describe, expect, test } from 'vitest';
import {
  casRegister,
  certificateFault,
  kv,
  linearizable,
  multiRegister,
  mutex,
  operationsOf,
  queue,
  stack,
  type AnyModel,
  type Evidence,
} from '../../../checkers/index.js';
import { partFault } from '../../../checkers/linearizability/certificate.js';
import { counts } from '../../../checkers/models/model.js';
import type { HistoryEvent, Value } from '../../../engine/index.js';
import { chance, randomHistory } from '../random-history.js';
import { SOAK } from '../soak.js';
import { history, inTurn, type Done, type Line } from '../workload-histories.js';

/** Returns the evidence of a violation, after verifying it with the certificate checker. */
function evidenceOf(events: readonly HistoryEvent[], model: AnyModel): Evidence {
  const result = linearizable(events, model, { evidence: true });
  expect(result.verdict).toBe('violation');
  expect(certificateFault(events, model, result)).toBeUndefined();
  return result.keys[0]!.evidence!;
}

const texts = ({ part, free }: Evidence): string[] => [...part, ...free].map(({ text }) => text);

const repeated = (times: number, ...operations: Done[]): Done[] =>
  Array.from({ length: times }, () => operations).flat();

/** 400 correct operations on 5 values, in which each compare-and-set depends on the update before it. */
const chain = Array.from({ length: 100 }, (_, i): Done[] => [
  [0, 'write', i % 5],
  [1, 'cas', [i % 5, (i + 1) % 5]],
  [2, 'cas', [(i + 1) % 5, (i + 2) % 5]],
  [3, 'read', null, (i + 2) % 5],
]).flat();

/**
 * Generates sequential transactions on two registers. With `withReads`, transactions that write also contain a read.
 */
function transactions(length: number, seed: number, withReads: boolean): Done[] {
  const next = chance(seed);
  const state: Record<string, Value> = { x: null, y: null };
  return Array.from({ length }, (_, i): Done => {
    const [name, other] = next() < 0.5 ? ['x', 'y'] : ['y', 'x'];
    const read = ['read', other, state[other] as Value];
    if (next() < 0.4) return [i % 3, 'txn', [['read', other, null]], [read]];
    const write = ['write', name, (state[name] = Math.floor(next() * 3))];
    return withReads ? [i % 3, 'txn', [['read', other, null], write], [read, write]] : [i % 3, 'txn', [write]];
  });
}

describe('the evidence at the end of a long history with repeated values', () => {
  test.each([null, 4])('is the last write and the read of %s', (seen) => {
    const evidence = evidenceOf(inTurn(...chain, [0, 'write', 3], [4, 'read', null, seen]), casRegister);
    expect(texts(evidence)).toEqual(['write=3', `read → ${seen}`]);
    expect([evidence.minimal, evidence.why]).toEqual([true, expect.stringContaining('after write=3 was acknowledged')]);
  });
  test('keeps the compare-and-set operations since the last write', () => {
    const evidence = evidenceOf(inTurn(...chain, [4, 'read', null, 4]), casRegister);
    expect(texts(evidence)).toEqual(['write=4', 'read → 1', 'read → 4', 'cas 4→0', 'cas 0→1']);
  });
  test('is small with rejected compare-and-set operations', () => {
    const events = inTurn(...chain, [0, 'write', 3], [1, 'cas', [3, 0], false]);
    expect(texts(evidenceOf(events, casRegister))).toEqual(['write=3', 'cas 3→0 refused']);
  });
  test.each([false, true])('is small for transactions (writers read: %s)', (withReads) => {
    const end: Done[] = [
      [0, 'txn', [['write', 'x', 1]]],
      [1, 'txn', [['read', 'x', null]], [['read', 'x', 2]]],
    ];
    expect(texts(evidenceOf(inTurn(...transactions(200, 1, withReads), ...end), multiRegister))).toHaveLength(2);
  });
  test('starts where a lock was last free or a queue last empty', () => {
    const locked = inTurn(
      ...repeated(150, [0, 'acquire', null], [0, 'release', null]),
      [0, 'acquire', null],
      [1, 'acquire', null],
    );
    expect(texts(evidenceOf(locked, mutex))).toEqual(['acquire', 'acquire']);
    const empty: Done = [1, 'dequeue', null];
    const queued = inTurn(
      ...repeated(150, [0, 'enqueue', 1], [1, 'dequeue', null, 1], empty),
      [0, 'enqueue', 1],
      empty,
    );
    expect(texts(evidenceOf(queued, queue))).toEqual(['enqueue 1', 'dequeue → null']);
  });
  test('is small when operations overlap and time out', () => {
    const sizes: number[] = [];
    for (let seed = 0; seed < 4 * SOAK; seed++) {
      const shape = { operations: 500, processes: 4, names: ['read', 'write', 'cas'], values: 5, lost: 0.004 } as const;
      const correct = randomHistory(shape, seed);
      const at = correct.findLastIndex(({ type, f }) => type === 'ok' && f === 'read');
      const events = correct.with(at, { ...correct[at]!, value: ((correct[at]!.value as number) + 1) % 5 });
      if (linearizable(events, casRegister).verdict === 'violation')
        sizes.push(texts(evidenceOf(events, casRegister)).length);
    }
    expect(sizes.length).toBeGreaterThan(SOAK);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(16);
  });
});

/** Linearizable histories of about 12 operations. */
const CORRECT: readonly (readonly [AnyModel, (seed: number) => HistoryEvent[]])[] = [
  [casRegister, (seed) => randomHistory({ ...SHORT, names: ['read', 'write', 'cas'] }, seed)],
  [kv, (seed) => randomHistory({ ...SHORT, names: ['read', 'write', 'append'] }, seed)],
  [multiRegister, (seed) => overlapping(transactions(10, seed, seed % 2 === 0), seed)],
  [
    mutex,
    (seed) => overlapping(repeated(4, [0, 'acquire', null], [1, 'acquire', null, false], [2, 'release', null]), seed),
  ],
  [
    stack,
    (seed) => overlapping(repeated(3, [0, 'push', 1], [0, 'push', 2], [0, 'pop', null, 2], [0, 'pop', null, 1]), seed),
  ],
  [queue, (seed) => overlapping(repeated(4, [0, 'enqueue', 1], [1, 'dequeue', null, 1], [2, 'dequeue', null]), seed)],
];
const SHORT = { operations: 12, processes: 3, values: 2, lost: 0.1 };

/**
 * Builds a history in which the operations take effect in the given order, but are invoked early by a random amount so
 * that they overlap.
 */
function overlapping(operations: readonly Done[], seed: number): HistoryEvent[] {
  const next = chance(seed);
  const timed = operations.flatMap(([, f, input, output = input], i): [number, Line][] => [
    [i - 3 * next() * next(), ['invoke', i, f, input]],
    [i, ['ok', i, f, output]],
  ]);
  return history(...timed.sort(([a], [b]) => a - b).map(([, line]) => line));
}

test.each(CORRECT.map(([model, make]) => [model.name, model, make] as const))(
  'no part of a linearizable history of %s is accepted as a counterexample',
  (_, model, make) => {
    let allowed = 0;
    for (let seed = 0; seed < 15 * SOAK; seed++) {
      const events = make(seed);
      const own = operationsOf(events).filter((one) => counts(model, one));
      const next = chance(seed);
      for (let attempt = 0; attempt < 30; attempt++) {
        const start = next() * own.length;
        const roles = own.map((_, i) => next() * (i < start ? 8 : 1.4));
        const part = own.filter((_, i) => roles[i]! < 1);
        const free = own.filter((_, i) => roles[i]! >= 1 && roles[i]! < 1.3);
        const fault = partFault(model, own, { evidence: { part, free, cut: events.length } });
        expect(fault, `seed ${seed}`).toBeDefined();
        if (fault === 'the evidence is linearizable') allowed++;
      }
    }
    // Only subsets that the certificate checker accepts test the rules for leaving operations out of the evidence.
    expect(allowed).toBeGreaterThan(20 * SOAK);
  },
);

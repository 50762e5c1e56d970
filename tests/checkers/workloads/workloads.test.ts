import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../engine/index.js';
import {
  bank,
  counterBounds,
  HistoryError,
  kafka,
  longFork,
  pnCounter,
  setFull,
  totalQueue,
  workloadNamed,
  workloadOf,
  WorkloadParameterError,
  workloads,
  type WorkloadResult,
} from '../../../checkers/index.js';
import { SOAK } from '../soak.js';
import {
  expectAllPlanted,
  expectFound,
  found,
  history,
  inTurn,
  says,
  type Done,
  type Line,
} from '../workload-histories.js';

describe('bank', () => {
  const read = (balances: Value): Done => [0, 'read', null, balances];
  const transfer = [1, 'transfer', { from: 0, to: 1, amount: 5 }] as const;

  test('transfers that preserve the total pass', () => {
    const result = bank.judge(inTurn(read({ 0: 10, 1: 90 }), transfer, read({ 0: 5, 1: 95 })));
    expect([...found(result), result.notes]).toEqual(['ok', ['assuming a total of 100, which most reads show']]);
  });
  test('detects a partial transfer, a missing, null or unknown account, and a negative balance', () => {
    const judge = (balances: Value): WorkloadResult =>
      bank.judge(inTurn(read({ 0: 10, 1: 90 }), transfer, read(balances)), { total: 100 });
    expectFound(judge({ 0: 5, 1: 90 }), 'wrong-total', 'read 4 by process 0 shows a total of 95, expected 100');
    expectFound(
      judge({ 1: 90 }),
      'wrong-total',
      'read 4 by process 0 shows a total of 90 (without account 0), expected 100',
    );
    expectFound(judge({ 0: null, 1: 90 }), 'nil-balance', 'read 4 by process 0 shows no balance for account 0');
    expectFound(judge({ 0: 5, 1: 90, 2: 5 }), 'unexpected-key', 'read 4 by process 0 shows the unknown account 2');
    expectFound(judge({ 0: -5, 1: 105 }), 'negative-value', 'read 4 by process 0 shows a balance of -5 in account 0');
  });
  test('parameters follow the name and can allow overdrafts', () => {
    const debt = inTurn(read({ 0: -5, 1: 105 }));
    expect(found(workloadNamed('bank:100')!.judge(debt))).toEqual(['violation', 'negative-value']);
    expect(found(workloadNamed('bank:100,overdraft')!.judge(debt))).toEqual(['ok']);
    expect(() => workloadNamed('bank:much')).toThrow(WorkloadParameterError);
    expect(workloadNamed('banque')).toBeUndefined();
  });
  test('balances may be an EDN map or a list', () => {
    expect(
      found(
        bank.judge(
          inTurn(
            read({
              '#map': [
                [0, 10],
                [1, 90],
              ],
            }),
            read([10, 80]),
          ),
        ),
      ),
    ).toEqual(['violation', 'wrong-total']);
  });
  test('is undecided with fewer than two reads', () => {
    expect(bank.judge(inTurn(read({ 0: 10 }))).open).toBe(
      'the accounts were read only once, and no expected total was given',
    );
    expect(bank.judge(inTurn(transfer)).open).toBe('the accounts were never read');
  });
});

describe('long-fork', () => {
  const writes = [
    [0, 'txn', [['w', 0, 1]]],
    [1, 'txn', [['w', 1, 1]]],
  ] as const;
  const read = (x: Value, y: Value): Done => [
    2,
    'txn',
    [
      ['r', 0, null],
      ['r', 1, null],
    ],
    [
      ['r', 0, x],
      ['r', 1, y],
    ],
  ];

  test('two reads that saw the writes in opposite orders', () => {
    expect(found(longFork.judge(inTurn(...writes, read(1, null), read(null, null), read(1, 1))))).toEqual(['ok']);
    expectFound(
      longFork.judge(inTurn(...writes, read(1, null), read(1, 1), read(null, 1))),
      'long-fork',
      'T4 saw the write of key 0 but not of key 1, and T8 saw the opposite',
    );
  });
  test('rejects a history that writes a key twice', () => {
    expect(() => longFork.judge(inTurn(...writes, writes[0]))).toThrow(
      'writes 0 a second time; expected one write for each key',
    );
    expect(() => longFork.judge(inTurn(...writes, read(1, 2)))).toThrow('reads 1 = 2');
  });
});

describe('set-full', () => {
  const add = (value: Value): Done => [0, 'add', value];
  const read = (...values: Value[]): Done => [1, 'read', null, values];

  test('detects lost, duplicated and unexpected elements', () => {
    expect(found(setFull.judge(inTurn(add(1), add(2), read(2, 1))))).toEqual(['ok']);
    expectFound(
      setFull.judge(inTurn(add(1), add(2), read(2))),
      'lost',
      'element 1, added by operation 0, was acknowledged but never read; it is missing from read 4',
    );
    expectFound(setFull.judge(inTurn(add(1), read(1, 1))), 'duplicated', 'read 2 contains 1 twice');
    expectFound(setFull.judge(inTurn(add(1), read(1, 7))), 'unexpected', 'read 2 contains 7, which was never added');
  });
  test('an element that disappears is lost, whether it was acknowledged or only read', () => {
    expect(says(setFull.judge(inTurn(add(1), read(1), read())))).toEqual([
      'lost: element 1, added by operation 0, was acknowledged and last seen by read 2; it is missing from read 4',
    ]);
    const unanswered: Line[] = [
      ['invoke', 0, 'add', 1],
      ['invoke', 1, 'read'],
      ['ok', 1, 'read', [1]],
      ['invoke', 1, 'read'],
      ['ok', 1, 'read', []],
    ];
    expect(says(setFull.judge(history(...unanswered)))).toEqual([
      'lost: element 1, added by operation 0, was seen by read 1; it is missing from read 3',
    ]);
  });
  test('an element that appears late only violates a linearizable set', () => {
    const late = inTurn(add(1), add(2), read(2), read(1, 2));
    const result = setFull.judge(late);
    expect(found(result)).toEqual(['ok']);
    expect(result.notes).toEqual([
      '1 stale: missed by some reads; time until stable: median 0.000 ms, maximum 3.000 ms',
    ]);
    expectFound(
      workloadNamed('g-set:linearizable')!.judge(late),
      'stale',
      'element 1, added by operation 0, already existed, but read 4 missed it',
    );
  });
  test('an indeterminate add may or may not appear, and an add after the last read is not checked', () => {
    const open: Line[] = [
      ['invoke', 0, 'broadcast', 1],
      ['info', 0, 'broadcast', 1],
    ];
    const reads = (value: Value): Line[] => [
      ['invoke', 1, 'read'],
      ['ok', 1, 'read', value],
    ];
    const later: Line[] = [
      ['invoke', 2, 'broadcast', 2],
      ['ok', 2, 'broadcast', 2],
    ];
    expect(setFull.judge(history(...open, ...reads([1]), ...later)).notes).toEqual([
      '1 never read: no read began after they were known to exist',
      '1 recovered: never acknowledged, but read',
    ]);
    expect(setFull.judge(history(...open, ...reads({ '#set': [] }))).open).toBe('no element became stable');
  });
});

describe('counters', () => {
  test('a read below the acknowledged total or above the attempted total', () => {
    const under: Line[] = [
      ['invoke', 0, 'add', 2],
      ['ok', 0, 'add', 2],
      ['invoke', 0, 'add', 3],
      ['invoke', 1, 'read'],
    ];
    const judge = (value: number): WorkloadResult => counterBounds.judge(history(...under, ['ok', 1, 'read', value]));
    expect([2, 3, 5].map((value) => judge(value).verdict)).toEqual(['ok', 'ok', 'ok']);
    expectFound(judge(1), 'out-of-bounds', 'read 3 by process 1 returned 1, expected a value from 2 to 5');
    expect(judge(6).verdict).toBe('violation');
  });
  test('a negative add lowers the minimum when invoked, and the maximum when acknowledged', () => {
    const history1 = (value: number): HistoryEvent[] =>
      history(['invoke', 0, 'add', -2], ['invoke', 1, 'read'], ['ok', 0, 'add', -2], ['ok', 1, 'read', value]);
    expect([-3, -2, 0, 1].map((value) => counterBounds.judge(history1(value)).verdict)).toEqual([
      'violation',
      'ok',
      'ok',
      'violation',
    ]);
  });
  test('final reads return the sum, with or without the indeterminate adds', () => {
    const judge = (value: number): WorkloadResult =>
      pnCounter.judge(
        history(
          ['invoke', 0, 'add', 5],
          ['info', 0, 'add', 5],
          ...inTurn([1, 'add', -2], [1, 'read', null, value]).map((one): Line => [
            one.type,
            Number(one.process),
            one.f,
            one.value,
          ]),
        ),
      );
    expect([-2, 3].map((value) => judge(value).verdict)).toEqual(['ok', 'ok']);
    expectFound(
      judge(5),
      'wrong-sum',
      'read 4, the last by process 1, returned 5, expected -2 plus any of the indeterminate adds',
    );
    expect(pnCounter.judge(inTurn([0, 'read', null, 0], [0, 'add', 1])).verdict).toBe('undecided');
  });
});

describe('total-queue', () => {
  const put = (value: Value): Done => [0, 'enqueue', value];
  const take = (value: Value): Done => [1, 'dequeue', null, value];
  const drain = (...values: Value[]): Done => [1, 'drain', null, values];

  test('every enqueued element must be dequeued, in any order', () => {
    expect(found(totalQueue.judge(inTurn(put(1), put(2), take(2), drain(1))))).toEqual(['ok']);
    const lost = 'element 1, enqueued by operation 0, was never dequeued, and operation 6 found the queue empty';
    expectFound(totalQueue.judge(inTurn(put(1), put(2), take(2), drain())), 'lost', lost);
    expectFound(totalQueue.judge(inTurn(put(1), put(2), take(2), take(null))), 'lost', lost);
    expectFound(
      totalQueue.judge(inTurn(put(1), take(7))),
      'unexpected',
      'operation 2 dequeued 7, which was never enqueued',
    );
  });
  test('an element is not lost if it may still be queued or was taken by an indeterminate dequeue', () => {
    expect(totalQueue.judge(inTurn(put(1), put(2), take(2))).open).toContain('the queue was never found empty');
    const open: Line[] = [
      ['invoke', 0, 'enqueue', 1],
      ['ok', 0, 'enqueue', 1],
      ['invoke', 2, 'dequeue'],
      ['info', 2, 'dequeue'],
      ['invoke', 1, 'drain'],
      ['ok', 1, 'drain', []],
    ];
    expect(totalQueue.judge(history(...open)).open).toContain(
      'operations with an unknown outcome may have removed them',
    );
  });
  test('a duplicate is noted but is not a violation', () => {
    const again = totalQueue.judge(inTurn(put(1), take(1), drain(1)));
    expect([again.verdict, again.notes]).toEqual(['ok', ['1 duplicated: dequeued more often than enqueued']]);
  });
});

test('each key of a multi-key history is checked separately', () => {
  const keyed = (key: Value, ...all: readonly Done[]): HistoryEvent[] => inTurn(...all).map((one) => ({ ...one, key }));
  const after = (before: HistoryEvent[], more: HistoryEvent[]): HistoryEvent[] =>
    [...before, ...more].map((one, index) => ({ ...one, index }));
  const a = keyed('a', [0, 'add', 1], [1, 'read', null, [1]]);
  expect(found(setFull.judge(after(a, keyed('b', [0, 'add', 1], [1, 'read', null, [1]]))))).toEqual(['ok']);
  const lost = setFull.judge(after(a, keyed('b', [0, 'add', 1], [1, 'read', null, []])));
  expect([lost.operations, ...says(lost)]).toEqual([
    4,
    'lost: key b: element 1, added by operation 4, was acknowledged but never read; it is missing from read 6',
  ]);
  const open = setFull.judge(after(a, keyed('b', [0, 'add', 1])));
  expect(open.verdict).toBe('ok');
  expect(open.notChecked).toContainEqual({ check: 'some keys', reason: 'key b: the set was never read' });
  const unread = setFull.judge(after(keyed('a', [0, 'add', 1]), keyed('b', [0, 'add', 1])));
  expect([unread.verdict, unread.open]).toEqual(['undecided', 'key a: the set was never read']);
  const refused = (): unknown => setFull.judge(after(a, keyed('b', [0, 'add', 1], [0, 'add', 1])));
  expect(refused).toThrow(expect.objectContaining({ problems: [expect.objectContaining({ at: 6, index: 6 })] }));
});

test('a workload is detected from operations that are unique to it', () => {
  const known = (...all: Done[]): string | undefined => workloadOf(inTurn(...all))?.name;
  expect(known([0, 'read', null], [0, 'transfer', { from: 0, to: 1, amount: 5 }])).toBe('bank');
  expect(known([0, 'broadcast', 1])).toBe('set-full');
  expect(known([0, 'txn', [['send', 'x', 1]]], [0, 'poll', [['poll']]])).toBe('kafka');
  expect([known([0, 'add', 1]), known([0, 'send', 1]), known([0, 'txn', [['w', 'x', 1]]])]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

test('operations of another workload are rejected, and the error gives their position', () => {
  const other = inTurn([0, 'write', 1]);
  for (const { name, judge } of workloads) expect(() => judge(other), name).toThrow(HistoryError);
});

test('arbitrary values give a verdict or a HistoryError', async () => {
  const names = ['read', 'add', 'transfer', 'txn', 'send', 'poll', 'assign', 'enqueue', 'dequeue', 'drain'];
  const atom = fc.constantFrom<Value>(null, 0, 1, -1, 0.5, 'send', 'poll', 'x', 'w', 'r', true, 2n ** 70n);
  const value = fc.letrec<{ value: Value }>((tie) => ({
    value: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      atom,
      fc.array(tie('value'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom('0', 'x', 'from', '#map', '#set'), tie('value'), { maxKeys: 2 }),
    ),
  })).value;
  const operations = fc.array(fc.tuple(fc.nat(2), fc.constantFrom(...names), value, value), {
    minLength: 1,
    maxLength: 5,
  });
  await fc.assert(
    fc.property(operations, fc.constantFrom(...workloads), (all, workload) => {
      try {
        expect(['ok', 'violation', 'undecided']).toContain(workload.judge(inTurn(...all)).verdict);
      } catch (error) {
        if (!(error instanceof HistoryError)) throw error;
      }
    }),
    { numRuns: 5_000 * SOAK, seed: 1 },
  );
});

test('an exhausted budget gives undecided and is reported', () => {
  const sets = inTurn([0, 'add', 1], [1, 'read', null, [1]]);
  const budget = { steps: 1 };
  const broken = inTurn([0, 'add', 1], [1, 'read', null, []]);
  expect([setFull.judge(broken).verdict, setFull.judge(broken, { budget }).verdict]).toEqual([
    'violation',
    'undecided',
  ]);
  expect(setFull.judge(sets, { budget })).toMatchObject({ verdict: 'undecided', exhausted: 'steps' });
  const sums = inTurn([1, 'read', null, { 0: 1 }], [1, 'read', null, { 0: 1 }]);
  expect(bank.judge(sums, { budget })).toMatchObject({ verdict: 'undecided', exhausted: 'steps' });
  expect(kafka.judge(inTurn([0, 'poll', [['poll']]]), { budget: { steps: 0 } })).toMatchObject({
    verdict: 'undecided',
    exhausted: 'steps',
  });
});

test('with settledAtUs, every later read is final, and earlier reads may be stale', () => {
  const sets = inTurn([0, 'add', 1], [1, 'read', null, []], [2, 'read', null, [1]]);
  const sums = inTurn([0, 'add', 1], [1, 'read', null, 0], [1, 'read', null, 1]);
  for (const [workload, events] of [
    [setFull, sets],
    [pnCounter, sums],
  ] as const) {
    const timed = events.map((event) => ({ ...event, time: event.index }));
    const verdicts = [2, 3, 5].map((settledAtUs) => workload.judge(timed, { settledAtUs }).verdict);
    expect(verdicts).toEqual(['violation', 'ok', 'undecided']);
  }
});

test('echo requires every payload to come back', () => {
  const { judge } = workloadNamed('echo')!;
  expect(found(judge(inTurn([0, 'echo', 'a', 'a'], [0, 'echo', 'b', { type: 'echo_ok', echo: 'b' }])))).toEqual(['ok']);
  expectFound(judge(inTurn([0, 'echo', 'a', { echo: 'b' }])), 'wrong-echo', 'operation 0 sent a, but got b back');
  const timedOut = inTurn([0, 'echo', 'a', 'a']).map((event) =>
    event.type === 'ok' ? { ...event, type: 'info' as const, error: 'timed out' } : event,
  );
  expectFound(judge(timedOut), 'no-echo', 'operation 0 sent a: timed out');
});

test('every anomaly is covered by a planted fault', () => {
  const haveOwnTestFiles = ['kafka', 'pipeline', 'watch'];
  expectAllPlanted(workloads.filter(({ name }) => !haveOwnTestFiles.includes(name)));
});

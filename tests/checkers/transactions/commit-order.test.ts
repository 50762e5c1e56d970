import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../engine/index.js';
import { commitOrderFault, type IsolationLevel } from '../../../checkers/index.js';
import { a, historyOf, inTurn, r, together, w } from './transactions-history.js';

/** Transactions are named T0, T2, T4, … in sequential histories, and T0, T1, T2, … in concurrent histories. */
const read = inTurn([0, [w('x', 1)]], [1, [r('x', 1)]]);
const aborted = together(['fail', [w('x', 1)]], [r('x', 1)]);
const twice = together([w('x', 1), w('x', 2)], [r('x', 1)]);
const changing = together([w('x', 1)], [r('x', null), r('x', 1)]);
const fractured = together([w('x', 1), w('y', 1)], [r('x', 1), r('y', null)]);
const skew = together([r('x', null), w('y', 1)], [r('y', null), w('x', 1)]);
const lost = together([r('x', null), w('x', 1)], [r('x', null), w('x', 2)]);
const fork = together([w('x', 1)], [w('y', 1)], [r('x', 1), r('y', null)], [r('x', null), r('y', 1)]);
const forgets = inTurn([0, [w('x', 1)]], [0, [r('x', null)]]);
const stale = inTurn([0, [w('x', 1)]], [1, [r('x', null)]]);
const lists = together([a('x', 1), a('x', 2)], [a('x', 3)], [r('x', [1, 2, 3])]);
const unanswered = together(['info', [w('x', 1)]], [r('x', 1)]);

const refused: readonly [string, HistoryEvent[], IsolationLevel, number[], string, number[]?][] = [
  ['a transaction is missing', read, 'read-uncommitted', [0], 'T2 committed, but is not in the order'],
  [
    'a transaction appears twice',
    read,
    'read-uncommitted',
    [0, 2, 0],
    'T0 did not commit, or appears twice in the order',
  ],
  [
    'a transaction is not in the history',
    read,
    'read-uncommitted',
    [0, 2, 7],
    'T7 did not commit, or appears twice in the order',
  ],
  ['a transaction failed', aborted, 'read-uncommitted', [0, 1], 'T0 did not commit, or appears twice in the order'],
  [
    'a value was never written',
    inTurn([0, [r('x', 1)]]),
    'read-uncommitted',
    [0],
    'T0 performed r x = 1, which no transaction in the order wrote',
  ],
  [
    'the writer is omitted',
    unanswered,
    'read-committed',
    [1],
    'T1 performed r x = 1, which was written by an aborted transaction',
  ],
  [
    'the writer aborted',
    aborted,
    'read-committed',
    [1],
    'T1 performed r x = 1, which was written by an aborted transaction',
  ],
  ['an intermediate value is read', twice, 'read-committed', [0, 1], 'T1 performed r x = 1, which T0 itself overwrote'],
  [
    'the writer commits later',
    read,
    'read-committed',
    [2, 0],
    'T2 performed r x = 1, written by T0, which committed later',
  ],
  [
    'a transaction reads its own later write',
    inTurn([0, [r('x', 1), w('x', 1)]]),
    'read-committed',
    [0],
    'T0 performed r x = 1, before writing that value itself',
  ],
  [
    'a transaction misses its own write',
    inTurn([0, [w('x', 1), r('x', null)]]),
    'read-atomic',
    [0],
    'T0 performed r x = null, after it had written 1',
  ],
  [
    'a transaction misses a writer that it has read from',
    fractured,
    'monotonic-atomic-view',
    [0, 1],
    'T1 performed r y = null, but must see T0, which overwrote that value',
  ],
  [
    'a transaction misses a writer that it later reads from',
    changing,
    'read-atomic',
    [0, 1],
    'T1 performed r x = null, but must see T0, which overwrote that value',
  ],
  [
    'a session misses its own write',
    forgets,
    'causal',
    [0, 2],
    'T2 performed r x = null, but must see T0, which overwrote that value',
  ],
  [
    'an update is lost',
    lost,
    'parallel-snapshot-isolation',
    [0, 1],
    'T1 performed r x = null, but must see T0, which overwrote that value',
  ],
  [
    'there is no snapshot',
    skew,
    'snapshot-isolation',
    [0, 1],
    'T0 has no snapshot at or before its position in the order',
  ],
  [
    'a snapshot is too late',
    skew,
    'snapshot-isolation',
    [0, 1],
    'T0 has no snapshot at or before its position in the order',
    [1, 1],
  ],
  [
    'a snapshot lacks a value that is read',
    read,
    'snapshot-isolation',
    [0, 2],
    'T2 performed r x = 1, written by T0, which committed after the snapshot',
    [0, 0],
  ],
  [
    'a snapshot includes a write that is missed',
    skew,
    'snapshot-isolation',
    [0, 1],
    'T1 performed r y = null, but must see T0, which overwrote that value',
    [0, 1],
  ],
  [
    'two writers of a key share a snapshot',
    lost,
    'snapshot-isolation',
    [0, 1],
    'T1 took its snapshot before T0 committed, but must see that transaction',
    [0, 0],
  ],
  [
    "a snapshot misses its session's earlier commit",
    forgets,
    'strong-session-snapshot-isolation',
    [0, 2],
    'T2 took its snapshot before T0 committed, but must see that transaction',
    [0, 0],
  ],
  [
    'a snapshot is stale in real time',
    stale,
    'strong-snapshot-isolation',
    [0, 2],
    'T2 took its snapshot before T0 committed, but must see that transaction',
    [0, 0],
  ],
  [
    'there is write skew',
    skew,
    'serializable',
    [0, 1],
    'T1 performed r y = null, but must see T0, which overwrote that value',
  ],
  [
    'the order contradicts session order',
    forgets,
    'strong-session-serializable',
    [2, 0],
    'T0 returned before T2 was invoked, but is ordered after it',
  ],
  [
    'the order contradicts real time',
    stale,
    'strict-serializable',
    [2, 0],
    'T0 returned before T2 was invoked, but is ordered after it',
  ],
  [
    'list elements are in another order',
    lists,
    'read-uncommitted',
    [1, 0, 2],
    'T2 performed r x = [1 2 3], but this order does not put 1 at that position',
  ],
  [
    "a read has only some of a transaction's appends",
    together([a('x', 1), a('x', 2)], [r('x', [1])]),
    'read-committed',
    [0, 1],
    'T1 performed r x = [1], which has only some of T0’s appends',
  ],
  [
    'a value is written twice',
    together([w('x', 1)], [w('x', 1)]),
    'read-uncommitted',
    [0, 1],
    'T1 performed w x 1, but that value was already written',
  ],
];

test.each(refused)('rejects an order in which %s', (_, history, level, order, says, snapshots) => {
  expect(commitOrderFault(history, level, { order, ...(snapshots && { snapshots }) })).toBe(says);
});

const confirmed: readonly [string, HistoryEvent[], IsolationLevel, number[], number[]?][] = [
  ['a dirty read', aborted, 'read-uncommitted', [1]],
  ['a fractured read', fractured, 'read-committed', [0, 1]],
  ['write skew', skew, 'snapshot-isolation', [0, 1], [0, 0]],
  ['a long fork', fork, 'parallel-snapshot-isolation', [0, 1, 2, 3]],
  ['a lost update', lost, 'causal', [0, 1]],
  ['a stale read', stale, 'serializable', [2, 0]],
  ['lists in append order', lists, 'strict-serializable', [0, 1, 2]],
  ['an indeterminate transaction that was observed', unanswered, 'strict-serializable', [0, 1]],
];

test.each(confirmed)('accepts %s', (_, history, level, order, snapshots) => {
  expect(commitOrderFault(history, level, { order, ...(snapshots && { snapshots }) })).toBeUndefined();
});

test('accepts an initial value for the registers', () => {
  const history = inTurn([0, [r('x', 0)]], [1, [w('x', 1)]]);
  expect(commitOrderFault(history, 'serializable', { order: [0, 2] })).toContain('no transaction in the order wrote');
  expect(commitOrderFault(history, 'serializable', { order: [0, 2] }, { initial: 0 })).toBeUndefined();
});

test('verifies ten thousand transactions at every level', () => {
  const written = (t: number): Value => (t < 0 ? null : t + 1);
  const lines = Array.from({ length: 10_000 }, (_, t) => [
    ['invoke', t % 10, [r(`${t % 7}`, written(t - 7)), w(`${t % 7}`, written(t))]] as const,
    ['ok', t % 10, [r(`${t % 7}`, written(t - 7)), w(`${t % 7}`, written(t))]] as const,
  ]);
  const history = historyOf(lines.flat());
  const order = lines.map((_, t) => 2 * t);
  const snapshots = [...order.keys()];
  for (const level of [
    'causal',
    'parallel-snapshot-isolation',
    'strong-snapshot-isolation',
    'strict-serializable',
  ] as const)
    expect(commitOrderFault(history, level, { order, snapshots })).toBeUndefined();
});

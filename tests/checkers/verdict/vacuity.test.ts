import { describe, expect, test } from 'vitest';
import {
  CONSISTENCY_LEVELS,
  modelNamed,
  builtInModels,
  modelWith,
  workloadNamed,
  workloads,
} from '../../../checkers/index.js';
import { checkSingleOperations, checkTransactions, checkWorkload } from '../../../checkers/verdict/check.js';
import type { Judgement } from '../../../checkers/verdict/judgement.js';
import { LEVELS } from '../../../checkers/transactions/levels.js';
import type { HistoryEvent, Value } from '../../../engine/index.js';
import { history, inTurn, linesOf, type Done, type Line } from '../workload-histories.js';

/** Returns the reason if the check was vacuous, and otherwise the verdict. */
function outcome(judgement: Judgement): string {
  if (judgement.isUnanswered !== true) return judgement.verdict;
  expect([judgement.verdict, judgement.report().verdict, judgement.picture().verdict]).toEqual(
    Array(3).fill('undecided'),
  );
  const reason = judgement.open!.replace(/^\S+ is undecided: /, '');
  expect(judgement.text()).toContain(reason);
  expect(judgement.text()).not.toContain('✓');
  return reason;
}

const ofModel = (model: string, events: HistoryEvent[], level = 'linearizable'): string =>
  outcome(checkSingleOperations(events, modelNamed(model), level));
const ofWorkload = (name: string, events: HistoryEvent[]): string =>
  outcome(checkWorkload(events, workloadNamed(name)!));
const ended = (type: 'fail' | 'info', process: number, f: string, value: Value): Line[] => [
  ['invoke', process, f, value],
  [type, process, f, value],
];

const NO_READ = 'no read succeeded, so no result was compared with the writes';
const FAILED = 'the only write failed, so the history shows nothing about the store';

test('an empty history is not checked, by any model, level or workload', () => {
  const reason = 'the history has no operations';
  for (const { name } of builtInModels) expect(ofModel(name, []), name).toBe(reason);
  for (const level of [...CONSISTENCY_LEVELS, 'all'])
    expect(checkSingleOperations([], modelNamed('kv'), level).verdict, level).toBe('undecided');
  for (const consistency of [...LEVELS, 'all' as const])
    expect(outcome(checkTransactions([], { consistency })), consistency).toBe(reason);
  for (const workload of workloads) expect(checkWorkload([], workload).isUnanswered, workload.name).toBe(true);
});

describe.each<[model: string, write: Done, emptyRead: Done, read: Done]>([
  ['register', [0, 'write', 1], [1, 'read', null, null], [1, 'read', null, 1]],
  ['cas-register', [0, 'write', 1], [1, 'read', null, null], [1, 'cas', [1, 2]]],
  ['kv', [0, 'append', 1], [1, 'read', null, null], [1, 'read', null, [1]]],
  ['kv-text', [0, 'put', 'a'], [1, 'get', null, ''], [1, 'get', null, 'a']],
  ['multi-register', [0, 'write', { x: 1 }], [1, 'read', ['x'], {}], [1, 'read', ['x'], { x: 1 }]],
  ['transactional-register', [0, 'txn', [['w', 'x', 1]]], [1, 'txn', [['r', 'x', null]]], [1, 'txn', [['r', 'x', 1]]]],
  ['append-list', [0, 'append', 1], [1, 'read', null, []], [1, 'read', null, [1]]],
  ['counter', [0, 'add', 2], [1, 'read', null, 0], [1, 'read', null, 2]],
  ['set', [0, 'add', 1], [1, 'contains', 1, false], [1, 'read', null, [1]]],
  ['queue', [0, 'enqueue', 1], [1, 'dequeue', null, null], [1, 'dequeue', null, 1]],
  ['stack', [0, 'push', 1], [1, 'pop', null, null], [1, 'pop', null, 1]],
  ['priority-queue', [0, 'insert', 1], [1, 'extract-min', null, null], [1, 'extract-min', null, 1]],
])('model %s', (model, write, emptyRead, read) => {
  const [process, f, value] = write;
  test('needs a read that succeeded', () => {
    expect(ofModel(model, history(...linesOf(write), ...ended('info', 1, emptyRead[1], emptyRead[2])))).toBe(NO_READ);
    expect(ofModel(model, inTurn(write, read))).toBe('ok');
  });
  test('needs a write that was acknowledged or observed', () => {
    expect(ofModel(model, history(...ended('fail', process, f, value), ...linesOf(emptyRead)))).toBe(FAILED);
    expect(ofModel(model, history(...ended('info', process, f, value), ...linesOf(emptyRead)))).toMatch(/no result/);
    expect(ofModel(model, history(...ended('info', process, f, value), ...linesOf(read)))).toBe('ok');
    expect(ofModel(model, history(...ended('fail', process, f, value), ...linesOf(read)))).toBe('violation');
  });
});

test('a read of the initial value and a rejected compare-and-set count as comparisons', () => {
  expect(ofModel('register', inTurn([0, 'read', null, null]))).toBe('ok');
  expect(ofModel('cas-register', inTurn([0, 'cas', [1, 2], false]))).toBe('ok');
});

test('a history with only writes, or without any result, is not checked', () => {
  const check = (events: HistoryEvent[]): string =>
    outcome(checkSingleOperations(events, modelNamed('kv'), 'linearizable'));
  expect(check(inTurn([0, 'write', 1]))).toBe(NO_READ);
  expect(check(history(...ended('info', 0, 'write', 1)))).toBe('no operation is known to have taken effect');
});

test('reads of null compare nothing with nil: unknown', () => {
  const model = modelWith(modelNamed('multi-register'), { nil: 'unknown' });
  const events = inTurn([0, 'write', { x: 1 }], [1, 'read', ['x'], { x: null }], [1, 'txn', [['r', 'x', null]]]);
  expect(outcome(checkSingleOperations(events, model, 'linearizable'))).toBe(NO_READ);
});

test('a single id, and a lease that was only released, are not checked', () => {
  expect(ofModel('unique-ids', inTurn([0, 'generate', null, 1]))).toMatch(/at least 2 results/);
  expect(ofModel('unique-ids', inTurn([0, 'generate', null, 1], [0, 'generate', null, 2]))).toBe('ok');
  expect(ofModel('lease', inTurn([0, 'release', null]))).toBe(NO_READ);
});

describe('a consistency level', () => {
  const [write, read]: [Done, Done] = [
    [0, 'write', 1],
    [1, 'read', null, 1],
  ];
  test('is not checked if every write failed', () => {
    const failed = history(
      ...ended('fail', 0, 'write', 1),
      ...linesOf([1, 'read', null, null], [1, 'read', null, null]),
    );
    for (const level of CONSISTENCY_LEVELS)
      expect([FAILED, 'undecided'], level).toContain(ofModel('kv', failed, level));
    const all = checkSingleOperations(inTurn(write), modelNamed('kv'), 'all');
    expect([outcome(all), all.report()['strongest']]).toEqual([NO_READ, []]);
    expect(JSON.stringify(all.report())).not.toContain('"ok"');
  });
  test.each<[string, string, Done]>([
    ['read-your-writes', 'no client read a key after writing it', [0, 'read', null, 1]],
    ['monotonic-reads', 'no client had two successful reads', read],
    ['monotonic-writes', 'no client wrote twice', [0, 'write', 2]],
    ['writes-follow-reads', 'no client wrote after reading', [1, 'write', 2]],
  ])('%s is not checked if %s', (level, reason, missing) => {
    expect(ofModel('kv', inTurn(write, read), level)).toBe(reason);
    expect(ofModel('kv', inTurn(write, read, missing), level)).toBe('ok');
  });
  test('safe is not checked if every read overlaps a write', () => {
    const overlapping: Line[] = [['invoke', 1, 'read'], ...linesOf(write), ['ok', 1, 'read', 7]];
    expect(ofModel('kv', history(...overlapping), 'safe')).toMatch(/every read overlaps a write/);
    expect(ofModel('kv', history(...overlapping, ...linesOf(read, [0, 'write', 2])), 'safe')).toBe('ok');
  });
});

test.each<[string, Value, Value]>([
  ['w', null, 1],
  ['append', [], [1]],
])('transactions with %s need a committed read, and a write that took effect', (f, empty, full) => {
  const check = (...lines: Line[]): string => outcome(checkTransactions(history(...lines), {}));
  const write: Value = [[f, 'x', 1]];
  const read = (seen: Value): Line[] => linesOf([1, 'txn', [['r', 'x', null]], [['r', 'x', seen]]]);
  expect(check(...ended('fail', 0, 'txn', write))).toBe('no transaction is known to have committed');
  expect(check(...linesOf([0, 'txn', write]))).toMatch(/^no committed transaction read anything/);
  expect(check(...ended('fail', 0, 'txn', write), ...read(empty))).toBe(FAILED);
  expect(check(...ended('info', 0, 'txn', write), ...read(full))).toBe('ok');
});

describe('a workload', () => {
  test.each(['counter-bounds', 'pn-counter'])('%s needs an add that took effect', (name) => {
    expect(ofWorkload(name, history(...ended('fail', 0, 'add', 2), ...linesOf([1, 'read', null, 0])))).toBe(FAILED);
    expect(ofWorkload(name, history(...ended('info', 0, 'add', 2), ...linesOf([1, 'read', null, 2])))).toBe('ok');
  });
  test('bank needs a transfer that took effect', () => {
    const transfer = { from: 0, to: 1, amount: 1 };
    const reads = (last: Value): Line[] => linesOf([1, 'read', null, [5, 5]], [1, 'read', null, last]);
    expect(ofWorkload('bank', history(...ended('fail', 0, 'transfer', transfer), ...reads([5, 5])))).toBe(FAILED);
    expect(ofWorkload('bank', history(...ended('info', 0, 'transfer', transfer), ...reads([4, 6])))).toBe('ok');
  });
  test('long-fork needs two reads of two keys', () => {
    const write: Done = [0, 'txn', [['w', 1, 1]]];
    const read: Done = [
      1,
      'txn',
      [
        ['r', 1, 1],
        ['r', 2, null],
      ],
    ];
    expect(ofWorkload('long-fork', inTurn(write, read))).toBe('no group of two or more keys was read twice');
    expect(ofWorkload('long-fork', inTurn(write, read, read))).toBe('ok');
  });
  test('total-queue and kafka need a message that was received', () => {
    const drained = history(...ended('fail', 0, 'enqueue', 1), ...linesOf([1, 'drain', null, []]));
    expect(ofWorkload('total-queue', drained)).toBe('no element was dequeued');
    const polled = history(
      ...ended('info', 0, 'send', [['send', 'x', 1]]),
      ...linesOf([1, 'poll', [['poll']], [['poll', {}]]]),
    );
    expect(ofWorkload('kafka', polled)).toBe('no poll returned a message');
  });
});

import { expect, test } from 'vitest';
import type { Value } from '../../../engine/index.js';
import { kafka } from '../../../checkers/index.js';
import {
  expectAllPlanted,
  expectFound,
  found,
  history,
  inTurn,
  linesOf,
  type Done,
  type Line,
} from '../workload-histories.js';

const send = (value: Value, offset: Value, process = 0): Done => [
  process,
  'send',
  [['send', 'x', value]],
  [['send', 'x', [offset, value]]],
];
const poll = (...pairs: Value[]): Done => [9, 'poll', [['poll']], [['poll', { x: pairs }]]];
const sends = [send('a', 0), send('b', 1), send('c', 3)] as const;

test('passes if every message is polled, regardless of gaps between offsets', () => {
  expect(found(kafka.judge(inTurn(...sends, poll([0, 'a']), poll([1, 'b'], [3, 'c']))))).toEqual(['ok']);
});
test('a consumer that skips a message or moves backwards', () => {
  const skipped = kafka.judge(inTurn(...sends, poll([0, 'a']), poll([3, 'c'])));
  expectFound(
    skipped,
    'lost-write',
    'operation 2 sent b to log x, but it was never polled, although operation 8 polled the later message c',
  );
  expectFound(skipped, 'poll-skip', 'operation 8 polled c from log x after a (operation 6), skipping b');
  expectFound(
    kafka.judge(inTurn(...sends, poll([0, 'a'], [3, 'c']))),
    'int-poll-skip',
    'operation 6 polled c from log x after a, skipping b',
  );
  const back = kafka.judge(inTurn(...sends, poll([0, 'a'], [1, 'b']), poll([1, 'b'], [3, 'c'])));
  expectFound(
    back,
    'nonmonotonic-poll',
    'operation 8 polled b from log x after b (operation 6), although it is at the same offset',
  );
  const inside = kafka.judge(inTurn(...sends, poll([1, 'b'], [0, 'a'], [3, 'c'])));
  expectFound(
    inside,
    'int-nonmonotonic-poll',
    'operation 6 polled a from log x after b, although it is at an earlier offset',
  );
});
test('a reassigned consumer may start anywhere, and a subscribed one may be rebalanced', () => {
  const twice = [poll([0, 'a'], [1, 'b'], [3, 'c']), poll([0, 'a'])] as const;
  expect(found(kafka.judge(inTurn(...sends, ...twice)))).toEqual(['violation', 'nonmonotonic-poll']);
  expect(found(kafka.judge(inTurn(...sends, twice[0], [9, 'assign', ['x']], twice[1])))).toEqual(['ok']);
  expect(found(kafka.judge(inTurn(...sends, [9, 'subscribe', ['x']], ...twice)))).toEqual(['ok']);
});
test('offsets that conflict, decrease or duplicate a message', () => {
  const disagree = kafka.judge(inTurn(send('a', 0), send('b', 0, 1), poll([0, 'a']), poll([0, 'b'])));
  expectFound(disagree, 'inconsistent-offsets', 'offset 0 of log x holds both a and b');
  const again = kafka.judge(inTurn(send('a', 0), poll([0, 'a'], [1, 'a'])));
  expectFound(again, 'duplicate', 'a appears in log x at offsets 0 and 1');
  const back = kafka.judge(inTurn(send('a', 1), send('b', 0), poll([0, 'b'], [1, 'a'])));
  expectFound(
    back,
    'nonmonotonic-send',
    'operation 2 sent b to log x after a (operation 0), but it got an earlier offset',
  );
  const both: Value = [
    ['send', 'x', 'a'],
    ['send', 'x', 'b'],
  ];
  const inside = kafka.judge(
    inTurn(
      [
        0,
        'txn',
        both,
        [
          ['send', 'x', [1, 'a']],
          ['send', 'x', [0, 'b']],
        ],
      ],
      poll([0, 'b'], [1, 'a']),
    ),
  );
  expectFound(inside, 'int-nonmonotonic-send', 'operation 0 sent b to log x after a, but it got an earlier offset');
});
test('detects polls of aborted messages, of a transaction’s own messages and of messages never sent', () => {
  const failed = history(
    ['invoke', 0, 'send', [['send', 'x', 'a']]],
    ['fail', 0, 'send', [['send', 'x', 'a']]],
    ['invoke', 1, 'poll', [['poll']]],
    ['ok', 1, 'poll', [['poll', { x: [[0, 'a']] }]]],
  );
  expectFound(kafka.judge(failed), 'G1a', 'operation 2 polled a from log x, which was sent by the failed operation 0');
  const own: Value = [['send', 'x', 'a'], ['poll']];
  expectFound(
    kafka.judge(
      inTurn([
        0,
        'txn',
        own,
        [
          ['send', 'x', [0, 'a']],
          ['poll', { x: [[0, 'a']] }],
        ],
      ]),
    ),
    'precommitted-read',
    'operation 0 polled a from log x, which is its own message',
  );
  expectFound(
    kafka.judge(inTurn(poll([0, 'z']))),
    'garbage-read',
    'operation 0 polled z from log x, but that message was never sent',
  );
});
test('messages that were not polled yet leave the verdict undecided', () => {
  const result = kafka.judge(inTurn(...sends, poll([0, 'a'])));
  expect([result.verdict, result.open]).toEqual([
    'undecided',
    '2 unseen: acknowledged but not polled by the end of the history',
  ]);
});
test('an indeterminate send counts once its message is polled', () => {
  const open: Line[] = [
    ['invoke', 0, 'send', [['send', 'x', 'a']]],
    ['info', 0, 'send', [['send', 'x', 'a']]],
  ];
  const polls: Line[] = [
    ['invoke', 1, 'poll', [['poll']]],
    ['ok', 1, 'poll', [['poll', { x: [[0, 'a']] }]]],
  ];
  expect(found(kafka.judge(history(...open, ...polls)))).toEqual(['ok']);
  const both: Value = [
    ['send', 'x', 'a'],
    ['send', 'x', 'b'],
  ];
  const told: Value = [
    ['send', 'x', [0, 'a']],
    ['send', 'x', [1, 'b']],
  ];
  const half = history(
    ['invoke', 0, 'txn', both],
    ['info', 0, 'txn', told],
    ...linesOf(send('c', 2, 1), poll([0, 'a'], [2, 'c'])),
  );
  expect(found(kafka.judge(half))).toEqual(['violation', 'lost-write', 'int-poll-skip']);
});

test('every anomaly is covered by a planted fault', () => {
  expectAllPlanted([kafka]);
});

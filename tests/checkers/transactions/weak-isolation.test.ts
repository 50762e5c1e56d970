import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../engine/index.js';
import { transactions, type IsolationLevel } from '../../../checkers/index.js';
import { a, inTurn, r, w } from './transactions-history.js';

/** The levels that AWDIT, PolySI, and Biswas and Enea call read committed, read atomic and causal consistency. */
const LEVELS: readonly IsolationLevel[] = [
  'strong-session-monotonic-atomic-view',
  'strong-session-read-atomic',
  'causal',
];

describe('levels that can be decided from the reads alone', () => {
  const verdicts = (given: HistoryEvent[]): string[] =>
    LEVELS.map((consistency) => transactions(given, { consistency }).verdict);

  test('a fractured read that sees one write of a transaction and then misses another', () => {
    const both = [1, [w('x', 1), w('y', 1)]] as const;
    expect(verdicts(inTurn(both, [2, [r('x', 1), r('y', null)]]))).toEqual(['violation', 'violation', 'violation']);
    expect(verdicts(inTurn(both, [2, [r('y', null), r('x', 1)]]))).toEqual(['ok', 'violation', 'violation']);
  });
  test('a missed write of the same session', () => {
    expect(verdicts(inTurn([1, [w('x', 1)]], [1, [r('x', null)]]))).toEqual(['ok', 'violation', 'violation']);
  });
  test('a dependency through a third transaction', () => {
    const missed = inTurn([1, [w('x', 1)]], [2, [r('x', 1), w('y', 1)]], [3, [r('y', 1)]], [3, [r('x', null)]]);
    expect(verdicts(missed)).toEqual(['ok', 'ok', 'violation']);
  });
  test('causal consistency allows write skew', () => {
    expect(verdicts(inTurn([1, [r('x', null), w('y', 1)]], [2, [r('y', null), w('x', 2)]]))).toEqual([
      'ok',
      'ok',
      'ok',
    ]);
  });
  test('reads of values that were never written', () => {
    expect(verdicts(inTurn([1, [r('x', 9)]]))).toEqual(['violation', 'violation', 'violation']);
  });
  test('reads that contradict the transaction’s own writes', () => {
    expect(verdicts(inTurn([2, [w('x', 2)]], [1, [w('x', 1), r('x', 2)]]))).toEqual(['ok', 'violation', 'violation']);
    expect(verdicts(inTurn([1, [a('x', 1), r('x', [])]]))).toEqual(['ok', 'violation', 'violation']);
    expect(verdicts(inTurn([2, [a('x', 2)]], [1, [a('x', 1), r('x', [2, 1])]]))).toEqual(['ok', 'ok', 'ok']);
  });
});

const crossed = inTurn([1, [w('x', 1)]], [2, [w('x', 2)]], [1, [r('x', 2)]], [2, [r('x', 1)]]);

test('a commit-order cycle is explained', () => {
  const { anomalies } = transactions(crossed, { consistency: 'causal' });
  expect(anomalies.map(({ name, cycle }) => [name, cycle.map(({ type }) => type)])).toEqual([
    ['cyclic-commits', ['ww', 'ww']],
  ]);
  expect(anomalies[0]?.says).toBe(
    'T4 read x = 2 from T2 and had to see T0’s write of 1, so T0 committed before T2; then T6 read x = 1 from T0 and had to see T2’s write of 2, so T2 committed before T0; so T0 would have to precede itself',
  );
});

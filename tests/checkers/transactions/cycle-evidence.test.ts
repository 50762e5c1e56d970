import { describe, expect, test } from 'vitest';
import { transactions, type CycleStep } from '../../../checkers/index.js';
import { checkTransactions } from '../../../checkers/verdict/check.js';
import type { HistoryEvent } from '../../../engine/index.js';
import { nearlyIsolated } from './isolation-histories.js';
import { a, historyOf, inTurn, r, type Step } from './transactions-history.js';

const SEEDS = 400;

function messageOf(history: HistoryEvent[], consistency: 'serializable' | 'strict-serializable'): string | undefined {
  return checkTransactions(history, { consistency }).breaches[0]?.message;
}

function aliasesOf(history: HistoryEvent[]): unknown[] {
  return transactions(history).anomalies.map(({ alias }) => alias);
}

describe('a lost append', () => {
  const lostOnOneKey = inTurn(
    [0, [a('x', 1), a('y', 2)]],
    [1, [a('x', 3), a('y', 4)]],
    [2, [r('x', [3]), r('y', [2, 4])]],
  );

  test('comes before the cycle of writes that it causes', () => {
    expect(messageOf(lostOnOneKey, 'strict-serializable')).toBe(
      'not strict-serializable: G0-realtime, lost append: T0’s append of 1 to x was acknowledged; then T4 read x = [3], which lacks 1 but has T2’s later 3',
    );
  });

  test('is not the violation of a level that ignores real time', () => {
    const history = inTurn([0, [a('x', 1)]], [1, [a('x', 2)]], [2, [r('x', [2])]]);
    expect(aliasesOf(history).filter((alias) => alias === 'lost append')).toHaveLength(1);
    expect(messageOf(history, 'serializable')).toBeUndefined();
  });

  test('may have been read before', () => {
    const history = inTurn([0, [a('x', 1), r('x', [1])]], [1, [a('x', 2)]], [2, [r('x', [2])]]);
    expect(aliasesOf(history)[0]).toBe('lost append');
  });

  test('is shown with the later append, however long the list is', () => {
    const values = Array.from({ length: 12 }, (_, i) => i + 2);
    const history = inTurn([0, [a('x', 1)]], [1, values.map((value) => a('x', value))], [2, [r('x', values)]]);
    expect(messageOf(history, 'strict-serializable')).toContain('x = [2 … 6 7 8 9 10 11 12 13], which lacks 1');
  });

  test.each([
    ['a stale read', inTurn([0, [a('x', 1)]], [1, [r('x', [])]])],
    ['an append that shows late', inTurn([0, [a('x', 1)]], [1, [a('x', 2), r('x', [2])]], [2, [r('x', [2, 1])]])],
    [
      'an append without an acknowledgement',
      historyOf([
        ['invoke', 0, [a('x', 1)]],
        ['info', 0, [a('x', 1)]],
        ['invoke', 1, [a('x', 2), r('x', null)]],
        ['ok', 1, [a('x', 2), r('x', [2])]],
      ]),
    ],
  ])('is not %s', (_, history) => {
    expect(aliasesOf(history)).not.toContain('lost append');
  });
});

/** Returns the steps of a transaction as its completion has them. */
function stepsOf(history: readonly HistoryEvent[], id: number): readonly Step[] {
  const { process, value } = history[id]!;
  const completion = history.find((event) => event.index > id && event.process === process);
  return (completion?.type === 'ok' ? completion.value : value) as readonly Step[];
}

function edgesOf(history: HistoryEvent[], linearizableKeys: boolean): CycleStep[] {
  const { anomalies } = transactions(history, { consistency: 'all', linearizableKeys });
  const edges = anomalies.flatMap(({ cycle, cases = [] }) => [...cycle, ...cases.flatMap((one) => one.cycle)]);
  return edges.filter(({ type }) => type !== 'process' && type !== 'realtime');
}

describe('in random histories', () => {
  test('each order of two appends cites a read of the history that shows it', () => {
    let checked = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const history = nearlyIsolated(seed, 'list-append');
      for (const { type, from, to, key, says } of edgesOf(history, false)) {
        expect(says).toMatch(/T\d+ read \w = |, as assumed$|completed before|process \d+ ran/);
        const [, reader, text] = /^T\d+ appended .*?: T(\d+) read \w = \[([^…]*?)\]/.exec(says) ?? [];
        if (type !== 'ww' || text === undefined) continue;
        const list = text.split(' ').map(Number);
        expect(stepsOf(history, Number(reader))).toContainEqual(['r', key, list]);
        const positionsOf = (id: number): number[] =>
          stepsOf(history, id).flatMap(([f, own, value]) =>
            f === 'append' && own === key ? list.indexOf(value as number) : [],
          );
        const first = Math.min(...positionsOf(from).filter((position) => position >= 0));
        expect(first).toBeLessThan(list.length);
        expect(positionsOf(to).some((position) => position < 0 || position > first)).toBe(true);
        checked++;
      }
    }
    expect(checked).toBeGreaterThan(50);
  });

  test.each([false, true])('each edge between registers has a reason (linearizable keys: %s)', (linearizableKeys) => {
    for (let seed = 1; seed <= SEEDS; seed++)
      for (const { says } of edgesOf(nearlyIsolated(seed, 'rw-register'), linearizableKeys))
        expect(says).toMatch(/T\d+ read |, as assumed$|completed before|process \d+ ran/);
  });
});

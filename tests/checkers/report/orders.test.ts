import { describe, expect, test } from 'vitest';
import { evidenceData, kv, type EvidenceData } from '../../../checkers/index.js';
import { checkSingleOperations, checkTransactions } from '../../../checkers/verdict/check.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { formatOrders, momentsOf } from '../../../checkers/report/orders.js';
import { randomHistory } from '../random-history.js';

function picture(history: readonly HistoryEvent[]): EvidenceData {
  return evidenceData({ history, model: kv, judgement: checkSingleOperations(history, kv, 'linearizable') });
}

describe('the order that proves an ok verdict', () => {
  test("has increasing linearization points within each operation's interval", () => {
    const shape = {
      operations: 40,
      processes: 5,
      keys: 2,
      names: ['read', 'write', 'cas'],
      values: 4,
      lost: 0.1,
    } as const;
    for (let seed = 0; seed < 100; seed++) {
      const { bars, orders = [], keys } = picture(randomHistory(shape, seed));
      expect(orders.map(({ of }) => of)).toEqual(keys);
      for (const { operations, moments } of orders) {
        expect(moments).toHaveLength(operations.length);
        for (const [i, id] of operations.entries()) {
          const { from, to } = bars.find((bar) => bar.id === id)!;
          const moment = moments![i]!;
          expect(moment > from && moment < (to ?? Infinity) && moment > (moments![i - 1] ?? -1), `seed ${seed}`).toBe(
            true,
          );
        }
      }
    }
  });
  test('has no points if it contradicts the timestamps', () => {
    const [early, late] = [
      { from: 0, to: 1 },
      { from: 2, to: 3 },
    ];
    expect(momentsOf([early, late])).toHaveLength(2);
    expect(momentsOf([late, early])).toBeUndefined();
  });
  test('is absent for a violation', () => {
    const history = randomHistory({ operations: 20, processes: 3, names: ['read', 'write'], values: 0, lies: 1 }, 1);
    expect(checkSingleOperations(history, kv, 'linearizable')).toMatchObject({ verdict: 'violation' });
    expect(picture(history).orders).toEqual([]);
  });
  test('is a commit order for transactions', () => {
    const value = [
      ['append', 'x', 1],
      ['r', 'x', [1]],
    ];
    const history = [0, 1].map((index): HistoryEvent => {
      return { index, time: index, type: index === 0 ? 'invoke' : 'ok', process: 0, f: 'txn', value };
    });
    const judgement = checkTransactions(history, {});
    expect(judgement.orders()).toEqual([{ of: '', operations: [0] }]);
    expect(judgement.report()).toMatchObject({ certificate: { order: [0] } });
  });
  test('is abbreviated in the middle, with a note', () => {
    const all = (of: string, length: number): { of: string; operations: number[] } => {
      return { of, operations: Array.from({ length }, (_, i) => i) };
    };
    expect(formatOrders([all('', 3)], String)).toBe('  an order that explains the results\n    0; 1; 2');
    const long = formatOrders([all('x', 100), ...Array.from({ length: 6 }, (_, i) => all(`k${i}`, 1))], String);
    expect(long).toContain(
      '(use --json or --html to see it in full)\n    x: 0; 1; 2; 3; 4; 5; 6; 7; 8; 9; 10; 11; … 85 more …; 97; 98; 99\n',
    );
    expect(long).toMatch(/\n {4}and 2 more keys$/);
  });
});

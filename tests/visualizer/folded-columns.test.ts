import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { cellIn, foldedColumns } from '../../visualizer/stage/logs/folded-columns.js';

const rowOf = (terms: string) => ({ first: 1, cells: [...terms].map((term) => ({ text: '', group: Number(term) })) });
const labelsOf = (logs: readonly string[], room: number, kept: readonly number[] = []): string =>
  foldedColumns(logs.map(rowOf), room, kept)
    .map(({ from, to }) => (from === to ? from : `${from}-${to}`))
    .join(' ');

it('folds the longest runs of equal columns, and only as many as it must', () => {
  const logs = [`11${'2'.repeat(18)}`, '111111', `11${'2'.repeat(17)}`];
  expect(labelsOf(logs, 12)).toBe('1 2 3 4 5 6 7-19 20');
  expect(labelsOf(logs, 8)).toBe('1 2 3-6 7-19 20');
  expect(labelsOf(logs, 12, [10])).toBe('1 2 3-6 7 8 9 10 11-19 20');
});

it('squeezes the twelve columns of Figure 7 into the room of ten', () => {
  expect(labelsOf(['111445566677', '1114'], 10)).toBe('1 2 3 4 5 6 7 8 9 10 11 12');
});

it('folds several terms in which all logs agree, if runs are not enough', () => {
  expect(labelsOf(['12345678', '12345679'], 4)).toBe('1-7 8');
  expect(cellIn(rowOf('12345678'), { from: 1, to: 7 })!.text).toBe('1–7 ×7');
});

it('always shows the first index at which two logs differ', async () => {
  const log = fc
    .array(fc.integer({ min: 1, max: 4 }), { maxLength: 40, size: 'max' })
    .map((terms) => terms.sort().join(''));
  const property = fc.property(log, log, log, fc.integer({ min: 4, max: 16 }), (common, a, b, room) => {
    fc.pre(a[0] !== b[0]);
    const columns = foldedColumns([rowOf(common + a), rowOf(common + b)], room, []);
    expect(columns.map(({ from }) => from)).toContain(common.length + 1);
  });
  await fc.assert(property, { seed: 1 });
});

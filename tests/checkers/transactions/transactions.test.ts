import { ofTransactions } from '../../../checkers/verdict/of-transactions.js';
import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../../engine/index.js';
import { evidenceData, formatTransactions, transactions, type Anomaly } from '../../../checkers/index.js';
import { evidenceSvg } from '../../../analysis/report/html/evidence-svg.js';
import { FORBIDDEN_AT } from '../../../checkers/transactions/levels.js';
import { PLANTED } from './planted-transactions.js';
import { together, inTurn, names, a, w, r } from './transactions-history.js';

/**
 * Asserts that the anomaly appears in the text, and in a diagram with a bar per transaction and an arrow per cycle
 * edge.
 */
function expectShown(history: HistoryEvent[], anomaly: Anomaly, text: string): void {
  const { name, says, cycle, transactions: shown } = anomaly;
  expect(says).not.toMatch(/undefined|NaN/);
  for (const [i, step] of cycle.entries()) expect(step.to).toBe(cycle[(i + 1) % cycle.length]?.from);
  for (const sentence of cycle.length === 0 ? [says] : cycle.map((step) => step.says)) expect(text).toContain(sentence);
  const data = evidenceData({
    history,
    judgement: ofTransactions({ ...transactions(history), verdict: 'violation', anomalies: [anomaly] }),
  });
  const svg = evidenceSvg(data);
  expect(svg).not.toMatch(/undefined|NaN/);
  expect(svg).toContain(`>${name}`);
  expect(svg.match(/ rx="3"/g)).toHaveLength(shown.length);
  const arrows = svg.match(/marker-end/g)?.length ?? 0;
  // An anomaly with two transactions and no cycle is still drawn with arrows, which show its dependencies.
  expect(arrows > 0 || shown.length === 1 || name === 'incompatible-order').toBe(true);
  if (cycle.length > 0) expect(arrows).toBe(cycle.length);
}

describe('each planted anomaly is named, described and drawn', () => {
  test.each(PLANTED)('%s', (_what, history, found, strongest) => {
    const result = transactions(history);
    expect(names(result)).toEqual([...found].sort((x, y) => (x < y ? -1 : 1)));
    expect([...result.strongest].sort()).toEqual([...strongest].sort());
    expect(result.verdict).toBe(found.length === 0 ? 'ok' : 'violation');
    const text = formatTransactions(result);
    for (const anomaly of result.anomalies) expectShown(history, anomaly, text);
  });

  test('cyclic-commits is found too, so that every anomaly is covered', () => {
    const steps = [[w('x', 1)], [w('x', 2)], [r('x', 2)], [r('x', 1)]];
    const history = inTurn(...steps.map((one, i) => [1 + (i % 2), one] as const));
    const result = transactions(history, { consistency: 'causal' });
    for (const anomaly of result.anomalies) expectShown(history, anomaly, formatTransactions(result));
    const shown = new Set([...PLANTED.flatMap(([, , found]) => found), ...result.anomalies.map(({ name }) => name)]);
    expect(Object.keys(FORBIDDEN_AT).filter((name) => !shown.has(name))).toEqual([]);
  });
});

test('an indeterminate transaction counts only if one of its writes was read', () => {
  const unanswered = ['info', [a('x', 1)]] as const;
  expect(transactions(together(unanswered, ['fail', [a('x', 2)]], [a('y', 1)])).transactions).toBe(1);
  expect(transactions(together(unanswered, [r('x', [1])])).transactions).toBe(2);
});

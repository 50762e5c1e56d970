import type { BudgetMeter } from '../../budget.js';
import { partitionPoint } from '../../partition-point.js';
import { settledAt, type Settling } from '../consistency-options.js';
import type { CounterHistory, Counted } from './counter-history.js';
import type { Finding, FindingResult } from '../finding.js';
import { lastReads } from '../last-reads.js';

const SUMS_MAX = 10_000;

/**
 * Checks eventual consistency of counters. Each final read must include every acknowledged update, and any
 * indeterminate update that an earlier read definitely included.
 *
 * @returns `nothing` if no read happened late enough to count as final, or `hidden` if the updates add different
 *   amounts and it is unclear which of them a read included.
 */
export function eventualCounters(
  history: CounterHistory,
  settling: Settling,
  meter: BudgetMeter,
): FindingResult | 'nothing' | 'hidden' {
  const late = new Set(settling.settleUs === undefined ? lastReads(history) : history.operations.keys());
  let isTested = false;
  let isHidden = false;
  for (const counter of history.counters) {
    const reads = counter.reads.filter((read) => late.has(read));
    const found = checkCounter(history, counter, reads, settling, meter);
    if (typeof found === 'object') return found;
    if (found === 'told') isTested = true;
    if (found === 'hidden') isHidden = true;
  }
  return isHidden ? 'hidden' : isTested ? undefined : 'nothing';
}

function checkCounter(
  history: CounterHistory,
  counter: Counted,
  reads: readonly number[],
  settling: Settling,
  meter: BudgetMeter,
): Finding | 'told' | 'hidden' | undefined {
  const { updates, unit } = counter;
  const returned = (i: number): number => history.operations[i]!.return;
  const ended = updates.filter((i) => returned(i) < Infinity).sort((a, b) => returned(a) - returned(b));
  const before = [...counter.reads].sort((a, b) => returned(a) - returned(b));
  const seen = before.map((i) => history.seen(i));
  for (let n = 1; n < seen.length; n++) seen[n] = Math.max(seen[n] as number, seen[n - 1] as number);
  let told = 0;
  let isHidden = false;
  let hasFinalRead = unit !== undefined;
  for (const read of reads) {
    const { call, invokedAt } = history.operations[read]!;
    const isDue = (i: number): boolean =>
      returned(i) < call && settledAt(history.operations[i]!.returnedAt ?? 0, settling) <= invokedAt;
    const due = partitionPoint(ended, isDue);
    if (updates.length === 0 ? invokedAt >= settledAt(0, settling) : due > 0) told += updates.length === 0 ? 1 : 2;
    if (unit === undefined) {
      const fits = isPossibleSum(history, counter, read, ended.slice(0, due), meter);
      if (fits === 'no') return lostUpdates(history, read, ended.slice(0, due));
      // A read before the last acknowledged update has settled is not final, so it hides nothing.
      const isFinal = due === ended.length;
      hasFinalRead ||= isFinal;
      if (isFinal && fits === 'open') isHidden = true;
      continue;
    }
    // If an earlier read counted more updates than were ever acknowledged, the excess must be indeterminate updates
    // that took effect.
    const unanswered = (seen[partitionPoint(before, isDue) - 1] ?? 0) - ended.length;
    if (history.seen(read) < due + Math.max(0, unanswered)) return lostUpdates(history, read, ended.slice(0, due));
  }
  return told < 2 ? undefined : isHidden || !hasFinalRead ? 'hidden' : 'told';
}

function lostUpdates(history: CounterHistory, read: number, due: readonly number[]): Finding {
  const sum = due.reduce((all, i) => all + (history.amount[i] as number), 0);
  const says = `${history.client(read)}'s ${history.text(read)} is missing updates: the ${due.length} acknowledged updates add up to ${sum}`;
  return { pattern: 'Diverged', says, involved: [...due.slice(-1), read], steps: [] };
}

/**
 * Tests whether the updates in `due`, plus some subset of the remaining updates, add up to the value read. Returns
 * `open` if there are too many sums to try.
 */
function isPossibleSum(
  history: CounterHistory,
  { initial, updates }: Counted,
  read: number,
  due: readonly number[],
  meter: BudgetMeter,
): 'yes' | 'no' | 'open' {
  const isDue = new Set(due);
  const base = due.reduce((sum, i) => sum + (history.amount[i] as number), initial);
  let sums = new Set([base]);
  for (const i of updates) {
    if (isDue.has(i)) continue;
    if (sums.size > SUMS_MAX || meter.take(sums.size) !== undefined) return 'open';
    sums = new Set([...sums].flatMap((sum) => [sum, sum + (history.amount[i] as number)]));
  }
  return sums.has(history.amount[read] as number) ? 'yes' : 'no';
}

import type { StudyMetric } from '../json/study-report.js';
import { uptimeBounds, type Estimates } from './estimate.js';
import type { Configured } from './study-figures/labels.js';
import { loadSweepOf } from './study-figures/sweeps.js';

/**
 * The metrics of a trace that only the CSV and JSON files have. Each repeats another metric, or is a part of one and could
 * be mistaken for the answer.
 */
const DETAILS_OF_TRACE: readonly string[] = [
  'quorum',
  'counted quorum',
  'counted outages',
  'counted data loss',
  'counted time to loss',
];

/** The metrics of every scenario. Any other one without a table is in the study's `timeUntil` or `metrics`. */
export const OF_REQUESTS: readonly string[] = [
  'availability',
  'throughput',
  'p50',
  'p99',
  'silence',
  'messages per operation',
  'network messages per operation',
  'unanswered',
];

/** The values of the metrics of service when nothing goes wrong. */
const FLAWLESS: ReadonlyMap<string, number> = new Map([
  ['availability', 100],
  ['uptime', 100],
  ['quorum', 100],
  ['outages', 0],
]);

/** True if the metric was measured, and no configuration's interval leaves room for a flaw. */
export function isFlawless(rows: readonly Estimates[], name: string, quantity = name): boolean {
  const ideal = FLAWLESS.get(quantity);
  const estimates = rows.flatMap((row) => row.estimates[name] ?? []);
  const isFullyMeasured = rows.every((row) => uptimeBounds(row) === null);
  return isFullyMeasured && estimates.length > 0 && estimates.every(({ low, high }) => low === ideal && high === ideal);
}

/** Returns the largest percentage of requests that were still waiting at the end. */
export function unansweredMax(rows: readonly Estimates[]): number {
  return rows.reduce((most, { estimates }) => Math.max(most, estimates['unanswered']?.mean ?? 0), 0);
}

export function hasNoOutage(rows: readonly Estimates[]): boolean {
  const hasLostQuorum = rows.some(({ estimates }) => (estimates['quorum']?.mean ?? 100) < 100);
  return isFlawless(rows, 'uptime') && !hasLostQuorum;
}

/** True if runs were measured, and no client sent a request in any of them. */
export function hasNoRequests(rows: readonly Estimates[]): boolean {
  const isIdle = ({ estimates }: Estimates): boolean => !estimates['availability'] && !estimates['unanswered'];
  return rows.some(({ estimates }) => estimates['throughput']?.mean === 0) && rows.every(isIdle);
}

/** Returns the metrics that tables and figures show: one for each question, if the results say something about it. */
export function shownMetrics(
  metrics: readonly StudyMetric[],
  rows: readonly (Configured & Estimates)[],
): StudyMetric[] {
  const hasTrace = metrics.some(({ table }) => table === 'count');
  const isAlwaysUp = hasNoOutage(rows);
  const applicable = hasNoRequests(rows) ? metrics.filter(({ name }) => !OF_REQUESTS.includes(name)) : metrics;
  return applicable.filter(({ name, unit, table, slice }) => {
    if (name === 'availability') return !isFlawless(rows, name);
    // A few requests are in flight whenever a run ends.
    if (name === 'unanswered' && unit === '%') return rows.some(({ hasOverdue }) => hasOverdue === true);
    // Without an outage, a sweep of the load only makes the gaps between replies shorter.
    if (name === 'silence') return !isAlwaysUp || loadSweepOf(rows) === undefined;
    if (name === 'network messages per operation')
      return rows.some(({ estimates }) => estimates[name]?.mean !== estimates['messages per operation']?.mean);
    if (table === undefined) return slice === undefined;
    const isDetail = table === 'bounds' || name === 'time to loss' || (hasTrace && DETAILS_OF_TRACE.includes(name));
    const isOfOutages = table === 'service' || ['counted downtime', 'counted affected'].includes(name);
    const hasValue = rows.some((row) => row.estimates[name] || (name === 'uptime' && uptimeBounds(row) !== null));
    return hasValue && !isDetail && !(isAlwaysUp && isOfOutages);
  });
}

import type { StudyMetric } from '../json/study-report.js';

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

/** Returns the metrics that tables and figures show: one for each question. */
export function shownMetrics(metrics: readonly StudyMetric[]): StudyMetric[] {
  const hasTrace = metrics.some(({ table }) => table === 'count');
  return metrics.filter(({ name, table }) => {
    if (table === undefined) return true;
    return table !== 'bounds' && name !== 'time to loss' && !(hasTrace && DETAILS_OF_TRACE.includes(name));
  });
}

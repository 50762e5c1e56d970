import type { StudyMetric } from '../json/study-report.js';
import { differenceIn, differenceLines, includesZero } from '../html/difference-table.js';
import type { Difference } from '../html/estimate.js';
import type { StudyRow } from '../html/study-tables.js';

/**
 * Says whether the lowest and the highest value of a headline really differ. Their own intervals may overlap although they do,
 * because both have the error of the same seeds and of the same count.
 */
export function differenceClause(
  metric: StudyMetric,
  lowest: StudyRow,
  highest: StudyRow,
  rows: readonly StudyRow[],
): string {
  const direct = differenceBetween(highest, lowest, metric) ?? reversed(differenceBetween(lowest, highest, metric));
  const overlap = lowest.estimates[metric.name]!.high >= highest.estimates[metric.name]!.low;
  if (direct !== undefined && (overlap || direct.pairs > 0)) {
    const [value, interval] = differenceLines(direct, metric);
    const unit = metric.unit === '%' ? ' points' : metric.unit === '1/s' ? '/s' : '';
    const doubt = includesZero(direct) ? ', which may be due to chance' : '';
    return `, a ${direct.pairs > 0 ? 'paired ' : ''}difference of ${value}${unit} (${interval})${doubt}`;
  }
  if (!overlap) return '';
  const all = rows.flatMap((row) => differenceIn(row, metric) ?? []);
  const clear = all.filter((difference) => !includesZero(difference)).length;
  return clear === 0
    ? ', but the intervals overlap'
    : `, and ${clear} of ${all.length} differences from the first exclude 0`;
}

/** True if a variant differs from its baseline, even if both values are rounded to the same number. */
export function hasClearDifference(metric: StudyMetric, rows: readonly StudyRow[]): boolean {
  return rows.flatMap((row) => differenceIn(row, metric) ?? []).some((difference) => !includesZero(difference));
}

/** The rows of a report may lack the settings that they all share. */
function differenceBetween(variant: StudyRow, baseline: StudyRow, metric: StudyMetric): Difference | undefined {
  const from = variant.difference?.from;
  const isBaseline =
    from?.scenario === baseline.scenario &&
    Object.entries(baseline.settings).every(([key, value]) => from.settings[key] === value);
  return isBaseline ? differenceIn(variant, metric) : undefined;
}

function reversed(difference: Difference | undefined): Difference | undefined {
  if (difference === undefined) return undefined;
  const { mean, low, high, bound, pairs } = difference;
  return { mean: -mean, low: -high, high: -low, pairs, ...(bound && { bound: bound === 'lower' ? 'upper' : 'lower' }) };
}

import type { StudyMetric } from '../json/study-report.js';
import { shownUnit } from './plots/value-axis.js';

/** A mean over seeds, with its 95% confidence interval. The interval is not symmetric around the mean. */
export interface Estimate {
  readonly mean: number;
  readonly low: number;
  /** Infinity if the mean comes from a single run and the metric has no upper bound. */
  readonly high: number;
}

/** A study's estimates for one configuration. */
export interface Estimates {
  /** True if many requests had waited past the threshold of an outage when the runs ended. */
  readonly hasOverdue?: boolean;
  readonly runs: number;
  /** The number of placements that were counted directly. */
  readonly placements?: number;
  /** True if those are all possible placements. */
  readonly isExact?: boolean;
  /** The percentage of the trace in which some member or link was unobserved, if there is any. */
  readonly unobserved?: number;
  /** The number of replicas of each key, if a group has more nodes than that. */
  readonly replicas?: number;
  readonly estimates: Readonly<Record<string, Estimate | null>>;
  readonly measuredRuns: Readonly<Record<string, number>>;
}

/**
 * Returns the bounds of the uptime and the unmeasured time, as percentages, or null if all of the time was measured. The
 * bounds include the sampling error, unless a single run leaves it unknown.
 */
export function uptimeBounds({
  estimates,
  measuredRuns,
}: Estimates): Readonly<Record<'least' | 'most' | 'unmeasured', number>> | null {
  const { unmeasured, 'uptime at least': least, 'uptime at most': most } = estimates;
  if (!unmeasured?.mean || !least || !most) return null;
  if (measuredRuns['uptime at least'] === 1) return { least: least.mean, most: most.mean, unmeasured: unmeasured.mean };
  return { least: least.low, most: most.high, unmeasured: unmeasured.mean };
}

/** If an interval ends beyond this many of the mean's units, each of its ends gets a unit of its own. */
const FAR_END = 10_000;

/** The numbers of decimals that may be added to tell the ends of an interval apart. */
const ADDED_DECIMALS = [0, 1, 2, 3];

/**
 * Formats a table cell as lines: the mean, its interval, and the number of values unless every run or placement has one.
 *
 * @param separatesEnds true to add decimals to an interval whose ends would be rounded to the same number
 */
export function estimateLines(
  row: Estimates,
  { name, unit = '', table }: StudyMetric,
  separatesEnds = false,
): string[] {
  const bounds = name === 'uptime' ? uptimeBounds(row) : null;
  if (bounds !== null) return [`≥ ${numberText(bounds.least)}`, `≤ ${numberText(bounds.most)}`];
  const estimate = row.estimates[name] ?? null;
  if (estimate === null) return ['–'];
  const { mean, low, high } = estimate;
  if (mean === Infinity) return [`≥ ${durationInOwnUnit(low)}`, 'no loss'];
  const count = row.measuredRuns[name]!;
  const shown = shownUnit(unit, [mean]);
  const decimals = decimalsFor(mean / shown.size, unit);
  const needed = separatesEnds ? separatingDecimals(low / shown.size, high / shown.size, decimals) : decimals;
  const text = (value: number): string => (value / shown.size).toFixed(needed ?? decimals);
  const suffix = unit === 'ms' ? ` ${shown.name}` : '';
  const isCounted = table === 'count';
  const all = isCounted ? (row.placements ?? 0) : row.runs;
  const isCertain = isCounted && countsEveryPlacement(row);
  if (isCertain && low === high) return [text(mean) + suffix];
  const near = needed === undefined ? 'no variation' : `${text(low)} to ${text(high)}`;
  const interval = isFar(high, unit, shown.size) ? `${durationInOwnUnit(low)} to ${durationInOwnUnit(high)}` : near;
  return [
    text(mean) + suffix,
    count < 2 && !isCertain ? 'no interval' : interval,
    ...fewerValuesLines(count, all, isCounted),
  ];
}

function fewerValuesLines(count: number, all: number, isCounted: boolean): string[] {
  return count < all ? [`${count} of ${all}${isCounted ? '' : ' runs'}`] : [];
}

function countsEveryPlacement({ placements, isExact = false }: Estimates): boolean {
  return isExact || placements === 1;
}

function isFar(high: number, unit: string, unitSize: number): boolean {
  return unit === 'ms' && Number.isFinite(high) && high >= FAR_END * unitSize;
}

/** Returns undefined if the ends are equal, or so close that they count as equal. */
function separatingDecimals(low: number, high: number, usual: number): number | undefined {
  return ADDED_DECIMALS.map((more) => usual + more).find(
    (decimals) => low.toFixed(decimals) !== high.toFixed(decimals),
  );
}

function durationInOwnUnit(durationMs: number): string {
  const { name, size } = shownUnit('ms', [durationMs]);
  return `${numberText(durationMs / size, durationMs / size, 'ms')} ${name}`;
}

/** Formats a number with the decimals that `typical` needs: 99.996 must not read as 100.0, nor 0.002 as 0.00. */
export function numberText(value: number, typical = value, unit = '%'): string {
  return value.toFixed(decimalsFor(typical, unit));
}

function decimalsFor(typical: number, unit: string): number {
  const zerosIn = (small: number): number => (small > 0 && small < 1 ? Math.min(7, -Math.floor(Math.log10(small))) : 0);
  const nines = unit === '%' ? zerosIn(100 - typical) : 0;
  return typical < 10 ? Math.max(2, 1 + zerosIn(typical)) : 1 + nines;
}

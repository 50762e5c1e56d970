import type { StudyMetric } from '../json/study-report.js';
import { shownUnit, type ShownUnit } from './plots/value-axis.js';

/** A mean over seeds, with its 95% confidence interval. The interval is not symmetric around the mean. */
export interface Estimate {
  readonly mean: number;
  readonly low: number;
  /** Infinity if the runs give no upper end, as when there is only one. */
  readonly high: number;
  /** Present if `mean` is only a bound, because some runs never reached a mark. */
  readonly bound?: 'lower' | 'upper';
}

/** A variant's value minus that of its baseline. */
export interface Difference extends Estimate {
  /** The number of seeds that were paired, or 0 if the two estimates count as independent. */
  readonly pairs: number;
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
  /** With a trace, the time for which the log shows whether there was a quorum, in microseconds. */
  readonly observedTime?: number;
  /** The number of replicas of each key, if a group has more nodes than that. */
  readonly replicas?: number;
  readonly estimates: Readonly<Record<string, Estimate | null>>;
  readonly measuredRuns: Readonly<Record<string, number>>;
  readonly timeUntil?: Readonly<Record<string, { readonly runsWithoutMark: number }>>;
  /** The differences from the first variant, by metric name. Absent in that variant itself. */
  readonly difference?: {
    readonly from: { readonly scenario: string; readonly settings: Readonly<Record<string, string>> };
    readonly estimates: Readonly<Record<string, Difference>>;
  };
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

/** The range within which the times of a column are easy to read in one unit. */
const READABLE = { least: 0.1, most: 100_000 } as const;

/** A metric as a column of a table. */
export interface Column extends StudyMetric {
  /** The unit of all cells. Without it, each time has its own. */
  readonly shown?: ShownUnit | undefined;
}

export function columnOf(metric: StudyMetric, rows: readonly Estimates[]): Column {
  const means = rows.flatMap(({ estimates }) => estimates[metric.name]?.mean ?? []);
  return { ...metric, shown: columnUnit(metric, means) };
}

/** Returns one unit for a column of times, unless they are as far apart as 20 ms and 6 h. */
export function columnUnit({ unit }: StudyMetric, values: readonly number[]): ShownUnit | undefined {
  const times = values.filter((value) => value > 0 && Number.isFinite(value));
  if (unit !== 'ms' || times.length === 0) return undefined;
  const least = times.reduce((a, b) => Math.min(a, b));
  const most = times.reduce((a, b) => Math.max(a, b));
  // `shownUnit` takes the largest unit that fits three times.
  const shown = shownUnit(unit, [Math.min(most, (3 * least) / READABLE.least)]);
  return most / shown.size < READABLE.most ? shown : undefined;
}

/**
 * Formats a table cell as lines: the mean, its interval, and the number of values unless every run or placement has one.
 *
 * @param separatesEnds true to add decimals to an interval whose ends would be rounded to the same number
 */
export function estimateLines(row: Estimates, column: Column, separatesEnds = false): string[] {
  const { name, unit = '', table } = column;
  const bounds = name === 'uptime' ? uptimeBounds(row) : null;
  if (bounds !== null) return [`≥ ${numberText(bounds.least)}`, `≤ ${numberText(bounds.most)}`];
  const estimate = row.estimates[name] ?? null;
  if (estimate === null) return ['–'];
  const { mean, low, high, bound } = estimate;
  if (mean === Infinity) return [`≥ ${durationInOwnUnit(low)}`, 'no loss'];
  const count = row.measuredRuns[name]!;
  const { value, interval } = estimateTexts(estimate, unit, column.shown ?? shownUnit(unit, [mean]), separatesEnds);
  const isCounted = table === 'count';
  const all = isCounted ? (row.placements ?? 0) : row.runs;
  const isCertain = isCounted && countsEveryPlacement(row);
  if (isCertain && low === high) return [value];
  const fewer = fewerValuesLines(count, all, isCounted);
  if (bound !== undefined) return [`≥ ${value}`, ...unfinishedLines(row, name), ...fewer];
  return [value, count < 2 && !isCertain ? 'no interval' : interval, ...fewer];
}

function estimateTexts(
  { mean, low, high }: Estimate,
  unit: string,
  shown: ShownUnit,
  separatesEnds: boolean,
): { readonly value: string; readonly interval: string } {
  const decimals = decimalsFor(mean / shown.size, unit);
  const needed = separatesEnds ? separatingDecimals(low / shown.size, high / shown.size, decimals) : decimals;
  const text = (number: number): string => (number / shown.size).toFixed(needed ?? decimals);
  const value = text(mean) + (unit === 'ms' ? ` ${shown.name}` : '');
  if (high === Infinity) return { value, interval: low === 0 ? 'no interval' : `${text(low)} or more` };
  if (isFar(high, unit, shown.size))
    return { value, interval: `${durationInOwnUnit(low)} to ${durationInOwnUnit(high)}` };
  return { value, interval: needed === undefined ? 'no variation' : `${text(low)} to ${text(high)}` };
}

function unfinishedLines({ timeUntil }: Estimates, name: string): string[] {
  const runs = timeUntil?.[name]?.runsWithoutMark;
  return runs === undefined ? [] : [`${runs} unfinished`];
}

function fewerValuesLines(count: number, all: number, isCounted: boolean): string[] {
  return count < all ? [`${count} of ${all}${isCounted ? '' : ' runs'}`] : [];
}

function countsEveryPlacement({ placements, isExact = false }: Estimates): boolean {
  return isExact || placements === 1;
}

function isFar(high: number, unit: string, unitSize: number): boolean {
  return unit === 'ms' && high >= FAR_END * unitSize;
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

export function decimalsFor(typical: number, unit: string): number {
  const zerosIn = (small: number): number => (small > 0 && small < 1 ? Math.min(7, -Math.floor(Math.log10(small))) : 0);
  const nines = unit === '%' ? zerosIn(100 - typical) : 0;
  return typical < 10 ? Math.max(2, 1 + zerosIn(typical)) : 1 + nines;
}

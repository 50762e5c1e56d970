import type { StudyMetric } from '../json/study-report.js';
import { columnUnit, decimalsFor, type Difference, type Estimates } from './estimate.js';
import { shownUnit, type ShownUnit } from './plots/value-axis.js';
import type { Configured } from './study-figures/labels.js';

type Row = Configured & Estimates;

export const DIFFERENCE_LEGEND = 'A difference whose interval includes 0 may be due to chance.';

/** Returns the rows that differ from a baseline in one of these metrics. */
export function comparedRows<One extends Row>(rows: readonly One[], metrics: readonly StudyMetric[]): One[] {
  return rows.filter((row) => metrics.some((metric) => differenceIn(row, metric) !== undefined));
}

export function differenceIn({ difference }: Estimates, { name }: StudyMetric): Difference | undefined {
  return difference !== undefined && Object.hasOwn(difference.estimates, name) ? difference.estimates[name] : undefined;
}

/** Returns the part of a variant's baseline that differs from the variant: its scenario, or one setting. */
export function baselineOf({
  scenario,
  settings,
  difference,
}: Row): { scenario: string } | { key: string; value: string } {
  const { from } = difference!;
  const key = Object.keys(settings).find((name) => from.settings[name] !== settings[name]);
  return from.scenario !== scenario || key === undefined
    ? { scenario: from.scenario }
    : { key, value: from.settings[key]! };
}

/** Names a table of differences, as in `Paired difference from raft`. */
export function differenceTitle(rows: readonly Row[], metrics: readonly StudyMetric[]): string {
  const baseline = baselineOf(rows[0]!);
  const name = 'key' in baseline ? `${baseline.key}=${baseline.value}` : baseline.scenario;
  const hasSeveral = new Set(rows.map(({ difference }) => JSON.stringify(difference!.from))).size > 1;
  const isPaired = rows.some((row) => metrics.some((metric) => (differenceIn(row, metric)?.pairs ?? 0) > 0));
  return `${isPaired ? 'Paired difference' : 'Difference'} from ${name}${hasSeveral ? ' with the same other settings' : ''}`;
}

/** Returns a function that formats the cells of a column of differences. */
export function differenceCells(metric: StudyMetric, rows: readonly Row[]): (row: Row) => string[] {
  const means = rows.flatMap((row) => differenceIn(row, metric)?.mean ?? []);
  const shown = columnUnit(metric, means.map(Math.abs));
  return (row) => {
    const difference = differenceIn(row, metric);
    if (difference === undefined) return ['–'];
    const { pairs } = difference;
    const fewer = pairs > 0 && pairs < row.runs ? [`${pairs} of ${row.runs} pairs`] : [];
    return [...differenceLines(difference, metric, shown), ...fewer];
  };
}

/** Formats a difference and its interval with their signs, as in `+34.1 s` and `+26.4 to +44.5`. */
export function differenceLines(
  { mean, low, high, bound }: Difference,
  { unit = '' }: StudyMetric,
  ofColumn?: ShownUnit,
): [value: string, interval: string] {
  const typical = Math.max(Math.abs(mean), Number.isFinite(high - low) ? (high - low) / 2 : 0);
  const { name, size } = ofColumn ?? shownUnit(unit, [typical]);
  const text = (value: number): string => {
    const digits = Math.abs(value / size).toFixed(decimalsFor(typical / size, ''));
    return value === 0 ? digits : `${value < 0 ? '-' : '+'}${digits}`;
  };
  const relation = bound === undefined ? '' : bound === 'lower' ? '≥ ' : '≤ ';
  const value = `${relation}${text(mean)}${unit === 'ms' ? ` ${name}` : ''}`;
  if (low === high) return [value, 'no variation'];
  if (high === Infinity) return [value, low === -Infinity ? 'no interval' : `${text(low)} or more`];
  return [value, low === -Infinity ? `${text(high)} or less` : `${text(low)} to ${text(high)}`];
}

export function includesZero({ low, high }: Difference): boolean {
  return low <= 0 && high >= 0;
}

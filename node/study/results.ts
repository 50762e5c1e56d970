import type { Estimate } from '../../report/html/estimate.js';
import { csvLine } from '../../report/csv.js';
import type { RunReport } from '../../report/json/reports.js';
import { groupsOf, type Measured } from './measured.js';
import type { Configuration, Study } from './plan.js';

export const METRICS = [
  { name: 'availability', says: 'percentage of requests served' },
  { name: 'throughput', says: 'successful requests per second' },
  { name: 'p50', says: 'median latency, in ms' },
  { name: 'p99', says: '99th-percentile latency, in ms' },
  { name: 'silence', says: 'longest time without a response, in ms' },
] as const;
export type Metric = (typeof METRICS)[number]['name'];

export function measure(report: RunReport): Readonly<Record<Metric, number | null>> {
  const { operations, throughput, latency, availability } = report;
  const asked = operations.total - operations.inFlight;
  return {
    availability: asked === 0 ? null : (100 * operations.served) / asked,
    throughput,
    p50: latency === null ? null : latency.p50 / 1_000,
    p99: latency === null ? null : latency.p99 / 1_000,
    // If the scenario sets `history: measured`, the report has no availability phases, so this metric cannot be
    // computed.
    silence: availability.length === 0 ? null : Math.max(...availability.map((phase) => phase.longestSilence)) / 1_000,
  };
}

/** The results of one scenario configuration, aggregated over all seeds. */
export interface Summed extends Configuration {
  readonly runs: number;
  readonly violations: number;
  readonly undecided: number;
  readonly estimates: Readonly<Record<Metric, Estimate | null>>;
}

export function sumUp(study: Study, measured: readonly Measured[]): readonly Summed[] {
  return groupsOf(study, measured, 'scenario').map(({ configuration, group }) => {
    const estimates = METRICS.map(({ name }) => {
      const values = group.map(({ values }) => values[name] ?? null).filter((value) => value !== null);
      return [name, estimateOf(values)] as const;
    });
    return {
      ...configuration,
      runs: group.length,
      violations: group.filter(({ verdict }) => verdict === 'violation').length,
      undecided: group.filter(({ verdict }) => verdict === 'undecided').length,
      estimates: Object.fromEntries(estimates) as unknown as Summed['estimates'],
    };
  });
}

/** The 97.5th percentile of Student's t-distribution, for 1 to 30 degrees of freedom. */
const STUDENT = [
  ...[12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.16, 2.145, 2.131],
  ...[2.12, 2.11, 2.101, 2.093, 2.086, 2.08, 2.074, 2.069, 2.064, 2.06, 2.056, 2.052, 2.048, 2.045, 2.042],
];

export function estimateOf(values: readonly number[]): Estimate | null {
  const count = values.length;
  if (count === 0) return null;
  const mean = values.reduce((sum, value) => sum + value, 0) / count;
  if (count === 1) return { mean, low: -Infinity, high: Infinity };
  const variance = values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (count - 1);
  // Beyond 30 degrees of freedom, the t value is within about 4% of its limit of 1.96, so an approximation is enough.
  const half = (STUDENT[count - 2] ?? 1.96 + 2.5 / count) * Math.sqrt(variance / count);
  return { mean, low: mean - half, high: mean + half };
}

/** Formats one CSV row per configuration, with the mean and confidence interval of each metric. */
export function* tableCsv(summed: readonly Summed[]): Generator<string> {
  const settings = settingNames({ configurations: summed });
  const columns = METRICS.flatMap(({ name }) => [name, `${name} low`, `${name} high`]);
  yield `\ufeff${csvLine(['scenario', ...settings, 'runs', 'violations', ...columns, 'undecided'])}`;
  for (const { scenario, settings: given, runs, violations, undecided, estimates } of summed) {
    const values = METRICS.flatMap(({ name }) => {
      const estimate = estimates[name];
      return estimate === null ? [null, null, null] : [estimate.mean, estimate.low, estimate.high].map(rounded);
    });
    yield csvLine([scenario, ...settings.map((name) => valueOf(given[name])), runs, violations, ...values, undecided]);
  }
}

/** Formats the raw data, with one CSV row per run. */
export function* runsCsv(study: Study, measured: readonly Measured[]): Generator<string> {
  const settings = settingNames(study);
  yield `\ufeff${csvLine(['scenario', ...settings, 'seed', 'verdict', ...METRICS.map(({ name }) => name), 'digest'])}`;
  for (const { configuration, seed, verdict, values, digest } of measured) {
    const { scenario, settings: given } = study.configurations[configuration]!;
    const metrics = METRICS.map(({ name }) => rounded(values[name] ?? null));
    yield csvLine([scenario, ...settings.map((name) => valueOf(given[name])), seed, verdict, ...metrics, digest]);
  }
}

function settingNames({ configurations }: Pick<Study, 'configurations'>): readonly string[] {
  return [...new Set(configurations.flatMap(({ settings }) => Object.keys(settings)))];
}

/** Converts a numeric setting from a string to a number, so that the CSV cell is numeric. */
function valueOf(text = ''): string | number {
  return text !== '' && Number.isFinite(Number(text)) ? Number(text) : text;
}

export function rounded(value: number | null): number | null {
  return value === null || !Number.isFinite(value) ? null : Number(value.toPrecision(7));
}

import { US_PER_MS } from '../../../engine/time.js';
import type { Estimate } from '../../../report/html/estimate.js';
import { csvLine } from '../../../report/csv.js';
import type { TimingCounts } from '../../../report/json/study-report.js';
import { mean, meanInterval } from '../../../harness/statistics.js';
import type { FailedRun } from './failed-runs.js';
import { groupsOf, type Measured } from './measured.js';
import { METRIC_NAMES, METRICS, serviceMetricsOf, type Metric, type ServiceMetric } from './metrics.js';
import { partMetricText } from './part-metrics.js';
import type { Configuration, Study } from './plan.js';
import { meanIntervalMs, timerText, timingCounts, timingOf } from './time-until.js';

/** Returns the metrics of requests, followed by the study's timers, its metrics of parts and those of time in service. */
export function metricsOf(
  study: Study,
): readonly { readonly name: string; readonly says: string; readonly unit?: string }[] {
  const { timers, partMetrics } = study;
  return [
    ...METRICS,
    ...timers.map((timer) => ({ name: timer.name, says: timerText(timer), unit: 'ms' })),
    ...partMetrics.map(({ name }) => ({ name, says: partMetricText(name) })),
    ...serviceMetricsOf(study).map(({ name, says, unit }) => ({ name, says, unit })),
  ];
}

/** The results of one scenario configuration, aggregated over all seeds. */
export interface Summed extends Configuration {
  readonly runs: number;
  readonly violations: number;
  readonly undecided: number;
  /** The number of runs that ended without measurements. They are not counted in `runs`. */
  readonly failed: number;
  /** Estimates for the built-in metrics and for each entry in `timeUntil` and `metrics`; null if no run has a value. */
  readonly estimates: Readonly<Record<Metric, Estimate | null> & Record<string, Estimate | null>>;
  /** The number of runs that have a value, by metric name. */
  readonly measuredRuns: Readonly<Record<string, number>>;
  readonly timeUntil: Readonly<Record<string, TimingCounts>>;
}

export function sumUp(
  study: Study,
  measured: readonly Measured[],
  failed: readonly FailedRun[] = [],
): readonly Summed[] {
  const failures = new Map<Configuration, number>();
  for (const { configuration } of failed) {
    const one = study.configurations[configuration]!;
    failures.set(one, (failures.get(one) ?? 0) + 1);
  }
  const { timers } = study;
  return groupsOf(study, measured, 'scenario').map(({ configuration, group }) => {
    const samples = [
      ...[...METRIC_NAMES, ...partMetricNames(study)].map((name) => ({
        name,
        values: group.map(({ values }) => values[name] ?? null),
      })),
      ...timers.map((timer) => ({
        name: timer.name,
        values: group.map((run) => meanIntervalMs(timingOf(run, timer))),
      })),
      ...serviceMetricsOf(study).map((metric) => ({
        name: metric.name,
        values: group.map((run) => serviceValue(run, metric)),
      })),
    ].map(({ name, values }) => ({ name, values: values.filter((value) => value !== null) }));
    const estimates = samples.map(({ name, values }) => [name, estimateOf(values, upperBound(name, group, study))]);
    return {
      ...configuration,
      runs: group.length,
      violations: group.filter(({ verdict }) => verdict === 'violation').length,
      undecided: group.filter(({ verdict }) => verdict === 'undecided').length,
      failed: failures.get(configuration) ?? 0,
      estimates: Object.fromEntries(estimates) as Summed['estimates'],
      measuredRuns: Object.fromEntries(samples.map(({ name, values }) => [name, values.length])),
      timeUntil: Object.fromEntries(timers.map((timer) => [timer.name, timingCounts(group, timer)])),
    };
  });
}

function partMetricNames({ partMetrics }: Study): string[] {
  return partMetrics.map(({ name }) => name);
}

function serviceValue({ service }: Measured, metric: ServiceMetric): number | null {
  return service === undefined ? null : metric.of(service);
}

/** Returns the largest possible value of a metric. Most are times, which cannot exceed the length of the run. */
function upperBound(metric: string, [run]: readonly Measured[], study: Study): number {
  const { unit } = metricsOf(study).find(({ name }) => name === metric)!;
  if (unit === '%') return 100;
  return unit === 'ms' ? (run?.load?.until ?? Infinity) / US_PER_MS : Infinity;
}

/** Estimates the mean of a quantity that lies between 0 and `max`. Returns null if there are no values. */
export function estimateOf(values: readonly number[], max = Infinity): Estimate | null {
  const count = values.length;
  if (count === 0) return null;
  const average = mean(values);
  const variance = values.reduce((sum, value) => sum + (value - average) ** 2, 0) / (count - 1);
  const { from, to } = meanInterval({ count, mean: average, variance }, max);
  return { mean: average, low: from, high: to };
}

/**
 * Formats one CSV row per configuration, with the mean and confidence interval of each metric. If runs failed, one more
 * column counts them. Scripts may read both CSV files by position, so a new kind of column goes after all others.
 */
export function* tableCsv(study: Study, summed: readonly Summed[]): Generator<string> {
  const settings = settingNames({ configurations: summed });
  const timers = study.timers.map(({ name }) => name);
  const estimateColumns = (name: string): string[] => [name, `${name} low`, `${name} high`];
  const timerColumns = timers.flatMap((name) => [
    ...estimateColumns(name),
    ...['runs measured', 'runs without mark', 'runs without start'].map((count) => `${name} ${count}`),
  ]);
  const partNames = partMetricNames(study);
  const serviceNames = serviceMetricsOf(study).map(({ name }) => name);
  const hasFailures = summed.some(({ failed }) => failed > 0);
  const columns = [
    ...METRIC_NAMES.flatMap(estimateColumns),
    'undecided',
    ...timerColumns,
    ...partNames.flatMap(estimateColumns),
    ...(hasFailures ? ['failed'] : []),
    ...serviceNames.flatMap(estimateColumns),
  ];
  yield `\ufeff${csvLine(['scenario', ...settings, 'runs', 'violations', ...columns])}`;
  for (const { scenario, settings: given, runs, violations, undecided, estimates, ...counts } of summed) {
    const cells = (name: string): (number | null)[] => {
      const { mean = null, low = null, high = null } = estimates[name] ?? {};
      return [mean, low, high].map(rounded);
    };
    const timerCells = timers.flatMap((name) => {
      const { runsWithoutMark, runsWithoutStart } = counts.timeUntil[name]!;
      return [...cells(name), counts.measuredRuns[name]!, runsWithoutMark, runsWithoutStart];
    });
    const values = [...METRIC_NAMES.flatMap(cells), undecided, ...timerCells, ...partNames.flatMap(cells)];
    const outcome = [runs, runs === 0 ? null : violations, ...values, ...(hasFailures ? [counts.failed] : [])];
    yield csvLine([
      scenario,
      ...settings.map((name) => valueOf(given[name])),
      ...outcome,
      ...serviceNames.flatMap(cells),
    ]);
  }
}

const TIMING_COUNTS = ['starts', 'intervals', 'unfinished'] as const;

/** Formats the raw data, with one CSV row per run. If runs failed, one more column has their errors. */
export function* runsCsv(study: Study, runs: readonly (Measured | FailedRun)[]): Generator<string> {
  const settings = settingNames(study);
  const timerColumns = study.timers.flatMap(({ name }) => [name, ...TIMING_COUNTS.map((count) => `${name} ${count}`)]);
  const serviceMetrics = serviceMetricsOf(study);
  const serviceColumns = serviceMetrics.map(({ name }) => name);
  const columns = [...METRIC_NAMES, 'digest', ...timerColumns, ...partMetricNames(study)];
  const errorColumn = runs.some((run) => 'error' in run) ? ['error'] : [];
  yield `\ufeff${csvLine(['scenario', ...settings, 'seed', 'verdict', ...columns, ...errorColumn, ...serviceColumns])}`;
  for (const run of runs) {
    const { scenario, settings: given } = study.configurations[run.configuration]!;
    const point = [scenario, ...settings.map((name) => valueOf(given[name])), run.seed];
    if ('error' in run) {
      yield csvLine([
        ...point,
        'failed',
        ...columns.map(() => null),
        run.error.message,
        ...serviceColumns.map(() => null),
      ]);
      continue;
    }
    const timerCells = study.timers.flatMap((timer) => {
      const timing = timingOf(run, timer);
      return [rounded(meanIntervalMs(timing)), ...TIMING_COUNTS.map((count) => timing?.[count] ?? null)];
    });
    const cell = (name: string): number | null => rounded(run.values[name] ?? null);
    const values = [...METRIC_NAMES.map(cell), run.digest, ...timerCells, ...partMetricNames(study).map(cell)];
    const serviceCells = serviceMetrics.map((metric) => rounded(serviceValue(run, metric)));
    yield csvLine([...point, run.verdict, ...values, ...errorColumn.map(() => null), ...serviceCells]);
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

import { US_PER_MS } from '../../../engine/time.js';
import type { Estimate } from '../../../report/html/estimate.js';
import { csvLine } from '../../../report/csv.js';
import type { StudyMetric, TimingCounts } from '../../../report/json/study-report.js';
import { mean, meanInterval, wilson, Z_95 } from '../../../harness/statistics.js';
import type { FailedRun } from './failed-runs.js';
import { countMetricsOf } from './fleet/count-metrics.js';
import { groupsOf, type Measured } from './measured.js';
import { METRIC_NAMES, METRICS, type Metric } from './metrics.js';
import { partMetricText } from './part-metrics.js';
import type { Configuration, Study } from './plan.js';
import { serviceMetricsOf, type DerivedMetric } from './service-metrics.js';
import { meanIntervalMs, timerText, timingCounts, timingOf } from './time-until.js';

/** Returns the metrics of requests, followed by the study's timers, its metrics of parts and those of time in service. */
function runMetricsOf(study: Study, measured: readonly Measured[]): readonly DerivedMetric<Measured>[] {
  const saved = (name: string) => (run: Measured) => run.values[name] ?? null;
  return [
    ...METRICS.map((metric) => ({ ...metric, of: saved(metric.name) })),
    ...study.timers.map((timer) => ({
      name: timer.name,
      says: timerText(timer),
      unit: 'ms',
      of: (run: Measured) => meanIntervalMs(timingOf(run, timer)),
    })),
    ...study.partMetrics.map(({ name }) => ({ name, says: partMetricText(name), of: saved(name) })),
    ...serviceMetricsOf(study, measured),
  ];
}

/** Describes the metrics of the runs, followed by those of the direct count. */
export function metricsOf(study: Study, measured: readonly Measured[] = []): readonly StudyMetric[] {
  return [...runMetricsOf(study, measured), ...countMetricsOf(study)].map(
    ({ of: _, isProportion: __, ...metric }) => metric,
  );
}

/** The results of one scenario configuration, aggregated over all seeds. */
export interface Summed extends Configuration {
  readonly runs: number;
  /** The number of placements that were counted directly, if the study has a trace. */
  readonly placements?: number;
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
  const metrics = runMetricsOf(study, measured);
  return groupsOf(study, measured, 'scenario').map(({ configuration, group }, index) => {
    const { counts = [] } = study.replays?.[index] ?? {};
    const samples = [
      ...metrics.map((metric) => sampleOf(metric, group, group[0]?.load?.until)),
      ...countMetricsOf(study).map((metric) => sampleOf(metric, counts, counts[0]?.until, counts.length === 1)),
    ];
    const estimates = samples.map(({ name, estimate }) => [name, estimate]);
    return {
      ...configuration,
      runs: group.length,
      ...(counts.length > 0 && { placements: counts.length }),
      violations: group.filter(({ verdict }) => verdict === 'violation').length,
      undecided: group.filter(({ verdict }) => verdict === 'undecided').length,
      failed: failures.get(configuration) ?? 0,
      estimates: Object.fromEntries(estimates) as Summed['estimates'],
      measuredRuns: Object.fromEntries(samples.map(({ name, count }) => [name, count])),
      timeUntil: Object.fromEntries(timers.map((timer) => [timer.name, timingCounts(group, timer)])),
    };
  });
}

function partMetricNames({ partMetrics }: Study): string[] {
  return partMetrics.map(({ name }) => name);
}

/**
 * @param until the length of a run, which no time can exceed
 * @param isExact true if the sources are all that there are, rather than a sample
 */
function sampleOf<Source>(
  { name, unit, of, isProportion }: DerivedMetric<Source>,
  sources: readonly Source[],
  until = Infinity,
  isExact = false,
): { readonly name: string; readonly count: number; readonly estimate: Estimate | null } {
  const values = sources.map(of).filter((value) => value !== null);
  const count = values.length;
  const average = mean(values);
  if (count > 0 && isExact) return { name, count, estimate: { mean: average, low: average, high: average } };
  if (count > 0 && isProportion) {
    const { from, to } = wilson(values.filter((value) => value > 0).length, count, Z_95);
    return {
      name,
      count,
      estimate: { mean: average, low: Math.min(average, 100 * from), high: Math.max(average, 100 * to) },
    };
  }
  const max = unit === '%' ? 100 : unit === 'ms' ? until / US_PER_MS : Infinity;
  return { name, count, estimate: estimateOf(values, max) };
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
export function* tableCsv(
  study: Study,
  summed: readonly Summed[],
  measured: readonly Measured[] = [],
): Generator<string> {
  const settings = settingNames({ configurations: summed });
  const timers = study.timers.map(({ name }) => name);
  const estimateColumns = (name: string): string[] => [name, `${name} low`, `${name} high`];
  const timerColumns = timers.flatMap((name) => [
    ...estimateColumns(name),
    ...['runs measured', 'runs without mark', 'runs without start'].map((count) => `${name} ${count}`),
  ]);
  const partNames = partMetricNames(study);
  const serviceNames = [...serviceMetricsOf(study, measured), ...countMetricsOf(study)].map(({ name }) => name);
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
  const serviceMetrics = serviceMetricsOf(
    study,
    runs.filter((run) => 'verdict' in run),
  );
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
    const serviceCells = serviceMetrics.map((metric) => rounded(metric.of(run)));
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
  if (value === null || !Number.isFinite(value)) return null;
  // One second of downtime in a year must not read as 100 %.
  const hasManyNines = value > 99.999 && value < 100;
  return Number(value.toPrecision(hasManyNines ? 12 : 7));
}

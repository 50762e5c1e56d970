import { definedFields } from '../../../base/maps.js';
import { US_PER_MS, type Micros } from '../../../engine/time.js';
import type { Estimate, Estimates } from '../../../analysis/report/html/estimate.js';
import { csvLine } from '../../../analysis/report/csv.js';
import { OBSERVED_DOWNTIME } from '../../../analysis/report/json/observed-downtime.js';
import type { StudyMetric, TimingCounts } from '../../../analysis/report/json/study-report.js';
import { observedTime, unobservedTime } from './estimator/counted-estimates.js';
import { pooledPercentiles } from './estimator/distributions.js';
import { durabilityEstimates, meanTimeToLossOf, MTTDL } from './estimator/durability-estimates.js';
import { mapEstimate, proportionOf, weightedEstimate } from './estimator/intervals.js';
import { weightsOf } from './estimator/strata.js';
import { quantileEstimate } from './estimator/timer-estimates.js';
import { uptimeEstimates, type EstimatesByName } from './estimator/uptime-estimates.js';
import type { FailedRun } from './failed-runs.js';
import { countMetricsOf, type CountMetric } from './fleet/count-metrics.js';
import type { Replay } from './fleet/replay.js';
import { placementColumns } from './fleet/placement-columns.js';
import { groupsOf, hasOverdue, meanPeriod, type Measured } from './measured.js';
import { METRIC_NAMES, METRICS, type Metric } from './metrics.js';
import { partMetricText } from './part-metrics.js';
import type { Configuration, Study } from './plan.js';
import { eventEffectOn } from './seeds/event-effects.js';
import { allowingForUnseen } from './seeds/few-values.js';
import { serviceMetricsOf, type DerivedMetric } from './service-metrics.js';
import {
  meanIntervalMs,
  percentilesOf,
  timerText,
  timingCounts,
  timingOf,
  waitedMs,
  weightedTimings,
} from './time-until.js';

/** Returns the metrics of requests, followed by the study's timers, its metrics of parts and those of time in service. */
export function runMetricsOf(study: Study, measured: readonly Measured[]): readonly DerivedMetric<Measured>[] {
  const saved = (name: string) => (run: Measured) => run.values[name] ?? null;
  return [
    ...METRICS.map((metric) => ({ ...metric, of: saved(metric.name) })),
    ...study.timers.map((timer) => ({
      name: timer.name,
      says: timerText(timer),
      unit: 'ms',
      of: (run: Measured) => meanIntervalMs(timingOf(run, timer)) ?? waitedMs(timingOf(run, timer)),
    })),
    ...study.partMetrics.map(({ name }) => ({ name, says: partMetricText(name), of: saved(name) })),
    ...serviceMetricsOf(study, measured),
    ...lastMetricsOf(study),
  ];
}

/** The metrics in the last columns of the CSV files. */
const LAST_METRICS: readonly DerivedMetric<Measured>[] = [
  {
    name: 'messages per operation',
    says: "messages per successful request, including heartbeats and the clients' own",
    unit: '',
    of: ({ messagesPerOperation = null }) => messagesPerOperation,
  },
  {
    name: 'network messages per operation',
    says: 'messages per successful request, without those that a node sends to itself',
    unit: '',
    of: ({ networkMessagesPerOperation = null }) => networkMessagesPerOperation,
  },
  {
    name: 'unanswered',
    says: 'percentage of requests that were still waiting at the end',
    unit: '%',
    of: ({ unanswered }) => (unanswered === undefined ? null : 100 * unanswered.all),
  },
];

/** Studies could name timers before these metrics existed, so a timer keeps its name. */
function lastMetricsOf({ timers }: Study): readonly DerivedMetric<Measured>[] {
  return LAST_METRICS.filter((metric) => timers.every(({ name }) => name !== metric.name));
}

/** This metric has no value for a single run. */
const MEAN_TIME_TO_LOSS: StudyMetric = {
  name: MTTDL,
  says: 'mean time to data loss, the time at risk divided by the number of losses, in ms',
  unit: 'ms',
  table: 'durability',
};

const OF_OBSERVED_TIME: StudyMetric = {
  name: OBSERVED_DOWNTIME,
  says: 'total length of the outages in the observed time, in ms',
  unit: 'ms',
  table: 'service',
};

/** Returns the metrics of a whole configuration: those of the direct count, and of durability. */
function configurationMetricsOf(study: Study, ofRuns: readonly StudyMetric[]): readonly StudyMetric[] {
  const hasWipes = ofRuns.some(({ table }) => table === 'durability');
  const hasGaps = study.replays?.some(({ count }) => unobservedTime(count) > 0) === true;
  return [...(hasGaps ? [OF_OBSERVED_TIME] : []), ...(hasWipes ? [MEAN_TIME_TO_LOSS] : []), ...countMetricsOf(study)];
}

/** Describes the metrics of the runs, followed by those of whole configurations. */
export function metricsOf(study: Study, measured: readonly Measured[] = []): readonly StudyMetric[] {
  const ofRuns = runMetricsOf(study, measured);
  const percentiles = percentilesOf(study);
  const withPercentiles = ofRuns.flatMap((metric): StudyMetric[] => [
    metric,
    ...percentiles.filter(({ timer }) => timer.name === metric.name),
  ]);
  return [...withPercentiles, ...configurationMetricsOf(study, ofRuns)].map((metric) => ({
    name: metric.name,
    says: metric.says,
    ...definedFields(metric, ['unit', 'table', 'slice', 'percentile']),
  }));
}

/** The results of one scenario configuration, aggregated over all seeds. */
export interface Summed extends Configuration, Pick<Estimates, 'difference'> {
  readonly runs: number;
  /** The number of placements that were counted directly, if the study has a trace. */
  readonly placements?: number;
  /** True if those are all possible placements, each counted once. */
  readonly isExact?: boolean;
  /** The mean percentage of the trace in which some member or link of a placement was unobserved, if there is any. */
  readonly unobserved?: number;
  /** With a trace, the mean time for which the log shows whether there was a quorum, in microseconds. */
  readonly observedTime?: number;
  /** The number of replicas of each key, if a group has more nodes than that. */
  readonly replicas?: number;
  /** The mean start and end of the period that the runs measured, in microseconds. */
  readonly period?: { readonly from: number; readonly to: number };
  /** True if at least 1 % of the requests had waited past the threshold of an outage when the runs ended. */
  readonly hasOverdue?: boolean;
  readonly violations: number;
  readonly undecided: number;
  /** The number of runs that ended without measurements. They are not counted in `runs`. */
  readonly failed: number;
  /**
   * Estimates for the built-in metrics and for each entry in `timeUntil` and `metrics`; null if no run has a value. Without a
   * loss, a mean time to data loss has only a `low` end, and the rest is Infinity. Each entry in `timeUntil` also has percentiles,
   * such as `new leader median`, and has the `bound` `lower` where runs that never reached the mark decide the result.
   */
  readonly estimates: Readonly<Record<Metric, Estimate | null> & Record<string, Estimate | null>>;
  /** The number of runs that have a value or a bound, by metric name. */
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
    const replay = study.replays?.[index];
    const weights = weightsOf(replay, group);
    const combined = combinedEstimates(replay, group);
    const until = group[0]?.load?.until;
    const plain = metrics.map((metric) => sampleOf(metric, weights, until));
    const ofRuns = replay === undefined ? widened(study, metrics, plain, until) : plain;
    const timeUntil = new Map(timers.map((timer) => [timer.name, timingCounts(group, timer)]));
    const samples = [
      ...metrics.map((metric, i) => {
        const sample = ofRuns[i]!;
        // A timer may have the name of a metric of service.
        const counts = timeUntil.get(metric.name);
        if (counts !== undefined) return counts.runsWithoutMark > 0 ? asLowerBound(sample) : sample;
        const estimate = combined[metric.name];
        return estimate === undefined ? sample : { ...sample, estimate, count: estimate === null ? 0 : group.length };
      }),
      ...percentilesOf(study).map(({ name, timer, percentile }) => ({
        name,
        count: group.length - timeUntil.get(timer.name)!.runsWithoutStart,
        estimate: quantileEstimate(weightedTimings(weights, timer), percentile.fraction),
      })),
      ...configurationMetricsOf(study, metrics).map((metric) => configurationSample(metric, replay, group, combined)),
    ];
    const estimates = samples.map(({ name, estimate }) => [name, estimate]);
    return {
      ...configuration,
      runs: group.length,
      ...(replay && factsOfCount(replay)),
      ...meanPeriod(group),
      ...(hasOverdue(group) && { hasOverdue: true }),
      violations: group.filter(({ verdict }) => verdict === 'violation').length,
      undecided: group.filter(({ verdict }) => verdict === 'undecided').length,
      failed: failures.get(configuration) ?? 0,
      estimates: Object.fromEntries(estimates) as Summed['estimates'],
      measuredRuns: Object.fromEntries(samples.map(({ name, count }) => [name, count])),
      timeUntil: Object.fromEntries(timeUntil),
    };
  });
}

function factsOfCount(
  replay: Replay,
): Pick<Summed, 'placements' | 'isExact' | 'unobserved' | 'observedTime' | 'replicas'> {
  const { placements, isExact, until } = replay.count;
  const unobserved = (100 * unobservedTime(replay.count)) / until;
  return {
    ...(placements.length > 0 && { placements: placements.length }),
    ...(placements.length > 1 && isExact && { isExact }),
    ...(unobserved > 0 && { unobserved }),
    observedTime: observedTime(replay.count),
    ...definedFields(replay, ['replicas']),
  };
}

function partMetricNames({ partMetrics }: Study): string[] {
  return partMetrics.map(({ name }) => name);
}

interface Sample {
  readonly name: string;
  /** The number of runs or placements that have a value. */
  readonly count: number;
  readonly estimate: Estimate | null;
}

function asLowerBound(sample: Sample): Sample {
  return { ...sample, estimate: sample.estimate && { ...sample.estimate, high: Infinity, bound: 'lower' } };
}

/** Returns the estimates that are not means over the runs. */
export function combinedEstimates(replay: Replay | undefined, runs: readonly Measured[]): EstimatesByName {
  if (replay !== undefined)
    return {
      ...uptimeEstimates(replay, runs),
      ...durabilityEstimates(replay, runs),
      ...pooledPercentiles(replay, runs),
    };
  const lossTimes = runs.flatMap(({ dataLostAt }) => (dataLostAt === undefined ? [] : [dataLostAt]));
  return { [MTTDL]: meanTimeToLossOf(lossTimes, runs[0]?.load?.until ?? 0) };
}

function configurationSample(
  metric: StudyMetric | CountMetric,
  replay: Replay | undefined,
  runs: readonly Measured[],
  combined: EstimatesByName,
): Sample {
  const { name } = metric;
  if (!('estimate' in metric))
    return { name, count: combined[name] ? runs.length : 0, estimate: combined[name] ?? null };
  if (replay?.isCounted !== true || replay.count.placements.length === 0) return { name, count: 0, estimate: null };
  const { count } = replay;
  return { name, count: metric.valuesIn?.(count) ?? count.placements.length, estimate: metric.estimate(count) };
}

/** Widens the intervals of the metrics that a few events decide. `samples` has one entry for each metric. */
function widened(study: Study, metrics: readonly StudyMetric[], samples: readonly Sample[], until?: Micros): Sample[] {
  const meanOf = (name: string): number | undefined => samples.find((sample) => sample.name === name)?.estimate?.mean;
  return metrics.map((metric, i) => {
    const { name, count, estimate } = samples[i]!;
    if (estimate === null) return { name, count, estimate };
    const amount = eventEffectOn(study, metric, estimate.mean, meanOf);
    return { name, count, estimate: allowingForUnseen(estimate, count, { amount, max: limitOf(metric.unit, until) }) };
  });
}

/** @param until the length of a run, which no time can exceed */
function limitOf(unit: string | undefined, until: Micros = Infinity): number {
  return unit === '%' ? 100 : unit === 'ms' ? until / US_PER_MS : Infinity;
}

function sampleOf(
  { name, unit, of, isProportion }: DerivedMetric<Measured>,
  weights: ReadonlyMap<Measured, number>,
  until: Micros | undefined,
): Sample {
  const samples = [...weights].flatMap(([run, weight]) => {
    const value = of(run);
    return value === null ? [] : { value, weight };
  });
  const count = samples.length;
  if (count > 0 && isProportion) {
    const fraction = proportionOf(samples.filter(({ value }) => value > 0).length, count);
    return { name, count, estimate: mapEstimate(fraction, (value) => 100 * value) };
  }
  return { name, count, estimate: weightedEstimate(samples, limitOf(unit, until)) };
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
  const ofRuns = serviceMetricsOf(study, measured);
  const serviceMetrics = [...ofRuns, ...configurationMetricsOf(study, ofRuns)];
  const serviceNames = [...serviceMetrics, ...lastMetricsOf(study)].map(({ name }) => name);
  const hasFailures = summed.some(({ failed }) => failed > 0);
  const hasUnobserved = summed.some(({ unobserved }) => unobserved !== undefined);
  const percentiles = percentilesOf(study).map(({ name }) => name);
  const columns = [
    ...METRIC_NAMES.flatMap(estimateColumns),
    'undecided',
    ...timerColumns,
    ...partNames.flatMap(estimateColumns),
    ...(hasFailures ? ['failed'] : []),
    ...serviceNames.flatMap(estimateColumns),
    ...(hasUnobserved ? ['observed time', 'unobserved'] : []),
    ...percentiles.flatMap(estimateColumns),
    ...(timers.length > 0 ? ['lower bounds'] : []),
  ];
  yield `\ufeff${csvLine(['scenario', ...settings, 'runs', 'violations', ...columns])}`;
  for (const { scenario, settings: given, runs, violations, undecided, estimates, ...counts } of summed) {
    const cells = (name: string): (number | null)[] => {
      const { mean = null, low = null, high = null } = estimates[name] ?? {};
      return [mean, low, high].map(rounded);
    };
    const timerCells = timers.flatMap((name) => {
      const { runsWithoutMark, runsWithoutStart } = counts.timeUntil[name]!;
      return [...cells(name), counts.measuredRuns[name]! - runsWithoutMark, runsWithoutMark, runsWithoutStart];
    });
    const values = [...METRIC_NAMES.flatMap(cells), undecided, ...timerCells, ...partNames.flatMap(cells)];
    const outcome = [runs, runs === 0 ? null : violations, ...values, ...(hasFailures ? [counts.failed] : [])];
    const lowerBounds = [...timers, ...percentiles].filter((name) => estimates[name]?.bound === 'lower');
    yield csvLine([
      scenario,
      ...settings.map((name) => valueOf(given[name])),
      ...outcome,
      ...serviceNames.flatMap(cells),
      ...(hasUnobserved ? [(counts.observedTime ?? NaN) / US_PER_MS, counts.unobserved ?? 0].map(rounded) : []),
      ...percentiles.flatMap(cells),
      ...(timers.length > 0 ? [lowerBounds.join('; ')] : []),
    ]);
  }
}

const TIMING_COUNTS = ['starts', 'intervals', 'unfinished'] as const;

/** Formats the raw data, with one CSV row per run. If runs failed, one more column has their errors. */
export function* runsCsv(study: Study, runs: readonly (Measured | FailedRun)[]): Generator<string> {
  const settings = settingNames(study);
  const timerColumns = study.timers.flatMap(({ name }) => [name, ...TIMING_COUNTS.map((count) => `${name} ${count}`)]);
  const measured = runs.filter((run) => 'verdict' in run);
  const serviceMetrics = serviceMetricsOf(study, measured);
  const ofPlacement = placementColumns(study, measured);
  const waits = study.timers.map((timer) => ({
    name: `${timer.name} at least`,
    of: (run: Measured) => waitedMs(timingOf(run, timer)),
  }));
  const last = [...lastMetricsOf(study), ...waits];
  const serviceColumns = [...serviceMetrics, ...ofPlacement, ...last].map(({ name }) => name);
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
    const serviceCells = [
      ...serviceMetrics.map((metric) => rounded(metric.of(run))),
      ...ofPlacement.map(({ of }) => of(run)),
      ...last.map(({ of }) => rounded(of(run))),
    ];
    yield csvLine([...point, run.verdict, ...values, ...errorColumn.map(() => null), ...serviceCells]);
  }
}

export function settingNames({ configurations }: Pick<Study, 'configurations'>): readonly string[] {
  return [...new Set(configurations.flatMap(({ settings }) => Object.keys(settings)))];
}

/** Converts a numeric setting from a string to a number, so that the CSV cell is numeric. */
export function valueOf(text = ''): string | number {
  return text !== '' && Number.isFinite(Number(text)) ? Number(text) : text;
}

export function rounded(value: number | null): number | null {
  if (value === null || !Number.isFinite(value)) return null;
  // One second of downtime in a year must not read as 100 %.
  const hasManyNines = value > 99.999 && value < 100;
  return Number(value.toPrecision(hasManyNines ? 12 : 7));
}

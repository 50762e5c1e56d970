import { US_PER_MS } from '../../../engine/time.js';
import { mean, TRUSTED_VALUES_MIN } from '../../../harness/statistics.js';
import { csvLine } from '../../../analysis/report/csv.js';
import { configurationText, varyingSettings } from '../../../analysis/report/html/configuration-text.js';
import { uptimeBounds, type Difference, type Estimate } from '../../../analysis/report/html/estimate.js';
import { OBSERVED_DOWNTIME } from '../../../analysis/report/json/observed-downtime.js';
import { addedCorrelation, cancelsCount, type RunPair } from './estimator/added-difference.js';
import { observedTime } from './estimator/counted-estimates.js';
import { correlationOf, differenceOfEstimates, meanDifference, scatterOf } from './estimator/difference-intervals.js';
import { mapEstimate, spanning } from './estimator/intervals.js';
import { weightsOf } from './estimator/strata.js';
import { lengthsOf } from './estimator/timer-estimates.js';
import { usesCount } from './estimator/uptime-estimates.js';
import type { Replay } from './fleet/replay.js';
import { groupsOf, type Measured } from './measured.js';
import type { Configuration, Study, Timer } from './plan.js';
import { combinedEstimates, rounded, runMetricsOf, settingNames, valueOf, type Summed } from './results.js';
import { eventEffectOn } from './seeds/event-effects.js';
import type { DerivedMetric } from './service-metrics.js';
import { percentilesOf, timingOf } from './time-until.js';

/** One configuration of a comparison. */
interface Side {
  readonly row: Summed;
  readonly runs: readonly Measured[];
  readonly replay: Replay | undefined;
}

interface Comparison {
  readonly study: Study;
  readonly variant: Side;
  readonly baseline: Side;
  /** The runs that have the same seed and placement. Empty if the configurations simulate different placements. */
  readonly pairs: readonly RunPair[];
}

/**
 * Adds to each variant its differences from the first one. The variants are the values of the setting `protocol`, or else the
 * scenarios or protocols that the study lists, or else the values of the first setting. All other settings stay equal.
 */
export function withDifferences(study: Study, measured: readonly Measured[], rows: readonly Summed[]): Summed[] {
  const sides = groupsOf(study, measured, 'scenario').map(({ group }, index): Side => ({
    row: rows[index]!,
    runs: group,
    replay: study.replays?.[index],
  }));
  const metrics = runMetricsOf(study, measured).filter(isCompared);
  const baselineOf = baselines(rows);
  const byName = new Map(sides.toReversed().map((side) => [configurationText(side.row), side]));
  return sides.map((variant) => {
    const from = baselineOf(variant.row);
    const baseline = byName.get(configurationText(from))!;
    if (baseline.row === variant.row) return variant.row;
    const comparison = { study, variant, baseline, pairs: pairsOf(variant, baseline) };
    const all = { ...meanDifferences(comparison, metrics), ...percentileDifferences(comparison) };
    const known = Object.entries(all).flatMap(([name, difference]) => {
      const bounded = difference && withBound(difference, variant.row.estimates[name], baseline.row.estimates[name]);
      return bounded === null ? [] : [[name, bounded] as const];
    });
    return { ...variant.row, difference: { from, estimates: Object.fromEntries(known) } };
  });
}

function isCompared({ table, slice }: DerivedMetric<Measured>): boolean {
  return slice === undefined && (table === undefined || table === 'service');
}

type Named = Pick<Configuration, 'scenario' | 'settings'>;

function baselines(rows: readonly Named[]): (row: Named) => Named {
  const [first] = rows;
  const varying = varyingSettings(rows);
  const hasSeveralScenarios = rows.some(({ scenario }) => scenario !== first!.scenario);
  const key = varying.includes('protocol') ? 'protocol' : hasSeveralScenarios ? undefined : varying[0];
  return ({ scenario, settings }) =>
    key === undefined
      ? { scenario: first!.scenario, settings }
      : { scenario, settings: { ...settings, [key]: first!.settings[key]! } };
}

function pairsOf(variant: Side, baseline: Side): RunPair[] {
  // Configurations with the same fleet and quorums share one count, and so choose the same placements.
  if (variant.replay?.count !== baseline.replay?.count) return [];
  const bySeed = new Map(baseline.runs.map((run) => [run.seed, run]));
  return variant.runs.flatMap((run) => {
    const other = bySeed.get(run.seed);
    return other === undefined ? [] : { seed: run.seed, variant: run, baseline: other };
  });
}

/** A lower bound minus a value is a lower bound, and the reverse is an upper bound. Two bounds say nothing. */
function withBound(difference: Difference, variant?: Estimate | null, baseline?: Estimate | null): Difference | null {
  if (variant?.bound !== undefined)
    return baseline?.bound === undefined ? { ...difference, high: Infinity, bound: 'lower' } : null;
  return baseline?.bound === undefined ? difference : { ...difference, low: -Infinity, bound: 'upper' };
}

type Differences = Record<string, Difference | null>;

function meanDifferences(comparison: Comparison, metrics: readonly DerivedMetric<Measured>[]): Differences {
  const { study, variant, baseline, pairs } = comparison;
  const sides = [variant, baseline];
  const combined = new Set(sides.flatMap(({ replay, runs }) => Object.keys(combinedEstimates(replay, runs))));
  // In a scenario, the time in service ends with the run, so it cannot be compared if a violation ended some runs.
  const isCutShort = variant.replay === undefined && sides.some(({ row }) => uptimeBounds(row) !== null);
  const differenceOf = (metric: DerivedMetric<Measured>): Difference | null => {
    if (isCutShort && metric.table === 'service') return null;
    const isMeanOfRuns = !combined.has(metric.name) || study.timers.some(({ name }) => name === metric.name);
    return isMeanOfRuns && pairs.length > 0 ? pairedMean(comparison, metric) : ofEstimates(comparison, metric.name);
  };
  const all = Object.fromEntries(metrics.map((metric) => [metric.name, differenceOf(metric)]));
  if (!combined.has('added')) return all;
  return {
    ...all,
    [OBSERVED_DOWNTIME]: ofEstimates(comparison, OBSERVED_DOWNTIME),
    ...ofSharedCount(comparison, metrics),
  };
}

/** Subtracts the configurations' own estimates. Without a correlation, they count as independent. */
function ofEstimates({ variant, baseline, pairs }: Comparison, name: string, correlation?: number): Difference | null {
  const own = variant.row.estimates[name];
  const other = baseline.row.estimates[name];
  if (!own || !other) return null;
  return { ...differenceOfEstimates(own, other, correlation), pairs: correlation === undefined ? 0 : pairs.length };
}

function pairedMean(comparison: Comparison, metric: DerivedMetric<Measured>): Difference | null {
  const { study, variant, baseline, pairs } = comparison;
  const differences = [...weightsOf(variant.replay, pairs)].flatMap(([pair, weight]) => {
    const own = metric.of(pair.variant);
    const other = metric.of(pair.baseline);
    return own === null || other === null ? [] : { value: own - other, weight };
  });
  if (differences.length === 0) return null;
  const plain = meanDifference(differences);
  const restsOnEvents = [variant, baseline].some(
    ({ row: { estimates } }) =>
      eventEffectOn(study, metric, estimates[metric.name]!.mean, (name) => estimates[name]?.mean) !== 0,
  );
  // A few seeds may have missed an outcome of either side, and agree on their difference by accident. The sides' own intervals
  // allow for that.
  const isDoubtful = variant.replay === undefined && differences.length < TRUSTED_VALUES_MIN && restsOnEvents;
  const independent = isDoubtful ? ofEstimates(comparison, metric.name) : null;
  return { ...spanning(plain, independent ?? plain), pairs: differences.length };
}

/** Returns the differences in which the time without a quorum cancels, together with its error. */
function ofSharedCount(comparison: Comparison, metrics: readonly DerivedMetric<Measured>[]): Differences {
  const { variant, baseline, pairs } = comparison;
  const { replay } = variant;
  const areCounted = [variant, baseline].every((side) => side.replay && usesCount(side.replay, side.runs));
  const hasOwnNames = metrics.filter(({ name, table }) => table === 'service' && OF_SHARED_COUNT.includes(name));
  if (replay === undefined || pairs.length === 0 || !areCounted || hasOwnNames.length < OF_SHARED_COUNT.length)
    return {};
  const added = ofEstimates(comparison, 'added', addedCorrelation(replay, pairs));
  if (added === null || !cancelsCount(replay, [...variant.runs, ...baseline.runs])) return { added };
  const observed = observedTime(replay.count) || replay.count.until;
  const uptime = { ...mapEstimate(added, (timeMs) => (-100 * timeMs * US_PER_MS) / observed), pairs: added.pairs };
  const ofObserved = OBSERVED_DOWNTIME in variant.row.estimates && { [OBSERVED_DOWNTIME]: added };
  return { added, downtime: added, ...ofObserved, uptime, quorum: null };
}

/** The metrics that `ofSharedCount` replaces, unless a timer has taken one of their names. */
const OF_SHARED_COUNT: readonly string[] = ['added', 'downtime', 'uptime', 'quorum'];

function percentileDifferences(comparison: Comparison): Differences {
  const entries = percentilesOf(comparison.study).map(({ name, timer }) => [
    name,
    ofEstimates(comparison, name, percentileCorrelation(comparison, name, timer)),
  ]);
  return Object.fromEntries(entries) as Differences;
}

/** Two percentiles are correlated as far as the same seeds fall below both. A few pairs cannot show that. */
function percentileCorrelation(
  { variant, baseline, pairs }: Comparison,
  name: string,
  timer: Timer,
): number | undefined {
  const fractionBelow = (run: Measured, { row }: Side): number => {
    const lengths = lengthsOf(timingOf(run, timer)!);
    return mean(lengths.map((lengthUs) => Number(lengthUs / US_PER_MS <= row.estimates[name]!.mean)));
  };
  const started = pairs.filter((pair) =>
    [pair.variant, pair.baseline].every((run) => timingOf(run, timer)!.starts > 0),
  );
  if (started.length < TRUSTED_VALUES_MIN) return undefined;
  const fractions = started.map(
    (pair) => [fractionBelow(pair.variant, variant), fractionBelow(pair.baseline, baseline)] as const,
  );
  // The ends of a percentile's interval are single values, which are too coarse to cancel each other.
  return Math.min(PERCENTILE_CORRELATION_MAX, correlationOf(scatterOf(fractions)));
}

const PERCENTILE_CORRELATION_MAX = 0.9;

/** Formats one CSV row for each difference. */
export function* differencesCsv(rows: readonly Summed[]): Generator<string> {
  const settings = settingNames({ configurations: rows });
  const columns = ['compared with', 'metric', 'difference', 'difference low', 'difference high', 'bound', 'pairs'];
  yield `\ufeff${csvLine(['scenario', ...settings, ...columns])}`;
  for (const { scenario, settings: given, difference } of rows) {
    if (difference === undefined) continue;
    const variant = [scenario, ...settings.map((name) => valueOf(given[name])), configurationText(difference.from)];
    for (const [metric, { mean: value, low, high, bound = null, pairs }] of Object.entries(difference.estimates))
      yield csvLine([...variant, metric, ...[value, low, high].map(rounded), bound, pairs]);
  }
}

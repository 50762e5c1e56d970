import { US_PER_MS } from '../../../../engine/time.js';
import { quantileInterval } from '../../../../harness/experiment/binomial.js';
import { weightedQuantiles } from '../../../../harness/statistics.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import type { Timing } from '../mark-timer.js';
import { effectiveCount, type Weighted } from './intervals.js';

/** The timing of one run, with the weight of that run. */
export interface WeightedTiming {
  readonly timing: Timing;
  readonly weight: number;
}

/** The length of an interval in microseconds. An unfinished one is at least that long. */
export interface IntervalSample extends Weighted {
  readonly isUnfinished: boolean;
}

/** Sums of weights such as 1/40 have rounding errors, which must not select the next rank. */
const ROUNDING = 1e-9;

/** True if the timer started, but the run ended before any mark followed. */
export function neverFinished({ starts, intervals }: Timing): boolean {
  return starts > 0 && intervals === 0;
}

/** Returns the lengths that stand for a run: its complete intervals, or else the time for which it waited in vain. */
export function lengthsOf(timing: Timing): readonly number[] {
  return neverFinished(timing) ? timing.waitedUs : timing.lengthsUs;
}

/** Pools the intervals of all runs. A run's weight is divided among its intervals, as it is in the mean. */
export function intervalSamples(runs: readonly WeightedTiming[]): IntervalSample[] {
  return runs.flatMap(({ timing, weight }) =>
    lengthsOf(timing).map((value, _, { length }) => ({
      value,
      weight: weight / length,
      isUnfinished: neverFinished(timing),
    })),
  );
}

/**
 * Estimates a quantile of the intervals in milliseconds, or returns null if no timer started.
 *
 * An unfinished interval lies between its length so far and infinity, and the quantile is exact if both give the same. For example,
 * if 3 of 40 runs wait in vain for longer than the others take, the median is exact, and the 95th percentile is a lower bound.
 * The intervals of one run may depend on each other, so the confidence interval counts only the runs.
 */
export function quantileEstimate(runs: readonly WeightedTiming[], fraction: number): Estimate | null {
  const started = runs.filter(({ timing }) => timing.starts > 0);
  if (started.length === 0) return null;
  const samples = intervalSamples(started);
  const atLeast = weightedQuantiles(samples);
  const atMost = weightedQuantiles(samples.map((one) => (one.isUnfinished ? { ...one, value: Infinity } : one)));
  const count = effectiveCount(started);
  const ranks = Array.from({ length: count }, (_, index) => (index + 0.5) / count);
  const { from, to } = quantileInterval(ranks, fraction);
  const value = atLeast(fraction - ROUNDING);
  const isExact = atMost(fraction - ROUNDING) === value;
  return {
    mean: value / US_PER_MS,
    low: from === 0 ? 0 : Math.min(value, atLeast(from)) / US_PER_MS,
    high: to === Infinity || !isExact ? Infinity : Math.max(value, atMost(to)) / US_PER_MS,
    ...(!isExact && { bound: 'lower' }),
  };
}

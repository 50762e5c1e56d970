import { wilson, Z_95 } from '../statistics.js';
import type { Comparison } from './experiment.js';

/** The z-score of a two-sided 99.99% confidence interval. */
export const Z_9999 = 3.890592;
/** Confidence levels, each with its z-score and the probability of one tail. */
const LEVEL_9999 = { z: Z_9999, tail: 0.00005 };
const LEVEL_95 = { z: Z_95, tail: 0.025 };
/**
 * The smallest variance of the success count for which the normal approximation is used. Below this value, the
 * approximation is too inaccurate for tail probabilities of 0.005%.
 */
const VARIANCE_MIN = 100;

interface Interval {
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the interval that contains the observed frequency with 99.99% probability. At this confidence level, an
 * experiment with fifty measurements fails by chance in about one run out of 200. If few successes or few failures are
 * expected, the interval is computed from the exact binomial distribution.
 */
export function frequencyInterval(probability: number, trials: number, level = LEVEL_9999): Interval {
  if (probability > 0.5) {
    const { from, to } = frequencyInterval(1 - probability, trials, level);
    return { from: 1 - to, to: 1 - from };
  }
  const variance = trials * probability * (1 - probability);
  if (variance >= VARIANCE_MIN) {
    const half = (level.z * Math.sqrt(variance)) / trials;
    return { from: probability - half, to: probability + half };
  }
  // Start with P(0 hits), and derive each binomial term from the previous one.
  let of = 1;
  for (let i = 0; i < trials; i++) of *= 1 - probability;
  let upTo = of;
  let hits = 0;
  while (upTo <= level.tail) upTo += of *= next(hits++, probability, trials);
  const from = hits;
  while (1 - upTo > level.tail && hits < trials) upTo += of *= next(hits++, probability, trials);
  return { from: from / trials, to: hits / trials };
}

function next(hits: number, probability: number, trials: number): number {
  return ((trials - hits) / (hits + 1)) * (probability / (1 - probability));
}

/** Compares an observed frequency with its expected probability. */
export function compareFrequency(name: string, hits: number, trials: number, expected: number): Comparison {
  const measured = hits / trials;
  const { from, to } = frequencyInterval(expected, trials);
  return { name, measured, expected, from, to, unit: '', holds: measured >= from && measured <= to };
}

/**
 * Returns the interval for a frequency in `trials` trials, if its probability is itself an estimate from `samples`
 * samples. The two 99.99% intervals are added.
 */
export function combinedInterval(estimate: number, trials: number, samples: number): Interval {
  const [ours, theirs] = [frequencyInterval(estimate, trials), frequencyInterval(estimate, samples)];
  return { from: Math.max(0, ours.from + theirs.from - estimate), to: Math.min(1, ours.to + theirs.to - estimate) };
}

/**
 * Returns a distribution-free 95% confidence interval for the `q`-quantile of a quantity that is never negative. The
 * number of samples below the true quantile is binomial, which gives the ranks of the two ends. If the sample is too
 * small to bound an end, that end is 0 or Infinity. For example, 1,000 samples give no upper bound for q = 0.999,
 * because all of them are below that quantile with probability 37%.
 *
 * @param sorted the sample in ascending order
 */
export function quantileInterval(sorted: ArrayLike<number>, q: number): Interval {
  const n = sorted.length;
  const { from, to } = frequencyInterval(q, n, LEVEL_95);
  return { from: sorted[Math.round(from * n) - 1] ?? 0, to: sorted[Math.round(to * n)] ?? Infinity };
}

/** Returns a frequency and its 95% Wilson interval, in percent. */
export function percentEstimate(hits: number, trials: number): { measured: number; interval: [number, number] } {
  const { from, to } = wilson(hits, trials, Z_95);
  return { measured: (100 * hits) / trials, interval: [hits === 0 ? 0 : 100 * from, hits === trials ? 100 : 100 * to] };
}

/** Formats the 95% Wilson interval of a frequency: `4.45 % to 5.40 %`. */
export function wilsonText(hits: number, trials: number): string {
  const { from, to } = wilson(hits, trials, Z_95);
  return `${percent(from)} to ${percent(to)}`;
}

/**
 * Returns a distribution-free confidence interval for the median, based on order statistics.
 *
 * @param sorted the sample in ascending order
 */
export function medianInterval(sorted: readonly number[], z: number): Interval {
  const n = sorted.length;
  const half = (z * Math.sqrt(n)) / 2;
  const at = (rank: number): number => sorted[Math.min(n - 1, Math.max(0, rank))]!;
  return { from: at(Math.floor(n / 2 - half) - 1), to: at(Math.ceil(n / 2 + half)) };
}

export function percent(probability: number, digits = 2): string {
  return `${(probability * 100).toFixed(digits)} %`;
}

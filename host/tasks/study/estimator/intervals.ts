import { mean, meanInterval, sumOf, wilson, Z_95 } from '../../../../harness/statistics.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';

export interface Weighted {
  readonly value: number;
  readonly weight: number;
}

export function exactly(value: number): Estimate {
  return { mean: value, low: value, high: value };
}

/** Estimates the mean of a quantity that lies between 0 and `max`. Returns null if there are no values. */
export function estimateOf(values: readonly number[], max = Infinity): Estimate | null {
  const count = values.length;
  if (count === 0) return null;
  const average = mean(values);
  const variance = sumOf(values, (value) => (value - average) ** 2) / (count - 1);
  const { from, to } = meanInterval({ count, mean: average, variance }, max);
  return { mean: average, low: from, high: to };
}

/** Scales the weights so that their sum is 1. */
export function sharesOf(samples: readonly Weighted[]): { readonly value: number; readonly share: number }[] {
  const total = sumOf(samples, ({ weight }) => weight);
  return samples.map(({ value, weight }) => ({ value, share: weight / total }));
}

/** Returns Kish's effective sample size: the number of equally weighted values that are as informative as these. */
export function effectiveCount(samples: readonly Pick<Weighted, 'weight'>[]): number {
  return Math.round(sumOf(samples, ({ weight }) => weight) ** 2 / sumOf(samples, ({ weight }) => weight ** 2));
}

/** Like `estimateOf`, for values that stand for different fractions of the population. */
export function weightedEstimate(samples: readonly Weighted[], max = Infinity): Estimate | null {
  const values = samples.map(({ value }) => value);
  const isPlain = samples.every(({ weight }) => weight === samples[0]!.weight) || new Set(values).size === 1;
  if (isPlain) return estimateOf(values, max);
  const shares = sharesOf(samples);
  const average = sumOf(shares, ({ value, share }) => share * value);
  // A heavy value pulls the mean towards itself, which the divisor makes up for.
  const varianceOfMean = sumOf(shares, ({ value, share }) => (share * (value - average)) ** 2 / (1 - share));
  const count = Math.max(2, effectiveCount(samples));
  const { from, to } = meanInterval({ count, mean: average, variance: count * varianceOfMean }, max);
  return { mean: average, low: from, high: to };
}

/** Estimates a probability with Wilson's interval, which has a width even if all trials agree. */
export function proportionOf(hits: number, trials: number): Estimate {
  const { from, to } = wilson(hits, trials, Z_95);
  const fraction = hits / trials;
  return { mean: fraction, low: Math.min(fraction, from), high: Math.max(fraction, to) };
}

/** A weighted sum of events, such as outages. */
export interface EventSum {
  readonly mean: number;
  readonly variance: number;
  /** The amount by which one more large event would raise the sum. */
  readonly unseen: number;
}

/**
 * Estimates a sum of rare events with the gamma interval (Fay and Feuer, Statistics in Medicine, 1997). Its upper end
 * allows for one more event than was seen, so it has a width even if there was none. For events of equal size, it is the
 * exact Poisson interval: 0 to 3.7 for no event, and 4.8 to 18.4 for ten.
 */
export function gammaEstimate({ mean: sum, variance, unseen }: EventSum): Estimate {
  return {
    mean: sum,
    low: Math.min(sum, gammaQuantile(sum, variance, -Z_95)),
    high: gammaQuantile(sum + unseen, variance + unseen ** 2, Z_95),
  };
}

/** The approximation of Wilson and Hilferty, for the distribution with this mean and variance. */
function gammaQuantile(average: number, variance: number, z: number): number {
  if (average === 0) return 0;
  // The approximation fails for a shape below 1, which a sum of at least one event does not have.
  const spread = Math.min(1, variance / average ** 2) / 9;
  return average * Math.max(0, 1 - spread + z * Math.sqrt(spread)) ** 3;
}

/** Adds independent estimates. The distances to their ends add as squares (Zou and Donner, Statistics in Medicine, 2008). */
export function sumOfEstimates(terms: readonly Estimate[], max = Infinity): Estimate {
  const sum = sumOf(terms, (term) => term.mean);
  const below = Math.hypot(...terms.map((term) => term.mean - term.low));
  const above = Math.hypot(...terms.map((term) => term.high - term.mean));
  return mapEstimate({ mean: sum, low: sum - below, high: sum + above }, (value) => Math.min(max, Math.max(0, value)));
}

/** Widens the interval of an estimate so that it contains another. */
export function spanning(estimate: Estimate, { low, high }: Omit<Estimate, 'mean'>): Estimate {
  return { mean: estimate.mean, low: Math.min(estimate.low, low), high: Math.max(estimate.high, high) };
}

/** Applies a function that either rises or falls throughout. */
export function mapEstimate({ mean: middle, low, high }: Estimate, convert: (value: number) => number): Estimate {
  const ends = [convert(low), convert(high)];
  return { mean: convert(middle), low: Math.min(...ends), high: Math.max(...ends) };
}

import type { Comparison } from './experiment.js';

/** The z-score of a two-sided 99.99% confidence interval. */
export const Z_9999 = 3.890592;
const TAIL = 0.00005;
/**
 * The smallest variance of the success count for which the normal approximation is used. Below this value, the
 * approximation is too inaccurate for tail probabilities of 0.005%.
 */
const VARIANCE_MIN = 100;

/**
 * Returns the interval that contains the observed frequency with 99.99% probability. At this confidence level, an
 * experiment with fifty measurements fails by chance in about one run out of 200. If few successes or few failures are
 * expected, the interval is computed from the exact binomial distribution.
 */
export function frequencyInterval(probability: number, trials: number): { readonly from: number; readonly to: number } {
  if (probability > 0.5) {
    const { from, to } = frequencyInterval(1 - probability, trials);
    return { from: 1 - to, to: 1 - from };
  }
  const variance = trials * probability * (1 - probability);
  if (variance >= VARIANCE_MIN) {
    const half = (Z_9999 * Math.sqrt(variance)) / trials;
    return { from: probability - half, to: probability + half };
  }
  // Start with P(0 hits), and derive each binomial term from the previous one.
  let of = 1;
  for (let i = 0; i < trials; i++) of *= 1 - probability;
  let upTo = of;
  let hits = 0;
  while (upTo <= TAIL) upTo += of *= next(hits++, probability, trials);
  const from = hits;
  while (1 - upTo > TAIL && hits < trials) upTo += of *= next(hits++, probability, trials);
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
 * Returns a distribution-free confidence interval for the median, based on order statistics.
 *
 * @param sorted the sample in ascending order
 */
export function medianInterval(sorted: readonly number[], z: number): { readonly from: number; readonly to: number } {
  const n = sorted.length;
  const half = (z * Math.sqrt(n)) / 2;
  const at = (rank: number): number => sorted[Math.min(n - 1, Math.max(0, rank))]!;
  return { from: at(Math.floor(n / 2 - half) - 1), to: at(Math.ceil(n / 2 + half)) };
}

export function percent(probability: number, digits = 2): string {
  return `${(probability * 100).toFixed(digits)} %`;
}

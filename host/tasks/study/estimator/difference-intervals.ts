import { studentT95, sumOf } from '../../../../harness/statistics.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import { effectiveCount, sharesOf, type Weighted } from './intervals.js';

/**
 * Estimates the mean of paired differences, of which there must be at least one.
 *
 * Student's interval is too short on the side of a long tail, which a difference has if one variant's time varies much more than
 * the other's. That end is therefore moved out by the first term of the Cornish-Fisher expansion of the t statistic.
 */
export function meanDifference(differences: readonly Weighted[]): Estimate {
  const shares = sharesOf(differences);
  const first = shares[0]!.value;
  if (shares.length === 1) return { mean: first, low: -Infinity, high: Infinity };
  if (shares.every(({ value }) => value === first)) return { mean: first, low: first, high: first };
  const mean = sumOf(shares, ({ value, share }) => share * value);
  const variance = sumOf(shares, ({ value, share }) => (share * (value - mean)) ** 2 / (1 - share));
  const thirdMoment = sumOf(shares, ({ value, share }) => (share * (value - mean)) ** 3);
  const t = studentT95(Math.max(2, effectiveCount(differences)));
  const half = t * Math.sqrt(variance);
  const shift = (((2 * t ** 2 + 1) / 6) * thirdMoment) / variance;
  return { mean, low: mean - half + Math.min(0, shift), high: mean + half + Math.max(0, shift) };
}

/**
 * Estimates `variant` minus `baseline` from their own intervals, and from the correlation of the two estimates. Without
 * correlation, the distances to the ends add as squares, as in `sumOfEstimates`.
 */
export function differenceOfEstimates(variant: Estimate, baseline: Estimate, correlation = 0): Estimate {
  const distance = (a: number, b: number): number =>
    a + b === Infinity ? Infinity : Math.sqrt(Math.max(0, a ** 2 + b ** 2 - 2 * correlation * a * b));
  const mean = variant.mean - baseline.mean;
  return {
    mean,
    low: mean - distance(variant.mean - variant.low, baseline.high - baseline.mean),
    high: mean + distance(variant.high - variant.mean, baseline.mean - baseline.low),
  };
}

/** The sums of the squares and of the products of paired values' distances from their means. */
export interface Scatter {
  readonly variant: number;
  readonly baseline: number;
  readonly joint: number;
}

export function scatterOf(pairs: readonly (readonly [variant: number, baseline: number])[]): Scatter {
  const variantMean = sumOf(pairs, ([variant]) => variant) / pairs.length;
  const baselineMean = sumOf(pairs, ([, baseline]) => baseline) / pairs.length;
  return {
    variant: sumOf(pairs, ([variant]) => (variant - variantMean) ** 2),
    baseline: sumOf(pairs, ([, baseline]) => (baseline - baselineMean) ** 2),
    joint: sumOf(pairs, ([variant, baseline]) => (variant - variantMean) * (baseline - baselineMean)),
  };
}

/** Returns Pearson's correlation, or 0 if either side has no variation. */
export function correlationOf({ variant, baseline, joint }: Scatter): number {
  return variant * baseline > 0 ? joint / Math.sqrt(variant * baseline) : 0;
}

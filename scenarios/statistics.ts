/** The z-score of a two-sided 95% confidence interval. */
export const Z_95 = 1.959964;

/** The `q`-quantile of values in ascending order, by the nearest-rank method. `q` is between 0 and 1. */
export function quantile(sorted: ArrayLike<number>, q: number): number {
  return sorted[Math.max(0, Math.ceil(q * sorted.length) - 1)]!;
}

/** The middle value, or the mean of the two middle values; NaN if there are none. The values need not be sorted. */
export function median(values: ArrayLike<number>): number {
  const sorted = Float64Array.from(values).sort((a, b) => a - b);
  return ((sorted[(sorted.length - 1) >> 1] ?? NaN) + (sorted[sorted.length >> 1] ?? NaN)) / 2;
}

/**
 * The Wilson score interval for a probability, given `hits` successes in `trials` trials (Wilson, JASA 1927). Unlike
 * the normal approximation p ± z·√(p(1−p)/n), it stays accurate with few or no successes.
 */
export function wilson(hits: number, trials: number, z: number): { readonly from: number; readonly to: number } {
  const p = hits / trials;
  const z2 = z * z;
  const scale = 1 + z2 / trials;
  const centre = (p + z2 / (2 * trials)) / scale;
  const half = (z * Math.sqrt((p * (1 - p)) / trials + z2 / (4 * trials * trials))) / scale;
  return { from: Math.max(0, centre - half), to: Math.min(1, centre + half) };
}

/** A mean over seeds, with its 95% confidence interval. */
export interface Estimate {
  readonly mean: number;
  readonly low: number;
  readonly high: number;
}

export function estimateText(estimate: Estimate | null): string {
  if (estimate === null) return '–';
  const { mean, high } = estimate;
  const digits = Math.abs(mean) < 10 ? 2 : 1;
  return Number.isFinite(high) ? `${mean.toFixed(digits)} ± ${(high - mean).toFixed(digits)}` : mean.toFixed(digits);
}

/** A mean over seeds, with its 95% confidence interval. The interval is not symmetric around the mean. */
export interface Estimate {
  readonly mean: number;
  readonly low: number;
  /** Infinity if the mean comes from a single run and the metric has no upper bound. */
  readonly high: number;
}

/** A study's estimates for one configuration. */
export interface Estimates {
  readonly runs: number;
  readonly estimates: Readonly<Record<string, Estimate | null>>;
  readonly measuredRuns: Readonly<Record<string, number>>;
}

/** Formats a table cell as lines: the mean, its interval, and the number of runs with a value unless all have one. */
export function estimateLines({ runs, estimates, measuredRuns }: Estimates, metric: string): string[] {
  const estimate = estimates[metric] ?? null;
  if (estimate === null) return ['–'];
  const { mean, low, high } = estimate;
  const count = measuredRuns[metric]!;
  // An availability of 99.996 % must not read as 100.0.
  const nines = mean > 99 && mean < 100 ? Math.min(6, -Math.floor(Math.log10(100 - mean))) : 0;
  const text = (value: number): string => value.toFixed(mean < 10 ? 2 : 1 + nines);
  return [
    text(mean),
    count < 2 ? 'no interval' : `${text(low)} to ${text(high)}`,
    ...(count < runs ? [`${count} of ${runs} runs`] : []),
  ];
}

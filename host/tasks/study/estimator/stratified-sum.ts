import { mean, sumOf } from '../../../../harness/statistics.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import { gammaEstimate, sumOfEstimates } from './intervals.js';
import type { Tally } from './outage-account.js';
import type { Stratum } from './strata.js';

export interface SumLimits {
  /** The size of an event that the runs of a stratum with faults may have missed, unless they had a larger one. */
  readonly unseen: number;
  /** The largest value that a placement can have. */
  readonly max: number;
}

/**
 * Estimates the mean of a simulated quantity over all placements.
 *
 * One or two runs of a stratum say little about the variance between runs, but each run has its own events. So the variance
 * of a Poisson process with those events enters as one more degree of freedom. With many runs, it hardly matters.
 */
export function stratifiedSum<Run>(
  strata: readonly Stratum<Run>[],
  tallyOf: (run: Run) => Tally,
  limits: SumLimits,
): Estimate {
  const terms = strata.map(({ name, share, borrowed, isRepresented, runs }) => {
    if (runs.length === 0) return { mean: 0, low: 0, high: isRepresented ? 0 : share * limits.max };
    const tallies = runs.map(tallyOf);
    const weight = (share + borrowed) / runs.length;
    const average = mean(tallies.map(({ total }) => total));
    const between = sumOf(tallies, ({ total }) => (total - average) ** 2);
    const within = mean(tallies.map(({ squares }) => squares));
    const unseen = tallies.reduce((most, { largest }) => Math.max(most, largest), name === 'calm' ? 0 : limits.unseen);
    const sum = gammaEstimate({
      mean: (share + borrowed) * average,
      variance: weight ** 2 * (between + within),
      unseen: weight * unseen,
    });
    return { ...sum, high: Math.min(sum.high, (share + borrowed) * limits.max) };
  });
  return sumOfEstimates(terms, limits.max);
}

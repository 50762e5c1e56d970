import { sumOf } from '../../harness/statistics.js';

/** The seeds that one strategy ran for one bug. */
export interface Sample {
  seeds: number;
  failures: number;
  seconds: number;
}

export type StrategyWeights = Readonly<Record<string, number>>;

export interface BugSamples {
  readonly protocol: string;
  readonly bug: string;
  readonly samples: Readonly<Record<string, Sample>>;
}

/** A change of the weights, and the number of further bugs that a campaign is then expected to find. */
export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly gain: number;
}

/** A strategy that has found nothing in a short sample may still find something. */
const PRIOR_FAILURES = 0.05;

/**
 * Chooses the best transfer of one seed per round between two strategies without a protocol's bugs, and returns its gain
 * on just those bugs. Both campaigns get the CPU time that `seeds` take with the present weights.
 */
export function transferWithout(
  protocol: string,
  bugs: readonly BugSamples[],
  weights: StrategyWeights,
  seeds: number,
): Transfer {
  const tried = (from: string, to: string, chosen: readonly BugSamples[]): Transfer => {
    const changed = { ...weights, [from]: weights[from]! - 1, [to]: weights[to]! + 1 };
    const rounds = seeds / sumOf(Object.values(weights), (weight) => weight);
    const gain = sumOf(chosen, (bug) => {
      const seconds = rounds * roundSeconds(bug, weights);
      return missProbability(bug, weights, seconds) - missProbability(bug, changed, seconds);
    });
    return { from, to, gain };
  };
  const names = Object.keys(weights);
  const own = bugs.filter((bug) => bug.protocol === protocol);
  const others = bugs.filter((bug) => bug.protocol !== protocol);
  const transfers = names.flatMap((from) => names.filter((to) => to !== from).map((to) => tried(from, to, others)));
  const best = transfers.reduce((a, b) => (b.gain > a.gain ? b : a));
  return tried(best.from, best.to, own);
}

function roundSeconds({ samples }: BugSamples, weights: StrategyWeights): number {
  return sumOf(Object.entries(samples), ([name, { seconds, seeds }]) => (weights[name]! * seconds) / seeds);
}

/** Failures are a Poisson process, whose rate has a gamma distribution given the sample. */
function missProbability(bug: BugSamples, weights: StrategyWeights, seconds: number): number {
  const rounds = seconds / roundSeconds(bug, weights);
  return Object.entries(bug.samples)
    .map(([name, { seeds, failures }]) => (1 + (rounds * weights[name]!) / seeds) ** -(failures + PRIOR_FAILURES))
    .reduce((product, probability) => product * probability);
}

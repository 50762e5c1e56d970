import { mean, sumOf } from '../../../../harness/statistics.js';
import type { Replay } from '../fleet/replay.js';
import type { Measured } from '../measured.js';
import { correlationOf, scatterOf, type Scatter } from './difference-intervals.js';
import { strataOf } from './strata.js';

/** The runs of one seed in two configurations. */
export interface RunPair {
  readonly seed: number;
  readonly variant: Measured;
  readonly baseline: Measured;
}

/**
 * True if two configurations that share a count have the same time without a quorum, whatever its error. Their downtimes then
 * differ only by what the protocols add. That is not so if the time depends on the leader, or if some of it is in doubt.
 */
export function cancelsCount({ count }: Replay, runs: readonly Measured[]): boolean {
  const isCertain = count.placements.every(({ exposed, mayBeDown, mayBeUp }) => exposed + mayBeDown + mayBeUp === 0);
  return isCertain && runs.every(({ account, skipLimits }) => !account?.missing && !skipLimits?.undecidedTime);
}

/**
 * Returns the correlation of two estimates of the added downtime on the same placements. Each variance is that of
 * `stratifiedSum`, whose term for the events within the runs keeps a few runs from showing a strong correlation by accident.
 */
export function addedCorrelation(replay: Replay, pairs: readonly RunPair[]): number {
  const tallies = pairs.flatMap(({ seed, variant, baseline }) =>
    variant.account && baseline.account
      ? { seed, variant: variant.account.added, baseline: baseline.account.added }
      : [],
  );
  const simulated = strataOf(replay, tallies).filter(({ runs }) => runs.length > 0);
  const scatters = simulated.map(({ share, borrowed, runs }): Scatter => {
    const between = scatterOf(runs.map(({ variant, baseline }) => [variant.total, baseline.total]));
    const scale = ((share + borrowed) / runs.length) ** 2;
    return {
      variant: scale * (between.variant + mean(runs.map(({ variant }) => variant.squares))),
      baseline: scale * (between.baseline + mean(runs.map(({ baseline }) => baseline.squares))),
      joint: scale * between.joint,
    };
  });
  const total = (term: keyof Scatter): number => sumOf(scatters, (scatter) => scatter[term]);
  return correlationOf({ variant: total('variant'), baseline: total('baseline'), joint: total('joint') });
}

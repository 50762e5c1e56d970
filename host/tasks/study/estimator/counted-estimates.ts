import type { Micros } from '../../../../engine/time.js';
import { mean, sumOf, Z_95 } from '../../../../harness/statistics.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import type { DirectCount, PlacementCount, QuorumCount } from '../fleet/replay.js';
import { exactly, gammaEstimate, mapEstimate, proportionOf, spanning } from './intervals.js';

/*
 * The means of the direct count over all possible placements. Time that nobody observed is unknown, so each interval spans two
 * counts: one in which nothing fails in that time, and the worst case, in which everything is down.
 */

/** Selects the count of a whole placement, or of one of its groups or kinds of request. */
export type CountOf = (placement: PlacementCount) => QuorumCount;

export function worstCase(count: DirectCount): DirectCount {
  return { ...count, placements: count.placements.map((placement) => placement.worstCase ?? placement) };
}

/** Returns the mean time in which some member or link of a placement is unobserved. */
export function unobservedTime({ placements }: DirectCount): Micros {
  return placements.length === 0 ? 0 : mean(placements.map((placement) => placement.worstCase?.unobserved ?? 0));
}

/** @param possible the size of an event that the drawn placements may have missed */
export function countedMean(
  { placements, isExact }: DirectCount,
  valueOf: (placement: PlacementCount) => number,
  possible: number,
  max = Infinity,
): Estimate {
  const values = placements.map(valueOf);
  const count = values.length;
  const average = mean(values);
  if (isExact || count === 1) return exactly(average);
  const variance = sumOf(values, (value) => (value - average) ** 2) / (count - 1) / count;
  const unseen = values.reduce((most, value) => Math.max(most, value), possible) / count;
  const { low, high } = gammaEstimate({ mean: average, variance, unseen });
  // Even if every drawn placement has the same value, a few others may have none.
  const missed = gammaEstimate({ mean: 0, variance: 0, unseen: average / count }).high;
  return { mean: average, low: Math.max(0, Math.min(low, average - missed)), high: Math.min(max, high) };
}

/** Returns the fraction of all possible placements that pass a test. */
export function countedFraction(count: DirectCount, passes: (placement: PlacementCount) => boolean): Estimate {
  const fractionIn = ({ placements, isExact }: DirectCount): Estimate => {
    const hits = placements.filter(passes).length;
    return isExact ? exactly(hits / placements.length) : proportionOf(hits, placements.length);
  };
  return spanning(fractionIn(count), fractionIn(worstCase(count)));
}

/**
 * The interval also covers the time with those sets of survivors whose service the test of the quorums left in doubt, and the
 * error of the sampled times.
 */
export function countedDowntime(count: DirectCount, countOf: CountOf = (placement) => placement): Estimate {
  const { possibleLoss, until, resolution } = count;
  const meanOf = (own: DirectCount, timeOf: (quorum: QuorumCount) => Micros): Estimate =>
    countedMean(own, (placement) => timeOf(countOf(placement)), possibleLoss, until);
  const least = meanOf(count, ({ downtime, mayBeUp }) => Math.max(0, downtime - mayBeUp)).low;
  const most = meanOf(worstCase(count), ({ downtime, mayBeDown }) => Math.min(until, downtime + mayBeDown)).high;
  // Each end of a loss is noticed late by a uniform part of the resolution, whose variance is a twelfth of its square.
  const ends = 2 * meanOf(count, ({ outages }) => outages).mean;
  const timingError = Z_95 * resolution * Math.sqrt(ends / 12);
  const middle = meanOf(count, ({ downtime }) => downtime).mean * extrapolation(count, countOf);
  return spanning(exactly(middle), {
    low: Math.max(0, least - timingError),
    high: Math.min(until, most + timingError),
  });
}

export function countedOutages(count: DirectCount, countOf: CountOf = (placement) => placement): Estimate {
  const meanOf = (own: DirectCount): Estimate =>
    countedMean(own, (placement) => countOf(placement).outages, Number(count.possibleLoss > 0));
  const observed = meanOf(count);
  const factor = extrapolation(count, countOf);
  return spanning(
    spanning(
      mapEstimate(observed, (outages) => outages * factor),
      observed,
    ),
    meanOf(worstCase(count)),
  );
}

/**
 * Returns the factor by which a sum grows if the time with an unknown quorum is like the rest. For example, an hour of downtime in
 * the observed half of a log stands for two.
 */
function extrapolation({ placements, until }: DirectCount, countOf: CountOf): number {
  const unknown = mean(
    placements.map((placement) => countOf(placement.worstCase ?? placement).downtime - countOf(placement).downtime),
  );
  return unknown > 0 && unknown < until ? until / (until - unknown) : 1;
}

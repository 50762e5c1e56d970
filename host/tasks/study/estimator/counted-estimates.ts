import type { Micros } from '../../../../engine/time.js';
import { mean, sumOf, Z_95 } from '../../../../harness/statistics.js';
import type { GapCases } from '../../../../analysis/failure-logs/fleet/gap-cases.js';
import { meanTiming } from '../../../../analysis/failure-logs/fleet/timing-doubt.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import type { DirectCount, PlacementCount, QuorumCount } from '../fleet/replay.js';
import { exactly, gammaEstimate, proportionOf, spanning } from './intervals.js';

/*
 * The means of the direct count over all possible placements. Time that nobody observed is unknown. A mean is therefore about
 * the observed time, and its interval spans the counts for all the states that were assumed in the gaps.
 */

/** Selects the count of a whole placement, or of one of its groups or kinds of request. */
export type CountOf = (placement: PlacementCount) => QuorumCount;

const WHOLE: CountOf = (placement) => placement;

/** Returns the count of a placement as it is replayed, followed by its counts for other states in the gaps. */
export function casesOf(placement: PlacementCount): PlacementCount[] {
  return [placement, ...membershipsOf(placement).flatMap(({ best, unchanged, worst }) => [best, unchanged, worst])];
}

function membershipsOf({ gaps, otherMemberships = [] }: PlacementCount): GapCases<PlacementCount>[] {
  return gaps === undefined ? [] : [gaps, ...otherMemberships];
}

/** Returns the mean of a time that only the placements with gaps have. */
export function meanOfGaps({ placements }: DirectCount, timeOf: (gaps: GapCases<PlacementCount>) => Micros): Micros {
  return placements.length === 0 ? 0 : mean(placements.map(({ gaps }) => (gaps === undefined ? 0 : timeOf(gaps))));
}

/** Returns the mean time in which some member or link of a placement is unobserved. */
export function unobservedTime(count: DirectCount): Micros {
  return meanOfGaps(count, ({ unobserved }) => unobserved);
}

/** Returns the mean time for which the log shows whether there was a quorum. Two of three members that are up are enough for that. */
export function observedTime(count: DirectCount, countOf: CountOf = WHOLE): Micros {
  return count.until - meanOfGaps(count, ({ best, worst }) => countOf(worst).downtime - countOf(best).downtime);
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
  const { placements, isExact } = count;
  const fractionOf = (test: (placement: PlacementCount) => boolean): Estimate => {
    const hits = placements.filter(test).length;
    return isExact ? exactly(hits / placements.length) : proportionOf(hits, placements.length);
  };
  return spanning(fractionOf(passes), {
    low: fractionOf((placement) => casesOf(placement).every(passes)).low,
    high: fractionOf((placement) => casesOf(placement).some(passes)).high,
  });
}

/** Returns the time without a quorum that the log shows. The interval allows for any state in the gaps. */
export function countedDowntime(count: DirectCount, countOf: CountOf = WHOLE): Estimate {
  return downtimeAmong(casesOf, count, countOf);
}

/** Like `countedDowntime`, with an interval for the observed time alone. The gaps may still have decided who was a member. */
export function observedDowntime(count: DirectCount, countOf: CountOf = WHOLE): Estimate {
  const bestCases = (placement: PlacementCount): PlacementCount[] =>
    placement.gaps === undefined ? [placement] : membershipsOf(placement).map(({ best }) => best);
  return downtimeAmong(bestCases, count, countOf);
}

/**
 * The interval also covers the time with those sets of survivors whose service the test of the quorums left in doubt, and the
 * error of the sampled times.
 */
function downtimeAmong(
  cases: (placement: PlacementCount) => readonly PlacementCount[],
  count: DirectCount,
  countOf: CountOf,
): Estimate {
  const { possibleLoss, until } = count;
  const meanOf = (timeOf: (placement: PlacementCount) => Micros): Estimate =>
    countedMean(count, timeOf, possibleLoss, until);
  const timesOf = (placement: PlacementCount, timeOf: (quorum: QuorumCount) => Micros): Micros[] =>
    cases(placement).map(countOf).map(timeOf);
  const leastOf = ({ downtime, mayBeUp }: QuorumCount): Micros => Math.max(0, downtime - mayBeUp);
  const mostOf = ({ downtime, mayBeDown }: QuorumCount): Micros => Math.min(until, downtime + mayBeDown);
  const least = meanOf((placement) => Math.min(...timesOf(placement, leastOf))).low;
  const most = meanOf((placement) => Math.max(...timesOf(placement, mostOf))).high;
  const seen = meanOf((placement) => countOf(placement.gaps?.best ?? placement).downtime).mean;
  const { below, above } = timingError(count, countOf);
  return spanning(exactly(seen), { low: Math.max(0, least - below), high: Math.min(until, most + above) });
}

/** Failures and repairs are both noticed late. On average the two delays cancel, unless the samples were slower at one of them. */
function timingError({ placements }: DirectCount, countOf: CountOf): Record<'below' | 'above', Micros> {
  const { longer, shorter, variance } = meanTiming((valueOf) =>
    mean(placements.map((placement) => valueOf(countOf(placement).timing))),
  );
  const bias = (longer - shorter) / 2;
  const spread = Z_95 * Math.sqrt(variance);
  return {
    below: Math.min(shorter, spread + Math.max(0, -bias)),
    above: Math.min(longer, spread + Math.max(0, bias)),
  };
}

export function countedOutages(count: DirectCount, countOf: CountOf = WHOLE): Estimate {
  const outagesOf = (placement: PlacementCount): number => countOf(placement).outages;
  const unknown = count.until - observedTime(count, countOf);
  const { mean: middle, low, high } = countedEvents(count, outagesOf, Number(count.possibleLoss > 0), unknown);
  const timings = count.placements.map((placement) => countOf(placement).timing);
  return {
    mean: middle,
    low: Math.max(0, low - mean(timings.map(({ fewerLosses }) => fewerLosses))),
    high: high + mean(timings.map(({ moreLosses }) => moreLosses)),
  };
}

export function countedReplacements(count: DirectCount): Estimate {
  return countedEvents(count, ({ replacements }) => replacements, 1, unobservedTime(count));
}

/**
 * Estimates a number of events. A gap can hide any number of them, so the interval also allows for as many as a Poisson process
 * at the observed rate may have in the unknown time.
 */
function countedEvents(
  count: DirectCount,
  eventsOf: (placement: PlacementCount) => number,
  possible: number,
  unknown: Micros,
): Estimate {
  const meanOf = (valueOf: (placement: PlacementCount) => number): Estimate => countedMean(count, valueOf, possible);
  const seen = meanOf(eventsOf);
  const expected = unknown < count.until ? (seen.mean * unknown) / (count.until - unknown) : 0;
  const hidden = expected + Z_95 * Math.sqrt(expected);
  return spanning(seen, {
    low: meanOf((placement) => Math.min(...casesOf(placement).map(eventsOf))).low,
    high: Math.max(seen.high + hidden, meanOf((placement) => Math.max(...casesOf(placement).map(eventsOf))).high),
  });
}

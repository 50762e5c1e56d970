import type { Micros } from '../../../../engine/time.js';
import { mean, sumOf } from '../../../../harness/statistics.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import type { DirectCount, Replay } from '../fleet/replay.js';
import type { Measured } from '../measured.js';
import { casesOf, countedFraction } from './counted-estimates.js';
import {
  estimateOf,
  exactly,
  gammaEstimate,
  mapEstimate,
  proportionOf,
  spanning,
  sumOfEstimates,
} from './intervals.js';
import { placementOf, strataOf } from './strata.js';
import { inMs, type EstimatesByName } from './uptime-estimates.js';

/*
 * The mean time to data loss is the time at risk divided by the number of losses. A placement is at risk until its first
 * loss, or else for the whole trace. For example, if 2 of 100 placements lose their data after 10 and 30 days of 50, it is
 * (10 + 30 + 98 × 50) / 2 = 2,470 days. The mean among those two, 20 days, mostly reflects the length of the trace.
 */

export const MTTDL = 'mean time to data loss';

/** The time at risk and the number of losses, per placement. */
interface Exposure {
  readonly atRisk: Micros;
  readonly losses: Estimate;
}

/** @param lossTimes the time of each trial's first loss, or null if it had none */
function exposureOf(lossTimes: readonly (Micros | null)[], until: Micros): Exposure {
  const { length } = lossTimes;
  const losses = lossTimes.filter((time) => time !== null).length;
  return {
    atRisk: mean(lossTimes.map((time) => time ?? until)),
    losses: gammaEstimate({ mean: losses / length, variance: losses / length ** 2, unseen: 1 / length }),
  };
}

/** Without a loss, the mean and the upper end are Infinity, and the lower end is a bound. */
function meanTimeToLoss({ atRisk, losses }: Exposure): Estimate {
  return inMs(mapEstimate(losses, (count) => (count === 0 ? Infinity : atRisk / count)));
}

/** Estimates the mean time to data loss in ms from independent trials. Returns null if there are none. */
export function meanTimeToLossOf(lossTimes: readonly (Micros | null)[], until: Micros): Estimate | null {
  return lossTimes.length === 0 ? null : meanTimeToLoss(exposureOf(lossTimes, until));
}

export function countedLossTimes({ placements }: DirectCount): (Micros | null)[] {
  return placements.map(({ dataLostAt }) => dataLostAt);
}

/** Returns the fraction of all possible placements that lose every copy. */
export function countedLossFraction(count: DirectCount): Estimate {
  return countedFraction(count, ({ dataLostAt }) => dataLostAt !== null);
}

/** Widens a mean time to data loss to the earliest and the latest losses that other states in the gaps would cause. */
export function allowingForUnobserved(estimate: Estimate, { placements, until }: DirectCount): Estimate {
  if (placements.every(({ gaps }) => gaps === undefined)) return estimate;
  const timeToLoss = (choose: (...times: Micros[]) => Micros): Estimate => {
    const times = placements.map((placement) =>
      choose(...casesOf(placement).map(({ dataLostAt }) => dataLostAt ?? Infinity)),
    );
    const lossTimes = times.map((time) => (time === Infinity ? null : time));
    return meanTimeToLoss(exposureOf(lossTimes, until));
  };
  // The protocol's own losses may put the upper end below that of the count, unless a loss depends on the gaps.
  const mayBeLater = placements.some(
    (placement) =>
      placement.dataLostAt !== null &&
      casesOf(placement).some(({ dataLostAt }) => (dataLostAt ?? Infinity) > placement.dataLostAt!),
  );
  return spanning(estimate, { low: timeToLoss(Math.min).low, high: mayBeLater ? timeToLoss(Math.max).high : 0 });
}

/** Returns the durability of one configuration with a trace: the counted losses, plus those that the protocol adds. */
export function durabilityEstimates(replay: Replay, runs: readonly Measured[]): EstimatesByName {
  const { count, isCounted } = replay;
  const { until } = count;
  const known = runs.filter(({ dataLostAt }) => dataLostAt !== undefined);
  if (count.placements.length === 0 || runs.length === 0 || (!isCounted && known.length === 0)) return {};
  const counted = isCounted ? exposureOf(countedLossTimes(count), until) : { atRisk: until, losses: exactly(0) };
  const countedTime = (run: Measured): Micros => (isCounted ? placementOf(replay, run.seed).dataLostAt : null) ?? until;
  const added = strataOf(replay, known).map(({ name, share, runs: own }) => {
    const lost = own.filter(({ dataLostAt }) => dataLostAt !== null);
    const earlier = sumOf(lost, (run) => Math.max(0, countedTime(run) - run.dataLostAt!));
    const shortening = lost.length === 0 ? 0 : (share * earlier) / own.length;
    if (isCounted && name === 'lost-data') return { shortening, losses: exactly(0) };
    // A protocol may lose data with its quorum, even if no run shows it. With a quorum, only a run's evidence counts.
    const isAtRisk = lost.length > 0 || (name !== 'member-outages' && name !== 'calm');
    const fraction = own.length === 0 ? { mean: 0, low: 0, high: 1 } : proportionOf(lost.length, own.length);
    return { shortening, losses: isAtRisk ? mapEstimate(fraction, (value) => share * value) : exactly(0) };
  });
  const addedLosses = added.map(({ losses }) => losses);
  const atRisk = Math.max(0, counted.atRisk - sumOf(added, ({ shortening }) => shortening));
  // Each loss that the runs may have missed also ends a placement's time at risk, on average half-way through the trace.
  const { mean: seen, high: possible } = sumOfEstimates(addedLosses);
  const atRiskMin = Math.max(atRisk / 2, atRisk - ((possible - seen) * until) / 2);
  // Without a count, the drawn placements may still lack a kind that loses data.
  const unseen = exposureOf(
    count.placements.map(() => null),
    until,
  ).losses;
  const losses = sumOfEstimates([isCounted ? counted.losses : unseen, ...addedLosses]);
  const fraction = sumOfEstimates([isCounted ? countedLossFraction(count) : exactly(0), ...addedLosses], 1);
  const times = [...(isCounted ? countedLossTimes(count) : []), ...known.map(({ dataLostAt }) => dataLostAt ?? null)];
  const timeToLoss = {
    mean: meanTimeToLoss({ atRisk, losses }).mean,
    low: meanTimeToLoss({ atRisk: atRiskMin, losses }).low,
    high: meanTimeToLoss({ atRisk: counted.atRisk, losses }).high,
  };
  return {
    [MTTDL]: allowingForUnobserved(timeToLoss, count),
    'data loss': mapEstimate(fraction, (value) => 100 * value),
    'time to loss': losses.mean === 0 ? null : timeAmongLosses({ atRisk, losses }, times, until),
  };
}

/** Returns the mean time of the first loss among the placements that have one. */
function timeAmongLosses({ atRisk, losses }: Exposure, times: readonly (Micros | null)[], until: Micros): Estimate {
  const average = Math.max(0, until - (until - atRisk) / losses.mean);
  const { low, high } = estimateOf(
    times.filter((time) => time !== null),
    until,
  )!;
  return inMs({ mean: average, low: Math.min(low, average), high: Math.max(high, average) });
}

import { DEFAULT_TIMEOUT } from '../../../../engine/clients/client-phase.js';
import { US_PER_MS, type Micros } from '../../../../engine/time.js';
import type { Estimate } from '../../../../analysis/report/html/estimate.js';
import { OBSERVED_DOWNTIME } from '../../../../analysis/report/json/observed-downtime.js';
import type { DirectCount, Replay } from '../fleet/replay.js';
import type { Measured } from '../measured.js';
import { plannedEnd } from '../service-metrics.js';
import { contradictsElections, electionError, runNeedingMoreNodes } from './count-doubts.js';
import {
  countedDowntime,
  countedMean,
  countedOutages,
  meanOfGaps,
  observedDowntime,
  observedTime,
  unobservedTime,
  type CountOf,
} from './counted-estimates.js';
import { exactly, mapEstimate, spanning, sumOfEstimates, weightedEstimate } from './intervals.js';
import type { OutageAccount, Tally } from './outage-account.js';
import { strataOf, weightsOf } from './strata.js';
import { stratifiedSum } from './stratified-sum.js';

/*
 * Downtime is the time without a quorum, counted over all placements, plus the time that the protocol adds, simulated on a
 * stratified sample of them. Without a count, the second term is all of the downtime.
 */

export type EstimatesByName = Record<string, Estimate | null>;

/** The size of an outage that the runs may have missed. A failover is expected to end before a client gives up. */
const UNSEEN_OUTAGE: Micros = DEFAULT_TIMEOUT;
/** With a lower probability that a given site leads in none of the runs, they are taken to have tried every leader. */
const UNSEEN_LEADER_PROBABILITY = 0.05;

/** The service of a whole configuration, or of one slice of it. */
interface Scope {
  readonly accountOf: (run: Measured) => OutageAccount | undefined;
  readonly countOf: CountOf;
}

const WHOLE: Scope = { accountOf: ({ account }) => account, countOf: (placement) => placement };

/** True if the counted time without a quorum is downtime. A single run that served in that time refutes it. */
export function usesCount(replay: Replay, runs: readonly Measured[]): boolean {
  const isRefuted =
    runs.some(({ servesWithoutQuorum }) => servesWithoutQuorum === true) || contradictsElections(replay, runs);
  return replay.isCounted && !isRefuted;
}

/**
 * Estimates the mean of the longest silence. Its interval ends at the longest loss that the trace can cause or the longest
 * silence of a run, plus the longest time that the protocol was seen to add to an outage.
 */
function silenceEstimate(replay: Replay, runs: readonly Measured[]): Estimate | null {
  const { possibleLoss, until } = replay.count;
  const samples = [...weightsOf(replay, runs)].flatMap(([{ values }, weight]) => {
    const silenceMs = values['silence'] ?? null;
    return silenceMs === null ? [] : { value: silenceMs * US_PER_MS, weight };
  });
  const longest = samples.reduce((most, { value }) => Math.max(most, value), possibleLoss);
  const added = runs.reduce((most, { account }) => Math.max(most, account?.added.largest ?? 0), UNSEEN_OUTAGE);
  const estimate = weightedEstimate(samples, Math.min(until, longest + added));
  // Nothing may have been served in the unobserved time.
  return estimate && inMs({ ...estimate, high: Math.min(until, estimate.high + unobservedTime(replay.count)) });
}

/**
 * Converts a time that is lost to the percentage that is left. The mean is a percentage of the observed time, because the rest is
 * no uptime. The interval allows for any state in the gaps, so it refers to the whole trace.
 */
export function percentageLeft(lost: Estimate, count: DirectCount, countOf?: CountOf): Estimate {
  const leftOf = (total: Micros, time: Micros): number => 100 * Math.max(0, 1 - time / total);
  const ofTrace = mapEstimate(lost, (time) => leftOf(count.until, time));
  return spanning(exactly(leftOf(observedTime(count, countOf) || count.until, lost.mean)), ofTrace);
}

export function inMs(time: Estimate): Estimate {
  return mapEstimate(time, (us) => us / US_PER_MS);
}

/** Returns the estimates of the time in service of one configuration with a trace, by the name of their metric. */
export function uptimeEstimates(replay: Replay, runs: readonly Measured[]): EstimatesByName {
  // The count says nothing about a load that ends at another time than the trace.
  if (runs.some((run) => plannedEnd(run) !== replay.count.until)) return {};
  const whole = estimatesIn(WHOLE, replay, runs);
  if (whole === undefined) return {};
  const slices = new Map(runs.flatMap((run) => run.slices ?? []).map((slice) => [slice.label, slice]));
  const ofSlices = [...slices.values()].flatMap(({ label, group, request, values }) => {
    const scope: Scope = {
      accountOf: (run) => run.slices?.find((slice) => slice.label === label)?.account,
      countOf: (placement) => {
        if (request !== undefined) return placement.requests[request] ?? placement;
        return group === undefined ? placement : placement.groups![group]!;
      },
    };
    const own = Object.entries(estimatesIn(scope, replay, runs) ?? {});
    return own.filter(([name]) => name in values).map(([name, estimate]) => [`${name} ${label}`, estimate] as const);
  });
  return { ...whole, silence: silenceEstimate(replay, runs), ...Object.fromEntries(ofSlices) };
}

function estimatesIn(scope: Scope, replay: Replay, all: readonly Measured[]): EstimatesByName | undefined {
  const runs = all.flatMap((run) => {
    const account = scope.accountOf(run);
    return account === undefined ? [] : { ...account, seed: run.seed, undecided: run.skipLimits?.undecidedTime ?? 0 };
  });
  const strata = strataOf(replay, runs);
  if (runs.length === 0 || strata.length === 0) return undefined;
  type Run = (typeof runs)[number];
  const { count } = replay;
  const { until } = count;
  const hasCount = usesCount(replay, all);
  const { counted, observed } = countedTerms(count, scope.countOf, hasCount ? runs : undefined);
  const ofScope = all.map((run) => ({ seed: run.seed, account: scope.accountOf(run) }));
  // Without a model that holds, service may stop whenever a member is down, in the placements that no run has.
  const lacksModel = hasCount ? runNeedingMoreNodes(replay, ofScope) !== undefined : count.placements.length > 1;
  const possible = lacksModel ? degradedTime(count).high : 0;
  const unseen = unseenOutage(count, all);
  const simulated = (change: (run: Run) => Micros): Estimate => {
    const tallyOf = (run: Run): Tally => changedBy(hasCount ? run.added : run.downtime, change(run));
    const sum = stratifiedSum(strata, tallyOf, { unseen, max: until });
    return { ...sum, high: Math.max(sum.high, possible) };
  };
  const added = simulated(() => 0);
  const withMissing = simulated(({ missing }) => missing);
  const withoutUndecided = simulated(({ undecided }) => -undecided);
  const sumOf = (first: Estimate, second: Estimate): Estimate => sumOfEstimates([first, second], until);
  // The interval also covers whatever happened in the unmeasured time.
  const downtimeWith = (term: Estimate): Estimate =>
    spanning(sumOf(term, added), { low: sumOf(term, withoutUndecided).low, high: sumOf(term, withMissing).high });
  const downtime = downtimeWith(counted);
  const left = (lost: Estimate): Estimate => percentageLeft(lost, count, scope.countOf);

  // If one outage can span several losses of the quorum, their number does not add up.
  const addsOutages = hasCount && !runs.some(({ joinsLosses }) => joinsLosses);
  const outages = sumOfEstimates([
    addsOutages ? countedOutages(count, scope.countOf) : exactly(0),
    stratifiedSum(strata, (run) => (addsOutages ? run.addedOutages : run.outages), {
      unseen: lossWeightOf(all),
      max: Infinity,
    }),
  ]);
  return {
    uptime: left(downtime),
    quorum: replay.isCounted ? left(countedDowntime(count, scope.countOf)) : null,
    downtime: inMs(downtime),
    [OBSERVED_DOWNTIME]: inMs(downtimeWith(observed)),
    outages,
    added: hasCount ? inMs(added) : null,
    'uptime at least': left(sumOf(counted, withMissing)),
    'uptime at most': left(sumOf(counted, withoutUndecided)),
  };
}

/**
 * Returns the time without a quorum, with an interval for the whole trace and with one for the observed time.
 *
 * @param runs undefined if all downtime is simulated. Only the gaps then add an error, since the runs replay the outages that
 *   span them and no others
 */
function countedTerms(
  count: DirectCount,
  countOf: CountOf,
  runs: readonly OutageAccount[] | undefined,
): Record<'counted' | 'observed', Estimate> {
  if (runs === undefined) {
    const observed = { mean: 0, low: -meanOfGaps(count, ({ spanned }) => spanned), high: 0 };
    return { counted: { ...observed, high: unobservedTime(count) }, observed };
  }
  const ofElections = electionError(count.placements.map(countOf), runs);
  return {
    counted: sumOfEstimates([countedDowntime(count, countOf), ofElections], count.until),
    observed: sumOfEstimates([observedDowntime(count, countOf), ofElections], count.until),
  };
}

/** Returns the downtime that one more event could have added to a run. */
function unseenOutage(count: DirectCount, runs: readonly Measured[]): Micros {
  const { placements, longestPartialCut = 0, groupSize = 1 } = count;
  // A placement or a leader that no run has may be down for a whole partial partition.
  const mayLackLeader = (1 - 1 / groupSize) ** runs.length > UNSEEN_LEADER_PROBABILITY;
  const partition = placements.length > 1 || mayLackLeader ? longestPartialCut : 0;
  return Math.max(lossWeightOf(runs) * UNSEEN_OUTAGE, partition);
}

/** An outage in a sample of a lossy period would have counted up to this many times. */
function lossWeightOf(runs: readonly Measured[]): number {
  return runs.reduce((most, { skipLimits }) => Math.max(most, skipLimits?.lossWeightMax ?? 1), 1);
}

function degradedTime(count: DirectCount): Estimate {
  return countedMean(count, ({ degraded }) => degraded, 0, count.until);
}

/** Adds one event to a tally, or takes time away from its events. */
function changedBy({ total, squares, largest }: Tally, change: Micros): Tally {
  if (change >= 0) return { total: total + change, squares: squares + change ** 2, largest: Math.max(largest, change) };
  const rest = Math.max(0, total + change);
  return { total: rest, squares: Math.min(squares, rest ** 2), largest: Math.min(largest, rest) };
}

import { sumOf, weightedQuantiles } from '../../../../harness/statistics.js';
import { firstIndex } from '../../first-index.js';
import { directionKey } from '../recorded-link.js';
import {
  lossBursts,
  packetsIn,
  rateOf,
  ratesDiffer,
  totalPackets,
  type Burst,
  type LostRun,
  type PacketCount,
} from './loss-bursts.js';
import { ROUND_INTERVALS, type Segment, type TimedProbes } from './probe-timing.js';
import { EVENT_SURPRISE, NOISE_RATE_MIN, unlikelyEvents } from './unlikely-events.js';

/** The division of a link's lost packets into cuts, bursts and random loss. */
export interface ExplainedLosses {
  readonly cuts: readonly Segment[];
  readonly bursts: readonly Burst[];
  /** The packets outside the cuts and the bursts. */
  readonly rest: PacketCount;
  readonly usualRate: number;
  /** The number of probes that were lost completely, and count as random loss. */
  readonly strayLosses: number;
  /** The number of lost probes in a row that are still no cut. */
  readonly noiseRun: number;
}

const PASSES_MAX = 8;
/** The passes end when no usual loss changes by more than this fraction. */
const SETTLED_CHANGE = 0.05;
/** A link with few probes may have had no loss by luck, so this many packets at the network's rate are added to its own. */
const PRIOR_PACKETS = 1_000;
/** A link adds at most this rate to the network's, because one bad link says little about the others. */
const SHARED_RATE_MAX = 0.02;

/**
 * Events are judged against the usual loss, which is the loss outside the events. So the first pass assumes hardly any, and
 * each further pass uses the loss that the previous one has left unexplained. An outage thus never sets its own threshold.
 *
 * @param cutAfter if given, the number of lost probes in a row that make a cut
 */
export function explainLosses(links: readonly TimedProbes[], cutAfter: number | undefined): ExplainedLosses[] {
  const runs = allLostRuns(links);
  let rates = links.map(() => NOISE_RATE_MIN);
  for (let pass = 1; ; pass++) {
    const explained = explainAt(rates, links, runs, cutAfter);
    const next = noiseRates(explained);
    const isSettled = next.every((rate, index) => Math.abs(rate / rates[index]! - 1) <= SETTLED_CHANGE);
    if (isSettled || pass === PASSES_MAX) return explained.map(withoutUsualBursts);
    rates = next;
  }
}

function allLostRuns(links: readonly TimedProbes[]): LostRun[][] {
  const runs = links.map((link) => lostRuns(link).map((run) => ({ ...run, ...link.timing.periodOf(run) })));
  const byDirection = new Map(links.map(({ source, target }, index) => [directionKey(source, target), runs[index]!]));
  return links.map(({ source, target, timing }, index) => {
    const opposite = byDirection.get(directionKey(target, source)) ?? [];
    return runs[index]!.map(({ begin, end, from, to }) => {
      const slack = (1 - ROUND_INTERVALS) * timing.intervalAt(from);
      const other = opposite[firstIndex(opposite, (run) => run.from >= from - slack)];
      return {
        begin,
        end,
        isMirrored: other !== undefined && other.from <= from + slack && Math.abs(other.to - to) <= slack,
      };
    });
  });
}

function lostRuns({ losses, timing }: TimedProbes): Segment[] {
  const runs: Segment[] = [];
  for (let index = 0; index < losses.length; index++) {
    if (losses[index] !== 1) continue;
    const begin = index;
    while (losses[index + 1] === 1 && !timing.isLast(index)) index++;
    runs.push({ begin, end: index + 1 });
  }
  return runs;
}

function explainAt(
  rates: readonly number[],
  links: readonly TimedProbes[],
  runs: readonly (readonly LostRun[])[],
  cutAfter: number | undefined,
): ExplainedLosses[] {
  const anomalies = links.flatMap((link, index) =>
    runs[index]!.map((run) => ({ ...run, link, surprise: -packetsIn(link, run).lost * Math.log(rates[index]!) })),
  );
  const areCutsCertain = cutAfter !== undefined;
  const unlikely = areCutsCertain
    ? anomalies.filter((run) => lengthOf(run) >= cutAfter)
    : unlikelyEvents(anomalies, links);
  const possibleCuts = Map.groupBy(unlikely, ({ link }) => link);
  const possibleBursts = links.flatMap((link, index) =>
    lossBursts(link, { rate: rates[index]!, cuts: possibleCuts.get(link) ?? [], areCutsCertain }),
  );
  const allBursts = Map.groupBy(unlikelyEvents(possibleBursts, links), ({ link }) => link);
  return links.map((link, index) => {
    const bursts = allBursts.get(link) ?? [];
    const isOutsideBursts = ({ begin }: Segment): boolean =>
      (bursts[firstIndex(bursts, ({ end }) => end > begin)]?.begin ?? Infinity) > begin;
    const cuts = (possibleCuts.get(link) ?? []).filter(isOutsideBursts);
    const rest = packetsOutside(link, [...cuts, ...bursts]);
    const strayLosses = sumOf(runs[index]!.filter(isOutsideBursts), lengthOf) - sumOf(cuts, lengthOf);
    const levels = [rest, ...bursts].map((count) => ({ value: rateOf(count), weight: count.sent }));
    const probeSurprise = -link.packets[0]! * Math.log(rates[index]!);
    const noiseRun = (cutAfter ?? Math.ceil(EVENT_SURPRISE / probeSurprise)) - 1;
    return { cuts, bursts, rest, strayLosses, noiseRun, usualRate: weightedQuantiles(levels)(0.5) };
  });
}

function lengthOf({ begin, end }: Segment): number {
  return end - begin;
}

function packetsOutside(link: TimedProbes, events: readonly Segment[]): PacketCount {
  const sorted = events.toSorted((a, b) => a.begin - b.begin);
  const begins = [0, ...sorted.map(({ end }) => end)];
  return totalPackets(
    begins.map((begin, index) => packetsIn(link, { begin, end: sorted[index]?.begin ?? link.times.length })),
  );
}

/** Returns the rate of random loss against which each link is judged. */
function noiseRates(explained: readonly ExplainedLosses[]): number[] {
  const links = explained.map(({ rest, bursts, usualRate }) => ({
    usualRate,
    sent: totalPackets([rest, ...bursts]).sent,
  }));
  const capped = links.map(({ usualRate, sent }) => ({ sent, lost: sent * Math.min(usualRate, SHARED_RATE_MAX) }));
  const sharedRate = rateOf(totalPackets(capped));
  return links.map(({ usualRate, sent }) => {
    const withPrior = (usualRate * sent + sharedRate * PRIOR_PACKETS) / (sent + PRIOR_PACKETS);
    return Math.min(1 - NOISE_RATE_MIN, Math.max(NOISE_RATE_MIN, usualRate, withPrior));
  });
}

/** With many packets, even a rate that hardly differs from the usual one is unlikely. Such a burst needs no fault. */
function withoutUsualBursts(explained: ExplainedLosses): ExplainedLosses {
  const isUnusual = (burst: Burst): boolean => ratesDiffer(rateOf(burst), explained.usualRate);
  const rest = totalPackets([explained.rest, ...explained.bursts.filter((burst) => !isUnusual(burst))]);
  return { ...explained, bursts: explained.bursts.filter(isUnusual), rest, usualRate: rateOf(rest) };
}

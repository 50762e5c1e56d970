import { overlapOf } from '../../../../harness/load/service-sample.js';
import { commonPeriods, periodsWithout, totalLength, unitedPeriods } from '../../../../harness/timeline/periods.js';
import { SILENCE_INTERVALS } from '../../observation/cadence.js';
import type { ProbedCut, ProbeTiming } from './probe-timing.js';
import type { LinkPeriod } from '../recorded-link.js';

/** The evidence about one link. */
export interface Observed {
  readonly cuts: readonly LinkPeriod[];
  readonly gaps: readonly LinkPeriod[];
  /** The gaps, and the periods of single missing probes. */
  readonly silences: readonly LinkPeriod[];
  /** Absent unless the periods come from periodic probes. */
  readonly timing?: ProbeTiming;
  /** See `ProbedLink`. */
  readonly fringeIntervals: number;
}

/**
 * Gives the cuts that were noticed in one round of probes a common start, and likewise a common end. For example, a probes c
 * at 10:00:10 and c probes a at 10:00:40. Both fail, and that is no one-way partition for 30 seconds. An edge moves only to
 * a time that its own probes allow.
 */
export function alignedCuts(links: readonly (readonly ProbedCut[])[]): { cuts: LinkPeriod[][]; moveMax: number } {
  const all = links.flat();
  const starts = alignedTimes(all, 'from', 'fromMin');
  const ends = alignedTimes(all, 'to', 'toMin');
  const aligned = (cut: ProbedCut): LinkPeriod => ({ from: starts.get(cut)!, to: ends.get(cut)! });
  return {
    cuts: links.map((cuts) => unitedPeriods(cuts.map(aligned))),
    moveMax: all.reduce((most, cut) => Math.max(most, cut.from - aligned(cut).from, cut.to - aligned(cut).to), 0),
  };
}

function alignedTimes(
  cuts: readonly ProbedCut[],
  edge: 'from' | 'to',
  min: 'fromMin' | 'toMin',
): Map<ProbedCut, number> {
  const times = new Map<ProbedCut, number>();
  let common = -Infinity;
  for (const cut of cuts.toSorted((a, b) => a[edge] - b[edge] || b[min] - a[min])) {
    if (common <= cut[min]) common = cut[edge];
    times.set(cut, common);
  }
  return times;
}

function intervalAt({ timing }: Observed, time: number): number {
  return timing?.intervalAt(time) ?? 0;
}

/**
 * Returns the cuts of a faster prober during which a slower one got no reply. For example, a cut of 40 s may fall between two
 * probes that are a minute apart. The earlier of these says nothing about it.
 */
export function cutsMissedBy(slower: Observed, faster: Observed): LinkPeriod[] {
  return faster.cuts.filter(({ from, to }) => {
    const interval = intervalAt(faster, from);
    if (intervalAt(slower, from) <= SILENCE_INTERVALS * interval) return false;
    // The cut may have ended just after its last lost probe.
    return slower.timing?.hasReplyIn({ from, to: to - interval }) === false;
  });
}

/**
 * Returns the periods in which at least one of these links is cut, and none is known to work.
 *
 * @param unknown the periods in which a link is not known to work
 */
export function allCut(links: readonly Observed[], unknown: 'gaps' | 'silences'): LinkPeriod[] {
  const withCuts = links.filter(({ cuts }) => cuts.length > 0);
  const notWorking = (link: Observed): LinkPeriod[] =>
    unitedPeriods([...link.cuts, ...link[unknown], ...withCuts.flatMap((other) => cutsMissedBy(link, other))]);
  return links.reduce(
    (periods, link) => (periods.length === 0 ? periods : commonPeriods(periods, notWorking(link))),
    unitedPeriods(links.flatMap(({ cuts }) => cuts)),
  );
}

/**
 * Returns the parts of some cuts outside a known failure, except for short ones at its edges. For example, one ping that is
 * lost at random just before both directions are cut is no one-way partition.
 */
export function beyondFringes(cuts: readonly LinkPeriod[], known: readonly LinkPeriod[], link: Observed): LinkPeriod[] {
  const edges = new Set(known.flatMap(({ from, to }) => [from, to]));
  return periodsWithout(cuts, known).filter(
    ({ from, to }) => !(edges.has(from) || edges.has(to)) || to - from > link.fringeIntervals * intervalAt(link, from),
  );
}

/** Returns the periods in which none of these links was probed. Without a link, there are none. */
export function commonGaps([first, ...others]: readonly Pick<Observed, 'gaps'>[]): readonly LinkPeriod[] {
  return others.reduce((periods, { gaps }) => commonPeriods(periods, gaps), first?.gaps ?? []);
}

/**
 * True if other probers were silent for the same time, give or take a round at each end. When a whole monitor rests during a
 * cut, one prober is always the last to resume, which does not show that it was down.
 */
function isCommonRest(silence: LinkPeriod, links: readonly Observed[], otherGaps: readonly LinkPeriod[]): boolean {
  const alone = totalLength(periodsWithout([silence], otherGaps));
  const round = Math.max(...links.map(({ timing }) => timing?.intervalWhileLost(silence.from) ?? 0));
  return alone < totalLength([silence]) && alone <= 2 * round;
}

/**
 * Returns the parts of some cuts during which none of these links was probed.
 *
 * @param otherGaps the gaps of the probes that show the cuts
 */
export function whileUnprobed(
  cuts: readonly LinkPeriod[],
  links: readonly Observed[],
  otherGaps: readonly LinkPeriod[],
): LinkPeriod[] {
  const gaps = commonGaps(links);
  const parts = commonGaps(links.map(({ silences }) => ({ gaps: silences }))).flatMap((silence) => {
    const overlapping = cuts.filter((cut) => overlapOf(cut, silence) > 0);
    if (overlapping.length === 0 || isCommonRest(silence, links, otherGaps)) return [];
    const interval = links.reduce((most, link) => Math.max(most, intervalAt(link, silence.from)), 0);
    // Each prober notices a change up to one interval late.
    const widened = { from: silence.from - 2 * interval, to: silence.to + 2 * interval };
    const isGap = gaps.some((gap) => overlapOf(gap, silence) > 0);
    if (isGap) return commonPeriods(overlapping, [widened]);
    // A prober may skip one round for any reason, so that explains only a cut that is about as short.
    return overlapping.filter(({ from, to }) => from > widened.from && to < widened.to);
  });
  return unitedPeriods(parts);
}

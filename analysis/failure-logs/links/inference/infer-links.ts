import { commonPeriods, periodsWithout, unitedPeriods } from '../../../../harness/timeline/periods.js';
import type { TraceBuilder } from '../../trace-builder.js';
import { joinedAcrossGaps } from './joined-across-gaps.js';
import { allCut, beyondFringes, commonGaps, cutsMissedBy, whileUnprobed, type Observed } from './infer-cuts.js';
import {
  directionKey,
  type LinkLevel,
  type LinkPeriod,
  type RecordedLink,
  type RecordedLinks,
} from '../recorded-link.js';
import { sitePairs, unprobedPeriods, type SitePair } from '../site-pairs.js';

/** The rows of one direction between two sites, as periods. */
export interface ObservedLink extends Omit<RecordedLink, 'bothWays'>, Observed {
  readonly target: string;
  readonly line: number;
  /** See `LinkRows`. */
  readonly isRoundTrip: boolean;
  /** True if the periods come from periodic probes. */
  readonly isProbed: boolean;
  /** True if they come from a list of intervals. */
  readonly isListed: boolean;
}

/** Decides which hosts were down, and to which directions each link's periods apply. Each decision gets a note. */
export function inferLinks(measured: readonly ObservedLink[], isUplink: boolean, into: TraceBuilder): RecordedLinks {
  const isHalved = ({ isRoundTrip }: ObservedLink): boolean => into.options.roundTrip ?? isRoundTrip;
  const observed = measured.map((link) => (isHalved(link) ? oneWayOfRoundTrip(link) : link));
  const all = isUplink ? uplinks(observed, into) : withDirections(withoutDownHosts(observed, into), into);
  const isAssumedUp = into.options.missing === 'up';
  if (isAssumedUp) into.log.note('a link is taken to work while it has no probes');
  else noteObservedSites(all, into);
  return {
    all: isAssumedUp ? all.map((link) => ({ ...link, gaps: [] })) : withContinuedCuts(all, observed),
    omitsHealthy: isAssumedUp || isUplink || !observed.some(({ isProbed }) => isProbed),
  };
}

/** Continues each cut through a gap in the probes of both directions, if the link is still cut afterwards. */
function withContinuedCuts(all: readonly RecordedLink[], observed: readonly ObservedLink[]): RecordedLink[] {
  const unprobed = new Map(sitePairs(all).flatMap((pair) => pair.links.map((link) => [link, unprobedPeriods(pair)])));
  const bySource = Map.groupBy(observed, ({ source }) => source);
  return all.map((link) => {
    const own = bySource.get(link.source)!.filter(({ target }) => link.target === null || target === link.target);
    return { ...link, cuts: joinedAcrossGaps(link.cuts, unprobed.get(link)!, own) };
  });
}

/** A site is observed while any of its links is. */
function noteObservedSites(all: readonly RecordedLink[], into: TraceBuilder): void {
  for (const pair of sitePairs(all)) {
    const observed = periodsWithout([{ from: -Infinity, to: Infinity }], unprobedPeriods(pair));
    for (const site of [pair.a, pair.b ?? pair.a])
      for (const { from, to } of observed) into.observed.add(into.node(site), from, to);
  }
}

/** One target that does not answer may itself be down, so an uplink is cut only while none of them answers. */
function uplinks(observed: readonly ObservedLink[], { log }: TraceBuilder): RecordedLink[] {
  log.note(
    "the probes were read as the prober's own link to all other sites; for one link per target, pass --as links",
  );
  return Array.from(Map.groupBy(observed, ({ source }) => source).values(), (links) => {
    if (links.length > 1)
      log.note(
        'that link is cut while no target answers, and otherwise has the loss and latency of the nearest target',
      );
    const latencyOf = ({ usualLatencyMs }: ObservedLink): number => usualLatencyMs ?? Infinity;
    const byName = links.toSorted((a, b) => (a.target < b.target ? -1 : 1));
    const isBetter = (link: ObservedLink, best: ObservedLink): boolean =>
      latencyOf(link) === latencyOf(best) ? link.usualLoss < best.usualLoss : latencyOf(link) < latencyOf(best);
    const nearest = byName.reduce((best, link) => (isBetter(link, best) ? link : best));
    return { ...recorded(nearest, true), target: null, cuts: allCut(links, 'gaps'), gaps: commonGaps(links) };
  });
}

/** Turns the periods in which nobody reaches a prober, and it sends no probes, into outages of that host. */
function withoutDownHosts(observed: readonly ObservedLink[], into: TraceBuilder): ObservedLink[] {
  const probed = observed.filter(({ isProbed }) => isProbed);
  const outgoing = Map.groupBy(probed, ({ source }) => source);
  const down = new Map<string, LinkPeriod[]>();
  for (const [host, incoming] of Map.groupBy(probed, ({ target }) => target)) {
    const unreachable = allCut(incoming, 'silences');
    if (!outgoing.has(host) && unreachable.length > 0)
      into.log.note(
        'a target that sends no probes may have been down while nobody reached it, but is replayed with cut links; to read the targets as machines, pass --columns node=COLUMN',
      );
    const own = outgoing.get(host) ?? [];
    const silent = whileUnprobed(unreachable, own, commonGaps(incoming));
    // The parts of an outage must end exactly at the host's gaps to count as one.
    const gaps = commonGaps([...incoming, ...own]);
    down.set(host, periodsWithout(joinedAcrossGaps(silent, gaps, [...incoming, ...own]), gaps));
    for (const { from, to } of down.get(host)!) {
      const { line } = incoming[0]!;
      into.outage(into.node(host), from, to, line);
    }
  }
  if (down.values().some((outages) => outages.length > 0))
    into.log.note(
      'a host that nobody reached, and that sent no probes, is taken to be down; if it was only cut off, pass --means partition',
    );
  return observed.map((link) => {
    const ofEnds = unitedPeriods([link.source, link.target].flatMap((host) => down.get(host) ?? []));
    return { ...link, cuts: beyondFringes(link.cuts, ofEnds, link) };
  });
}

function withDirections(observed: readonly ObservedLink[], { options, log }: TraceBuilder): RecordedLink[] {
  log.applicable.add('direction');
  const { direction } = options;
  if (direction === 'one-way') return observed.map((link) => recorded(link, false));
  const keyOf = ({ isListed }: ObservedLink, source: string, target: string): string =>
    `${isListed} ${directionKey(source, target)}`;
  const byDirection = new Map(observed.map((link) => [keyOf(link, link.source, link.target), link]));
  const oppositeOf = (link: ObservedLink): ObservedLink | undefined =>
    byDirection.get(keyOf(link, link.target, link.source));
  // A list that has a row for each direction of one cut would also have two rows for the others.
  const listsDirections = observed.some(
    (link) => link.isListed && commonPeriods(link.cuts, oppositeOf(link)?.cuts ?? []).length > 0,
  );
  const isDirected = (link: ObservedLink): boolean =>
    direction === undefined && (link.isListed ? listsDirections : oppositeOf(link) !== undefined);
  if (direction === undefined && !observed.every(isDirected))
    log.note('a row applies to both directions unless the log describes each; otherwise, pass --direction one-way');
  const links = observed.map((link) => {
    const opposite = oppositeOf(link);
    if (!isDirected(link) || !link.isProbed || opposite === undefined) return recorded(link, !isDirected(link));
    return { ...recorded(link, false), cuts: directedCuts(link, opposite) };
  });
  const isOneWay = ({ forward, backward }: SitePair): boolean => forward.length + backward.length > 0;
  if (sitePairs(links).some(isOneWay))
    log.note('a cut that the opposite direction does not share is one-way; otherwise, pass --direction both');
  return links;
}

function directedCuts(link: ObservedLink, opposite: ObservedLink): LinkPeriod[] {
  // A probe needs both directions, so one that fails may mean either, unless the opposite probes succeed.
  const withInherited = (own: ObservedLink, other: ObservedLink): LinkPeriod[] =>
    unitedPeriods([...own.cuts, ...whileUnprobed(other.cuts, [own], other.gaps), ...cutsMissedBy(own, other)]);
  const cuts = withInherited(link, opposite);
  const shared = commonPeriods(cuts, withInherited(opposite, link));
  return unitedPeriods([...shared, ...beyondFringes(cuts, shared, link)]);
}

function recorded(link: ObservedLink, bothWays: boolean): RecordedLink {
  const { source, target, cuts, gaps, losses, latencies, usualLoss, usualLatencyMs } = link;
  return { source, target, bothWays, cuts, gaps, losses, latencies, usualLoss, usualLatencyMs };
}

/** Each direction gets half of the latency, and the loss with which a round trip fails as often as it did. */
function oneWayOfRoundTrip(link: ObservedLink): ObservedLink {
  const lossOf = (loss: number): number => 1 - Math.sqrt(1 - loss);
  const mapped = (levels: readonly LinkLevel[], convert: (value: number) => number): LinkLevel[] =>
    levels.map((level) => ({ ...level, value: convert(level.value) }));
  return {
    ...link,
    losses: mapped(link.losses, lossOf),
    latencies: mapped(link.latencies, (latency) => latency / 2),
    usualLoss: lossOf(link.usualLoss),
    usualLatencyMs: link.usualLatencyMs === null ? null : link.usualLatencyMs / 2,
  };
}

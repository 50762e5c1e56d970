import { counted } from '../../../checkers/values.js';
import type { LinkException } from '../../../engine/config.js';
import type { Micros } from '../../../engine/index.js';
import { sumOf } from '../../../harness/statistics.js';
import type { FailureRecord } from '../record.js';
import { msText, SHORTEST_US } from '../replay-times.js';
import { linkFaults, linksAmong, linksInRun, usualLinks, type LinkFault } from './link-faults.js';
import type { RecordedLink } from './recorded-link.js';
import { sitePairs } from './site-pairs.js';

/** The part of a replay that comes from the links of a log. */
export interface LinkReplay {
  readonly timed: readonly { readonly at: Micros; readonly fault: LinkFault['action'] }[];
  readonly links?: readonly LinkException[];
  readonly remarks: readonly string[];
}

/** @param nodes pairs of simulated and recorded names */
export function replayLinks(
  { links: recorded, nodes: sites }: FailureRecord,
  { begin, end, speed }: { readonly begin: number; readonly end: number; readonly speed: number },
  nodes: readonly (readonly [simulated: string, recorded: string])[],
): LinkReplay {
  if (recorded === undefined) return { timed: [], remarks: [] };
  const endpoints = new Map(
    Array.from(
      Map.groupBy(nodes, ([, site]) => site),
      ([site, own]) => [site, own.map(([name]) => name)],
    ),
  );
  const all = linksInRun(recorded.all, { from: begin, to: end }, speed);
  const among = linksAmong(all, endpoints);
  const faults = linkFaults(among, endpoints);
  const kept = faults.filter(({ from, to }) => to - from >= SHORTEST_US);
  const links = usualLinks(among, endpoints);
  const placed = sites.filter((site) => endpoints.has(site)).length;
  const unprobed = recorded.omitsHealthy ? 0 : (placed * (placed - 1)) / 2 - sitePairs(among).length;
  const elsewhere = periodCount(all) - periodCount(among);
  const remarks = [
    kept.length < faults.length &&
      `${counted(faults.length - kept.length, 'fault')} of links omitted: too short at this speed`,
    elsewhere > 0 && `${counted(elsewhere, 'period')} of trouble omitted: on the links of other sites`,
    unprobed > 0 &&
      `the log has no probes between ${counted(unprobed, 'pair')} of these sites, so those links never fail`,
    speed > 1 &&
      kept.length > 0 &&
      "the links change faster, but the protocol's timeouts do not; --speed 1 keeps the true times",
  ];
  return {
    timed: kept.map(({ from, to, action }) => ({
      at: from,
      fault: { ...action, at: msText(from), for: msText(to - from) },
    })),
    ...(links.length > 0 && { links }),
    remarks: remarks.filter((remark) => remark !== false),
  };
}

/** Counts the periods of trouble on some links. A cut of both directions is one. */
export function periodCount(links: readonly RecordedLink[]): number {
  const cuts = sumOf(
    sitePairs(links),
    ({ bothWays, forward, backward }) => bothWays.length + forward.length + backward.length,
  );
  return cuts + sumOf(links, ({ losses, latencies }) => losses.length + latencies.length);
}

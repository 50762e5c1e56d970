import { getOrInsert } from '../../../../base/maps.js';
import { sumOf } from '../../../../harness/statistics.js';
import { firstIndex } from '../../first-index.js';
import type { LinkPeriod } from '../recorded-link.js';
import { ROUND_INTERVALS, type Segment, type TimedProbes } from './probe-timing.js';

/*
 * One rule decides whether bad probes are an event, such as a cut, or noise: they are an event if the usual noise would
 * cause them with a probability below 3 in ten million. The rule has no count over the whole log, so a longer log keeps the
 * events of its parts.
 *
 * For example, at a usual loss of 1 %, three lost pings in a row are noise (10⁻⁶), and four are a cut (10⁻⁸). One lost ping
 * in each of six directions in the same round is a cut too (10⁻¹²).
 */

/** The surprise that makes an event. A surprise is the negative natural logarithm of a probability. */
export const EVENT_SURPRISE = 15;
/** No link is taken to be more reliable than this, so one bad ping is never an event, and two can be. */
export const NOISE_RATE_MIN = 1e-4;

/** Consecutive probes of a link that differ from its usual ones. */
export interface Anomaly extends Segment {
  readonly link: TimedProbes;
  readonly surprise: number;
}

/** The edges of a long anomaly are uncertain by this fraction of its length. */
const EDGE_TOLERANCE = 0.4;

/** Links that may fail together: the two directions of a pair, the links of a host, or all. */
interface Scope {
  readonly links: TimedProbes[];
  /** In the order of their starts. */
  readonly anomalies: (Anomaly & LinkPeriod)[];
}

/** Selects the anomalies that are unlikely on their own, or together with simultaneous ones on related links. */
export function unlikelyEvents<Found extends Anomaly>(
  anomalies: readonly Found[],
  links: readonly TimedProbes[],
): Found[] {
  const scopes = scopesByLink(links);
  const timed = anomalies.map((anomaly) => ({ ...anomaly, ...anomaly.link.timing.periodOf(anomaly) }));
  for (const anomaly of timed.toSorted((a, b) => a.from - b.from))
    for (const scope of scopes.get(anomaly.link)!) scope.anomalies.push(anomaly);
  return anomalies.filter(
    ({ link, surprise }, index) =>
      surprise >= EVENT_SURPRISE || scopes.get(link)!.some((scope) => isEventIn(scope, timed[index]!)),
  );
}

function scopesByLink(links: readonly TimedProbes[]): Map<TimedProbes, Scope[]> {
  const scopes = new Map<string, Scope>();
  return new Map(
    links.map((link) => {
      const { source, target } = link;
      const keys = new Set([[source, target].sort(), [source], [target], []].map((sites) => JSON.stringify(sites)));
      const own = Array.from(keys, (key) => getOrInsert(scopes, key, () => ({ links: [], anomalies: [] })));
      for (const scope of own) scope.links.push(link);
      return [link, own];
    }),
  );
}

/**
 * True if at least half of the probed links of a scope share an anomaly, and noise would hardly hit any that many of them.
 * A link without a probe at that time is no evidence either way.
 */
function isEventIn({ links, anomalies }: Scope, { link, from, to }: Anomaly & LinkPeriod): boolean {
  const slack = Math.max((1 - ROUND_INTERVALS) * link.timing.intervalAt(from), EDGE_TOLERANCE * (to - from));
  const first = firstIndex(anomalies, (other) => other.from >= from - slack);
  const end = firstIndex(anomalies, (other) => other.from > from + slack);
  const shared = anomalies.slice(first, end).filter((other) => Math.abs(other.to - to) <= slack);
  const surprise = sumOf(shared, (other) => other.surprise);
  if (surprise < EVENT_SURPRISE) return false;
  const affected = new Set(shared.map((other) => other.link));
  let unaffected = 0;
  for (const other of links) {
    if (!affected.has(other) && !other.timing.isSilentAt((from + to) / 2)) unaffected++;
    if (unaffected > affected.size) return false;
  }
  return surprise - logOfCombinations(affected.size + unaffected, unaffected) >= EVENT_SURPRISE;
}

function logOfCombinations(count: number, chosen: number): number {
  let sum = 0;
  for (let index = 1; index <= chosen; index++) sum += Math.log((count + 1 - index) / index);
  return sum;
}

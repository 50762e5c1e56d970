import { getOrInsert } from '../../../base/maps.js';
import { commonPeriods, periodsWithout, unitedPeriods } from '../../../harness/timeline/periods.js';
import { commonGaps } from './inference/infer-cuts.js';
import type { LinkPeriod, RecordedLink } from './recorded-link.js';

/** The cuts between two sites, or between a site and all others if `b` is null. */
export interface SitePair {
  readonly a: string;
  readonly b: string | null;
  /** The entries of the log for either direction. */
  readonly links: readonly RecordedLink[];
  readonly bothWays: readonly LinkPeriod[];
  /** The periods in which only the direction from `a` to `b` is cut. */
  readonly forward: readonly LinkPeriod[];
  readonly backward: readonly LinkPeriod[];
}

/** Joins the two directions between each pair of sites. */
export function sitePairs(all: readonly RecordedLink[]): SitePair[] {
  const byPair = new Map<string, RecordedLink[]>();
  for (const link of all) {
    const { source, target } = link;
    const key = JSON.stringify(target === null || source < target ? [source, target] : [target, source]);
    getOrInsert(byPair, key, () => []).push(link);
  }
  return Array.from(byPair.values(), (links) => {
    const { source: a, target: b } = links[0]!;
    const cutsFrom = (site: string | null): LinkPeriod[] =>
      unitedPeriods(links.flatMap(({ source, bothWays, cuts }) => (bothWays || source === site ? cuts : [])));
    const there = cutsFrom(a);
    const back = cutsFrom(b);
    const oneWay = { forward: periodsWithout(there, back), backward: periodsWithout(back, there) };
    return { a, b, links, bothWays: commonPeriods(there, back), ...oneWay };
  });
}

/** Returns the periods in which at least one direction is cut. */
export function anyCuts({ bothWays, forward, backward }: SitePair): LinkPeriod[] {
  return unitedPeriods([...bothWays, ...forward, ...backward]);
}

/** Returns the periods in which neither site probed the other. */
export function unprobedPeriods(pair: SitePair): readonly LinkPeriod[] {
  return commonGaps(pair.links);
}

export function pairLabel({ a, b }: Pick<SitePair, 'a' | 'b'>): string {
  return `${a} – ${b ?? 'all'}`;
}

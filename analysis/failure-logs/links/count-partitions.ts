import { append } from '../../../base/maps.js';
import { totalLength } from '../../../harness/timeline/periods.js';
import type { LinkPeriod } from './recorded-link.js';
import type { SitePair } from './site-pairs.js';

/** The number of periods in which the network had one kind of partition, and their total length. */
export interface PartitionCount {
  readonly count: number;
  readonly seconds: number;
}

/** The partitions of a network by kind, as in Alquraan et al., OSDI 2018. Several kinds can exist at once. */
export interface PartitionCounts {
  /** Two sites cannot reach each other, even through other sites. */
  readonly complete: PartitionCount;
  /** Two sites cannot reach each other directly, but other sites connect them. */
  readonly partial: PartitionCount;
  /** Messages get through in only one direction. */
  readonly oneWay: PartitionCount;
}

type Kind = keyof PartitionCounts;

/** The sites that some links join. */
export interface Sites {
  readonly nodes: readonly string[];
  readonly outages: Iterable<LinkPeriod & { readonly node: string }>;
  /** True if two sites without a link in the log are connected. */
  readonly omitsHealthy: boolean;
}

export function countPartitions(sites: Sites, pairs: readonly SitePair[]): PartitionCounts {
  const { complete, partial, oneWay } = partitionPeriods(sites, pairs);
  const countOf = (periods: readonly LinkPeriod[]): PartitionCount => ({
    count: periods.length,
    seconds: totalLength(periods),
  });
  return { complete: countOf(complete), partial: countOf(partial), oneWay: countOf(oneWay) };
}

/** Follows the cuts of a log through time. A site that is down connects nobody, and is not partitioned itself. */
export function partitionPeriods(sites: Sites, pairs: readonly SitePair[]): Record<Kind, LinkPeriod[]> {
  const network = new Network(sites, pairs);
  const changes = [
    ...pairs.flatMap((pair) => changesOf(pair.bothWays, network.cut, pair)),
    ...pairs.flatMap((pair) => changesOf([pair.forward, pair.backward].flat(), network.halfCut, pair)),
    ...[...sites.outages].flatMap((outage) => changesOf([outage], network.down, outage.node)),
  ].sort((a, b) => a.time - b.time || Number(a.isStart) - Number(b.isStart));
  const periods: Record<Kind, LinkPeriod[]> = { complete: [], partial: [], oneWay: [] };
  const starts = new Map<Kind, number>();
  for (const [time, simultaneous] of Map.groupBy(changes, (change) => change.time)) {
    for (const { apply } of simultaneous) apply();
    const kinds = network.kinds();
    for (const [kind, from] of starts) {
      if (kinds.has(kind)) continue;
      periods[kind].push({ from, to: time });
      starts.delete(kind);
    }
    for (const kind of kinds) if (!starts.has(kind)) starts.set(kind, time);
  }
  return periods;
}

interface Change {
  readonly time: number;
  readonly isStart: boolean;
  readonly apply: () => void;
}

/** Returns the changes that keep an item in a set during these periods. */
function changesOf<Item>(periods: readonly LinkPeriod[], active: Set<Item>, item: Item): Change[] {
  return periods
    .filter(({ from, to }) => to > from)
    .flatMap(({ from, to }) => [
      { time: from, isStart: true, apply: () => void active.add(item) },
      { time: to, isStart: false, apply: () => void active.delete(item) },
    ]);
}

/** The state of a network at one time. */
class Network {
  readonly cut = new Set<SitePair>();
  readonly halfCut = new Set<SitePair>();
  readonly down = new Set<string>();
  private readonly pairsAt = new Map<string, SitePair[]>();

  constructor(
    private readonly sites: Sites,
    pairs: readonly SitePair[],
  ) {
    for (const pair of pairs) for (const site of [pair.a, pair.b]) if (site !== null) append(this.pairsAt, site, pair);
  }

  kinds(): Set<Kind> {
    const isUp = ({ a, b }: SitePair): boolean => !this.down.has(a) && (b === null || !this.down.has(b));
    const kinds = new Set<Kind>([...this.halfCut].some(isUp) ? ['oneWay'] : []);
    const components = new Map<string, ReadonlySet<string>>();
    for (const { a, b } of [...this.cut].filter(isUp)) {
      if (b === null) {
        kinds.add('complete');
        continue;
      }
      const reached = components.get(a) ?? this.reachedFrom(a);
      if (!components.has(a)) for (const site of reached) components.set(site, reached);
      kinds.add(reached.has(b) ? 'partial' : 'complete');
    }
    return kinds;
  }

  private reachedFrom(start: string): Set<string> {
    const { nodes, omitsHealthy } = this.sites;
    const reached = new Set([start]);
    const unreached = new Set(nodes.filter((site) => site !== start && !this.down.has(site)));
    for (const site of reached) {
      const pairs = this.pairsAt.get(site) ?? [];
      const endsOf = (isCut: boolean): (string | null)[] =>
        pairs.filter((pair) => this.cut.has(pair) === isCut).map(({ a, b }) => (a === site ? b : a));
      const blocked = new Set(endsOf(true));
      const neighbours = omitsHealthy ? [...unreached].filter((other) => !blocked.has(other)) : endsOf(false);
      for (const other of neighbours) if (other !== null && unreached.delete(other)) reached.add(other);
      if (unreached.size === 0) break;
    }
    return reached;
  }
}

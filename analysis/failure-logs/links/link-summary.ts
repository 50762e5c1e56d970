import { sumOf } from '../../../harness/statistics.js';
import { periodsWithout, totalLength } from '../../../harness/timeline/periods.js';
import type { FailureRecord } from '../record.js';
import type { Reading } from '../table/reading.js';
import { countPartitions, type PartitionCounts } from './count-partitions.js';
import { anyCuts, sitePairs, unprobedPeriods, type SitePair } from './site-pairs.js';

/** The statistics of the link between two sites. */
export interface PairSummary {
  readonly source: string;
  /** Null for an uplink. */
  readonly target: string | null;
  /** The number of periods in which at least one direction was cut, and their total length. */
  readonly cuts: number;
  readonly cutSeconds: number;
  /** The number of periods without probes in either direction, and their total length. */
  readonly gaps: number;
  readonly gapSeconds: number;
  /** The usual fraction of lost messages, as the mean of the directions. */
  readonly loss: number;
  /** The usual latency, as the mean of the directions. Null if the log has none. */
  readonly latencyMs: number | null;
}

/** The statistics of a log of links. */
export interface LinkSummary {
  readonly format: string;
  readonly readings?: readonly Reading[];
  readonly sites: number;
  /** The length of the log. */
  readonly seconds: number;
  /** One entry for each pair of sites in the log. */
  readonly pairs: readonly PairSummary[];
  readonly partitions: PartitionCounts;
  /** The number of periods in which a site was down, and their total length. */
  readonly outages: number;
  readonly outageSeconds: number;
  /** The numbers of periods in which one direction had an unusual loss, or an unusual latency. */
  readonly lossPeriods: number;
  readonly latencyPeriods: number;
  readonly remarks: readonly string[];
}

/** Counts the cuts and the partitions in a log of links. */
export function summariseLinks(record: FailureRecord): LinkSummary {
  const { format, readings, nodes, outages, from, to, remarks } = record;
  const all = record.links?.all ?? [];
  const pairs = sitePairs(all);
  return {
    format,
    ...(readings && { readings }),
    sites: nodes.length,
    seconds: to - from,
    pairs: pairs.map(summaryOfPair),
    partitions: countPartitions({ nodes, outages, omitsHealthy: record.links?.omitsHealthy === true }, pairs),
    outages: outages.length,
    outageSeconds: totalLength([...outages]),
    lossPeriods: sumOf(all, ({ losses }) => losses.length),
    latencyPeriods: sumOf(all, ({ latencies }) => latencies.length),
    remarks,
  };
}

function summaryOfPair(pair: SitePair): PairSummary {
  const { a, b, links } = pair;
  const cuts = anyCuts(pair);
  const gaps = unprobedPeriods(pair);
  const latencies = links.flatMap(({ usualLatencyMs }) => usualLatencyMs ?? []);
  return {
    source: a,
    target: b,
    cuts: cuts.length,
    cutSeconds: totalLength(periodsWithout(cuts, gaps)),
    gaps: gaps.length,
    gapSeconds: totalLength(gaps),
    loss: Number((sumOf(links, ({ usualLoss }) => usualLoss) / links.length).toPrecision(6)),
    latencyMs: latencies.length === 0 ? null : sumOf(latencies, (latency) => latency) / latencies.length,
  };
}

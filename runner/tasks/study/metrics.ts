import { US_PER_MS } from '../../../engine/time.js';
import type { WorkloadSummary } from '../../../harness/run/summary.js';
import type { ServiceOutage, ServiceSummary } from '../../../harness/timeline/service-summary.js';
import type { Timeline } from '../../../harness/timeline/timeline.js';

/** The metrics that every study measures for scenarios. */
export const METRICS = [
  { name: 'availability', says: 'percentage of requests served', unit: '%' },
  { name: 'throughput', says: 'successful requests per second', unit: '1/s' },
  { name: 'p50', says: 'median latency, in ms', unit: 'ms' },
  { name: 'p99', says: '99th-percentile latency, in ms', unit: 'ms' },
  { name: 'silence', says: 'longest time without a response, in ms', unit: 'ms' },
] as const;
export type Metric = (typeof METRICS)[number]['name'];
export const METRIC_NAMES = METRICS.map(({ name }) => name);

/** The names that a timer may not have, because the CSV files always have such columns. */
export const COLUMNS = ['scenario', 'seed', 'verdict', 'digest', 'runs', 'violations', 'undecided', ...METRIC_NAMES];

/** @param timeline null if the run kept no history */
export function measure(
  { operations, inFlight, served, throughput, latency }: Omit<WorkloadSummary, 'phases'>,
  timeline: Timeline | null,
): Readonly<Record<Metric, number | null>> {
  const asked = operations - inFlight;
  return {
    availability: asked === 0 ? null : Math.min(100, (100 * served) / asked),
    throughput,
    p50: latency === null ? null : latency.p50 / US_PER_MS,
    p99: latency === null ? null : latency.p99 / US_PER_MS,
    silence: timeline === null ? null : timeline.longestSilence / US_PER_MS,
  };
}

/** A metric of the time in service. */
export interface ServiceMetric {
  readonly name: string;
  readonly says: string;
  readonly unit: '%' | 'ms' | '';
  of(service: ServiceSummary): number | null;
}

const SERVICE_METRICS: readonly ServiceMetric[] = [
  { name: 'uptime', says: 'percentage of time in service', unit: '%', of: ({ servedTime }) => 100 * servedTime },
  {
    name: 'quorum',
    says: 'percentage of time with a quorum up and connected',
    unit: '%',
    of: ({ quorumTime }) => (quorumTime === null ? null : 100 * quorumTime),
  },
  {
    name: 'downtime',
    says: 'total length of the outages, in ms',
    unit: 'ms',
    of: ({ outages }) => outages.reduce((sum, { from, to }) => sum + to - from, 0) / US_PER_MS,
  },
  { name: 'outages', says: 'number of outages', unit: '', of: ({ outages }) => countOf(outages) },
  { name: 'recovery', says: 'mean time to resume service with a quorum, in ms', unit: 'ms', of: meanRecoveryMs },
];

/** Returns the metrics of the time in service. Studies could name timers before these existed, so a timer keeps its name. */
export function serviceMetricsOf({
  timers,
}: {
  readonly timers: readonly { readonly name: string }[];
}): readonly ServiceMetric[] {
  return SERVICE_METRICS.filter(({ name }) => timers.every((timer) => timer.name !== name));
}

function countOf(outages: readonly ServiceOutage[]): number {
  return outages.reduce((sum, { count }) => sum + count, 0);
}

function meanRecoveryMs({ outages }: ServiceSummary): number | null {
  const ended = outages.filter(({ recovery }) => recovery !== null);
  const total = ended.reduce((sum, { count, recovery }) => sum + count * recovery!, 0);
  return ended.length === 0 ? null : total / countOf(ended) / US_PER_MS;
}

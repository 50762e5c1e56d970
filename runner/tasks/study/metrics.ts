import type { WorkloadSummary } from '../../../harness/run/summary.js';

/** The metrics that every study measures for scenarios. */
export const METRICS = [
  { name: 'availability', says: 'percentage of requests served' },
  { name: 'throughput', says: 'successful requests per second' },
  { name: 'p50', says: 'median latency, in ms' },
  { name: 'p99', says: '99th-percentile latency, in ms' },
  { name: 'silence', says: 'longest time without a response, in ms' },
] as const;
export type Metric = (typeof METRICS)[number]['name'];
export const METRIC_NAMES = METRICS.map(({ name }) => name);

/** The columns that the CSV files always have. */
export const COLUMNS = ['scenario', 'seed', 'verdict', 'digest', 'runs', 'violations', 'undecided', ...METRIC_NAMES];

export function measure(summary: WorkloadSummary): Readonly<Record<Metric, number | null>> {
  const { operations, inFlight, served, throughput, latency, phases } = summary;
  const asked = operations - inFlight;
  return {
    availability: asked === 0 ? null : (100 * served) / asked,
    throughput,
    p50: latency === null ? null : latency.p50 / 1_000,
    p99: latency === null ? null : latency.p99 / 1_000,
    // If the scenario sets `history: measured`, the summary has no phases, so this metric cannot be computed.
    silence: phases.length === 0 ? null : Math.max(...phases.map((phase) => phase.longestSilence)) / 1_000,
  };
}

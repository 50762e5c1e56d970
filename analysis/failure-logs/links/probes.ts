/** The probes of one link in order, with one entry for each time. A latency is NaN if it is unknown. */
export interface Probes {
  readonly times: Float64Array;
  readonly losses: Float64Array;
  readonly latenciesMs: Float64Array;
  /** The number of packets in each probe, or NaN if the log does not give it. */
  readonly packets: Float32Array;
  /** The number of times at which several rows gave different results, which were averaged. */
  readonly averaged: number;
  /** The number of latencies of 0 that were taken for lost probes. */
  readonly zeros: number;
}

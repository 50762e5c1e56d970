/** A period of a link. Times are in seconds in a `FailureRecord`. */
export interface LinkPeriod {
  readonly from: number;
  readonly to: number;
}

/** A period in which a link's loss or latency differs from the usual one. */
export interface LinkLevel extends LinkPeriod {
  readonly value: number;
}

/** The history of the link from one site to another. Each list of periods is sorted by start time. */
export interface RecordedLink {
  readonly source: string;
  /** Null for a site's uplink, which carries its messages to and from every other site. */
  readonly target: string | null;
  /** True if the link also stands for the opposite direction. */
  readonly bothWays: boolean;
  /** The periods in which no message gets through. They never overlap or touch. One spans a gap if the link is cut on both sides. */
  readonly cuts: readonly LinkPeriod[];
  /** The periods without probes, in which the link is unobserved. */
  readonly gaps: readonly LinkPeriod[];
  /** The periods with another fraction of lost messages than `usualLoss`. */
  readonly losses: readonly LinkLevel[];
  /** The periods with another latency than `usualLatencyMs`, in milliseconds. */
  readonly latencies: readonly LinkLevel[];
  readonly usualLoss: number;
  /** Null if the log has no latency for the link. */
  readonly usualLatencyMs: number | null;
}

/** The links of a network log. */
export interface RecordedLinks {
  readonly all: readonly RecordedLink[];
  /** True if the log lists only trouble, so that a pair of sites without an entry is known to be connected. */
  readonly omitsHealthy: boolean;
}

/** Identifies one direction between two sites. */
export function directionKey(source: string, target: string | null): string {
  return JSON.stringify([source, target]);
}

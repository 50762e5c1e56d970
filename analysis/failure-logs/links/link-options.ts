import type { Unit } from '../time/units.js';

/** The meanings of a row that names a source and a target. */
export const DIRECTIONS = ['both', 'one-way'] as const;
/** The meanings of a probe or a sample that has no row. */
export const MISSING_MEANINGS = ['unknown', 'lost', 'up'] as const;
export const LOSS_UNITS = ['percent', 'fraction'] as const;

/** Options for reading a log of links. */
export interface LinkOptions {
  /** Whether a row applies to both directions. Default: both, unless the log also describes the opposite direction. */
  readonly direction?: (typeof DIRECTIONS)[number];
  /** The unit of a loss. Default: from the heading, or percent if a value exceeds 1. */
  readonly lossUnit?: (typeof LOSS_UNITS)[number];
  /** The unit of a latency. Default: from the heading, or else milliseconds. */
  readonly latencyUnit?: Unit;
  /**
   * Whether the latencies and losses are those of round trips, which are divided between the two directions. Default: true for
   * ping and mtr, and if a heading says so, as `rtt_ms` does.
   */
  readonly roundTrip?: boolean;
  /** The number of lost probes in a row that make a cut. Default: more than the usual loss explains. */
  readonly cutAfter?: number;
  /**
   * The meaning of a probe or a sample that has no row. Use `lost` if the prober writes only its replies, and `up` to assume
   * that nothing failed while it was off. Default: `unknown`.
   */
  readonly missing?: (typeof MISSING_MEANINGS)[number];
}

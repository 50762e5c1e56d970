import type { Outages } from './outages.js';

/**
 * A parsed failure trace: the nodes of a real system and their outages. `from` and `to` give its time range in seconds.
 */
export interface FailureRecord {
  /** The name of the detected format. */
  readonly format: string;
  /** The node names, in order of first appearance. */
  readonly nodes: readonly string[];
  /** Sorted by start time. The outages of one node never overlap or touch. */
  readonly outages: Outages;
  readonly from: number;
  readonly to: number;
  /** Notes about input that was merged, truncated or omitted. */
  readonly remarks: readonly string[];
  /** Each node's rack, region or other zone. Empty unless the `zone` option was given. */
  readonly zones: ReadonlyMap<string, string>;
}

import type { LinkPeriod, RecordedLinks } from './links/recorded-link.js';
import type { Resolution } from './observation/resolutions.js';
import type { Outages } from './outages.js';
import type { Reading } from './table/reading.js';

/**
 * A parsed failure trace, in which each node of a real system is up, down or unobserved. `from` and `to` give its time range in seconds.
 */
export interface FailureRecord {
  /** The name of the detected format. */
  readonly format: string;
  /** The node names, in order of first appearance. */
  readonly nodes: readonly string[];
  /** Sorted by start time. The outages of one node never overlap or touch. One spans a gap if its node is down on both sides. */
  readonly outages: Outages;
  /** The indices of the outages that were not over when their node was last seen, before a gap or the end of the log. */
  readonly unfinished: ReadonlySet<number>;
  /** The periods in which a node is not known to be up or down, in order. A node that has none has no entry. */
  readonly unobserved: ReadonlyMap<string, readonly LinkPeriod[]>;
  /** The longest time between two samples or probes within which a state has changed. It is 0 if the times are exact. */
  readonly resolutionSeconds: number;
  /** That time for each node and period, in order. A node whose times are exact has no entry. */
  readonly resolutions: ReadonlyMap<string, readonly Resolution[]>;
  /** The links between the nodes, if the trace is a log of the network. */
  readonly links?: RecordedLinks;
  readonly from: number;
  readonly to: number;
  /** Notes about input that was merged, truncated or omitted. */
  readonly remarks: readonly string[];
  /** Each node's rack, region or other zone. Empty unless the `zone` option was given. */
  readonly zones: ReadonlyMap<string, string>;
  /** How the files were read: their format, the role of each column, the time unit and the time zone. */
  readonly readings?: readonly Reading[];
  /** Statistics of the outages as the input lists them. Present only if some of them were merged. */
  readonly beforeMerging?: ListedOutages;
}

/** Statistics of the outages in the input, before overlapping ones are merged. */
export interface ListedOutages {
  readonly outages: number;
  readonly meanSeconds: number;
  /** Null if there are more than a million outages, because their lengths are then not stored. */
  readonly medianSeconds: number | null;
}

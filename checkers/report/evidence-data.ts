import type { EvidenceBand } from './bands.js';

/** One operation in a timeline. Times are in microseconds, or history positions if the history has no timestamps. */
export interface EvidenceBar {
  /** The `index` of the operation's invocation. */
  readonly id: number;
  /** The row, as an index into `lanes`. */
  readonly lane: number;
  readonly from: number;
  /** Null if the operation is indeterminate. */
  readonly to: number | null;
  readonly text: string;
  readonly outcome: 'ok' | 'failed' | 'unknown';
  /** The index of the operation's key in `keys`, or -1 if the operation has no key. */
  readonly key: number;
}

/** One violation and the operations involved in it. */
export interface EvidenceFinding {
  readonly title: string;
  readonly says: string;
  /** The ids of the operations involved, as in `EvidenceBar.id`. */
  readonly operations: readonly number[];
  /** The id of the operation that cannot be linearized, or -1 if the violation has no single such operation. */
  readonly fitsNowhere: number;
  /** Legal orders of some of the operations, longest first. Each order comes with its final state. */
  readonly orders: readonly { readonly operations: readonly number[]; readonly state: string }[];
  /** The edges of a cycle, each with its explanation. */
  readonly steps: readonly (EvidenceArrow & { readonly says: string })[];
  /** Arrows between bars: the edges of a cycle, or dependencies between two transactions. */
  readonly arrows: readonly EvidenceArrow[];
}

export interface EvidenceArrow {
  readonly from: number;
  readonly to: number;
  readonly label: string;
}

/** An order of operations that explains all results. */
export interface EvidenceOrder {
  /** The key whose operations are ordered, or an empty string for an order of all operations. */
  readonly of: string;
  readonly operations: readonly number[];
  /**
   * The linearization point of each operation, in the same time unit as the timeline. Null if the order does not
   * respect real time.
   */
  readonly moments: readonly number[] | null;
}

/** All the data needed to draw a verdict as a timeline, as plain data. */
export interface EvidenceData {
  readonly title: string;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** True if times are in microseconds, and false if they are history positions. */
  readonly timed: boolean;
  /** The row labels, one per process. */
  readonly lanes: readonly string[];
  readonly keys: readonly string[];
  readonly bars: readonly EvidenceBar[];
  readonly bands: readonly EvidenceBand[];
  readonly findings: readonly EvidenceFinding[];
  /** The orders that prove an `ok` verdict. */
  readonly orders?: readonly EvidenceOrder[];
  /** The assumptions behind the verdict, one sentence each. */
  readonly assumed?: readonly string[];
}

/** The fields of `EvidenceData` that depend on the kind of check. The remaining fields are derived from the history. */
export type Picture = Pick<EvidenceData, 'verdict' | 'title' | 'findings' | 'assumed'>;

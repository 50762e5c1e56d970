import type { EdgeList } from '../graph/edges.js';
import type { Read } from './table.js';

/**
 * Sentinel values for the writer that a read saw. INITIAL stands for the initial value, and NOBODY for an unknown
 * writer.
 */
export const INITIAL = -1;
export const NOBODY = -2;

/** The reads-from relation, and the known part of the version order. */
export interface ReadsFrom {
  /** Returns the transaction whose version the read returned, INITIAL for the initial value, or NOBODY if unknown. */
  readonly sourceOf: (read: Read) => number;
  /** Adds the version order, as far as the history reveals it. */
  readonly addVersions: (edges: EdgeList) => void;
  /** Explains why `from` precedes `to`, for an edge of this kind on this key. */
  readonly explain: (from: number, to: number, kind: number, key: number) => string;
}

/** The result of analysing lists or registers, and the input of the cycle search. */
export interface Dependencies extends ReadsFrom {
  /** The assumptions made, one sentence each. */
  readonly assumptions: readonly string[];
}

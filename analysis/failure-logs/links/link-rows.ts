import type { ProbeResult } from './probe-cells.js';
import type { ProbeSeries } from './probe-series.js';
import type { LinkPeriod } from './recorded-link.js';

/** The rows of one direction between two sites. */
export interface LinkRows {
  readonly source: string;
  readonly target: string;
  /** The first line that names the link. */
  readonly line: number;
  /** True if the log says that its results are those of round trips. */
  isRoundTrip: boolean;
  readonly probes: ProbeSeries;
  /** An interval that has not ended has Infinity as its end. */
  readonly intervals: (LinkPeriod & ProbeResult)[];
}

/** The rows of all links of a log. */
export interface CollectedLinks {
  readonly isUplink: boolean;
  all(): LinkRows[];
  rowsOf(source: string, target: string, line: number): LinkRows | null;
  countAddedProbes(count: number, hint: string): void;
}

import { addedTotals, type CheckTotal } from './check-totals.js';
import type { Finding } from './finding.js';

/** All that bears on the outcome of some runs. It is plain data. */
export interface Evidence {
  readonly runs: number;
  /** The runs in which a budget ran out, or a required check had no input. */
  readonly undecidedRuns: number;
  /** The facts that hold whatever other runs show. */
  readonly findings: readonly Finding[];
  /** The checks, written faults and claims, each with the number of runs in which it took place. One run is enough. */
  readonly checks: readonly CheckTotal[];
}

export const NO_EVIDENCE: Evidence = { runs: 0, undecidedRuns: 0, findings: [], checks: [] };

/** Returns the evidence of some findings, apart from any run. A finding that does not apply may be given as false. */
export function evidenceOf(...findings: readonly (Finding | false)[]): Evidence {
  return { ...NO_EVIDENCE, findings: findings.filter((finding) => finding !== false) };
}

/** Joins the evidence of runs, seeds or searches. No order or grouping of the calls changes the verdict. */
export function merge(one: Evidence, other: Evidence): Evidence {
  return {
    runs: one.runs + other.runs,
    undecidedRuns: one.undecidedRuns + other.undecidedRuns,
    findings: [...one.findings, ...other.findings],
    checks: addedTotals(one.checks, other.checks),
  };
}

import type { NotChecked } from '../../engine/index.js';
import { COVERAGE_CODES, type CoverageCode } from '../../engine/trace/coverage-codes.js';
import { isPrecondition, type CheckCoverage } from '../check/coverage.js';

/** The coverage of one check over many runs. */
export interface CheckTotal {
  readonly check: string;
  /** The number of runs in which the check had data to examine. */
  readonly runs: number;
  /** The reason why the check was skipped, taken from one of the runs that skipped it; null if it was never skipped. */
  readonly reason: string | null;
  /** See `NotChecked.code`. */
  readonly code?: CoverageCode | undefined;
  readonly isRequired: boolean;
  /** The runs in which the check was applied to corrupted copies. Absent if there were none. */
  readonly corrupted?: CorruptedRuns | undefined;
  /** For a final check that needs full runs, the runs that stopped before it, and a way to prevent that. */
  readonly skipped?: { readonly runs: number; readonly advice: string } | undefined;
}

interface CorruptedRuns {
  /** The number of these runs in which the check was required. */
  readonly runs: number;
  /** The likely reason why the check rejected no copy in any of these runs; null if it rejected one. */
  readonly whyUnnoticed: string | null;
}

/** One run may show nothing by bad luck, for example if a crash comes before the first read. */
const UNNOTICED_RUNS_MIN = 2;

export function totalsOfRun(coverage: readonly CheckCoverage[]): CheckTotal[] {
  return coverage.map(({ check, reason, code, isRequired, noticesCorruption }) =>
    noticesCorruption === undefined
      ? { check, reason, ...(code && { code }), isRequired, runs: reason === null ? 1 : 0 }
      : { check, reason: null, isRequired, runs: 1, corrupted: { runs: isRequired ? 1 : 0, whyUnnoticed: reason } },
  );
}

/**
 * Adds two sets of totals. The sum does not depend on the order of the runs, so merging shards gives the same result as
 * a single machine.
 */
export function addedTotals(one: readonly CheckTotal[], other: readonly CheckTotal[]): CheckTotal[] {
  const sum = new Map(one.map((total) => [total.check, total]));
  for (const total of other) {
    const known = sum.get(total.check);
    sum.set(total.check, known === undefined ? total : addedTotal(known, total));
  }
  return [...sum.values()];
}

function addedTotal(one: CheckTotal, other: CheckTotal): CheckTotal {
  const { check, reason, code } = hasWeightierReason(other, one) ? other : one;
  const corrupted = addedCorruptions(one.corrupted, other.corrupted);
  const skipped = addedSkips(one.skipped, other.skipped);
  return {
    check,
    isRequired: one.isRequired || other.isRequired,
    runs: one.runs + other.runs,
    reason,
    ...(code && { code }),
    ...(corrupted && { corrupted }),
    ...(skipped && { skipped }),
  };
}

/** The wording decides only between reasons that have the same code. */
function hasWeightierReason(total: CheckTotal, other: CheckTotal): boolean {
  if (total.reason === null || other.reason === null) return total.reason !== null;
  const rankOf = ({ code }: CheckTotal): number => (code === undefined ? Infinity : COVERAGE_CODES.indexOf(code));
  return total.code === other.code ? total.reason < other.reason : rankOf(total) < rankOf(other);
}

function addedSkips(one: CheckTotal['skipped'], other: CheckTotal['skipped']): CheckTotal['skipped'] {
  return one && other ? { ...one, runs: one.runs + other.runs } : (one ?? other);
}

function addedCorruptions(one: CheckTotal['corrupted'], other: CheckTotal['corrupted']): CheckTotal['corrupted'] {
  if (one === undefined || other === undefined) return one ?? other;
  const { whyUnnoticed: a } = one;
  const { whyUnnoticed: b } = other;
  const isNoticed = a === null || b === null;
  return { runs: one.runs + other.runs, whyUnnoticed: isNoticed ? null : a < b ? a : b };
}

/** Returns the totals as a report shows them: a check that never rejected a corrupted run was not checked at all. */
export function concludedTotals(totals: readonly CheckTotal[]): CheckTotal[] {
  return totals.map(({ corrupted, ...total }) => {
    if (corrupted === undefined || corrupted.whyUnnoticed === null) return total;
    const isRequired = corrupted.runs >= UNNOTICED_RUNS_MIN;
    return { ...total, runs: 0, reason: corrupted.whyUnnoticed, isRequired };
  });
}

/**
 * Returns the number of runs that support a claim about the failure rate. If `progress` had data in only 40 of 100
 * runs, the other 60 could not have shown a lack of progress, so the result is 40. Optional checks count only if
 * nothing is required, and then the one with the most runs does.
 */
export function checkedRunsOf(totals: readonly CheckTotal[]): number {
  const checks = totals.filter((total) => !isPrecondition(total));
  const required = checks.filter(({ isRequired }) => isRequired);
  if (required.length > 0) return Math.min(...required.map(({ runs }) => runs));
  return Math.max(0, ...checks.map(({ runs }) => runs));
}

/**
 * Returns a check that the scenario requires, and that had nothing to examine in any run or rejected no corruption. A
 * single seed may leave a check idle, for example if the last fault ends too late to test progress.
 */
export function idleRequiredCheck(totals: readonly CheckTotal[] = []): CheckTotal | undefined {
  return concludedTotals(totals).find(({ isRequired, runs }) => isRequired && runs === 0);
}

/** Returns the final checks that a campaign made in fewer than half of its runs, each with a way to change that. */
export function rareFinalChecks(totals: readonly CheckTotal[], runs: number): NotChecked[] {
  return totals.flatMap(({ check, skipped }) => {
    if (skipped === undefined || skipped.runs <= runs / 2) return [];
    return { check, reason: `only ${runs - skipped.runs} of ${runs} runs reached its final check: ${skipped.advice}` };
  });
}

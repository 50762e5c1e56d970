import type { CheckCoverage } from '../../harness/check/coverage.js';

/** The coverage of one check over many runs. */
export interface CheckTotal {
  readonly check: string;
  /** The number of runs in which the check had data to examine. */
  readonly runs: number;
  /** The reason why the check was skipped, taken from one of the runs that skipped it; null if it was never skipped. */
  readonly reason: string | null;
  readonly isRequired: boolean;
}

export function totalsOfRun(coverage: readonly CheckCoverage[]): CheckTotal[] {
  return coverage.map(({ check, reason, isRequired }) => ({
    check,
    reason,
    isRequired,
    runs: reason === null ? 1 : 0,
  }));
}

/**
 * Adds two sets of totals. The sum does not depend on the order of the runs, so merging shards gives the same result as
 * a single machine.
 */
export function addedTotals(one: readonly CheckTotal[], other: readonly CheckTotal[]): CheckTotal[] {
  const sum = new Map(one.map((total) => [total.check, total]));
  for (const total of other) {
    const { runs = 0, reason = null, isRequired = false } = sum.get(total.check) ?? {};
    const isFirst = total.reason === null || (reason !== null && reason < total.reason);
    sum.set(total.check, {
      check: total.check,
      isRequired: isRequired || total.isRequired,
      runs: runs + total.runs,
      reason: isFirst ? reason : total.reason,
    });
  }
  return [...sum.values()];
}

/**
 * Returns the reason why a campaign is undecided, or null if it is not. A single seed may leave a check with nothing to
 * examine, for example if the last fault ends too late to test progress. The campaign is undecided only if a check that
 * the scenario requires had nothing to examine in any run.
 */
export function whyCampaignUndecided(totals: readonly CheckTotal[] = []): string | null {
  const idle = totals.find(({ isRequired, runs }) => isRequired && runs === 0);
  return idle === undefined ? null : `${idle.check} was not checked in any run: ${idle.reason}`;
}

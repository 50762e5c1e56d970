import { isPrecondition, type CheckCoverage } from '../../../harness/search-entry.js';
import { seedIndex } from './seed-index.js';

/** The coverage of one check over many runs. */
export interface CheckTotal {
  readonly check: string;
  /** The number of runs in which the check had data to examine. */
  readonly runs: number;
  /** The reason why the check was skipped, taken from one of the runs that skipped it; null if it was never skipped. */
  readonly reason: string | null;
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

/** A campaign tries corruptions in its first seeds, so that a short one has some, and then in every eighth. */
const SAMPLE = { first: 4, period: 8 };
/** One run may show nothing by bad luck, for example if a crash comes before the first read. */
const UNNOTICED_RUNS_MIN = 2;

/** True if a campaign applies its checks to corrupted copies of this seed's run. */
export function isSampledForCorruptions(seed: string): boolean {
  const index = seedIndex(seed);
  return index < SAMPLE.first || index % SAMPLE.period === 0;
}

export function totalsOfRun(coverage: readonly CheckCoverage[]): CheckTotal[] {
  return coverage.map(({ check, reason, isRequired, noticesCorruption }) =>
    noticesCorruption === undefined
      ? { check, reason, isRequired, runs: reason === null ? 1 : 0 }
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
    const { runs = 0, reason = null, isRequired = false, corrupted: before } = sum.get(total.check) ?? {};
    const corrupted =
      before && total.corrupted ? addedCorruptions(before, total.corrupted) : (before ?? total.corrupted);
    const skipped = addedSkips(sum.get(total.check)?.skipped, total.skipped);
    const isFirst = total.reason === null || (reason !== null && reason < total.reason);
    sum.set(total.check, {
      check: total.check,
      isRequired: isRequired || total.isRequired,
      runs: runs + total.runs,
      reason: isFirst ? reason : total.reason,
      ...(corrupted && { corrupted }),
      ...(skipped && { skipped }),
    });
  }
  return [...sum.values()];
}

function addedSkips(one: CheckTotal['skipped'], other: CheckTotal['skipped']): CheckTotal['skipped'] {
  return one && other ? { ...one, runs: one.runs + other.runs } : (one ?? other);
}

function addedCorruptions(one: CorruptedRuns, other: CorruptedRuns): CorruptedRuns {
  const [a, b] = [one.whyUnnoticed, other.whyUnnoticed];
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
 * Returns the reason why a campaign is undecided, or null if it is not. A single seed may leave a check with nothing to
 * examine, for example if the last fault ends too late to test progress. The campaign is undecided only if a check that
 * the scenario requires had nothing to examine in any run, or rejected no corruption in the sampled runs.
 */
export function whyCampaignUndecided(totals: readonly CheckTotal[] = []): string | null {
  const idle = concludedTotals(totals).find(({ isRequired, runs }) => isRequired && runs === 0);
  return idle === undefined ? null : `${idle.check} was not checked in any run: ${idle.reason}`;
}

const UNDECIDED_FRACTION_MAX = 0.05;

/** True if a campaign passes despite its undecided runs. A checker's budget can run out for any correct system. */
export function areFewUndecided(undecided: number, runs: number): boolean {
  return undecided <= UNDECIDED_FRACTION_MAX * runs;
}

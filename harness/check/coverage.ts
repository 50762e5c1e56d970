import type { NotChecked } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';
import type { CoverageCode } from '../../engine/trace/coverage-codes.js';

/** One check of a run: an invariant, a consistency level, a property, or progress. */
export interface CheckCoverage {
  /** The name of the check. It is unique within the scenario, and the same in every run. */
  readonly check: string;
  /** The reason why the check was not performed, or null if it was. */
  readonly reason: string | null;
  /** See `NotChecked.code`. */
  readonly code?: CoverageCode | undefined;
  /**
   * True if the scenario requests the check and neither disables it nor sets `requireInput: false`. A run is
   * `undecided` if it produced nothing for a required check to examine.
   */
  readonly isRequired: boolean;
  /**
   * Whether the check rejected a corrupted copy of the run. If it did not, `reason` gives the likely cause. Absent if no
   * corruption was tried.
   */
  readonly noticesCorruption?: boolean;
  /** For a model that rejected a corrupted copy: whether it also notices the removal of each request's updates. */
  readonly removals?: readonly RemovalResult[];
}

export type CoverageEntry = Pick<CheckCoverage, 'check' | 'reason' | 'code'>;

/** The answer of a check to a history that lacks updates of one request. */
export interface RemovalResult {
  readonly request: string;
  /** True if the first acknowledged update of each key stayed. */
  readonly isOfRepeats: boolean;
  readonly isNoticed: boolean;
}

/**
 * Returns the entry for the scenario's consistency or isolation level, if any. In `coverage`, this entry comes directly
 * after the invariants.
 */
export function levelCoverage(scenario: Scenario, coverage: readonly CheckCoverage[]): CheckCoverage | undefined {
  return scenario.check === undefined ? undefined : coverage[scenario.protocol.invariants?.length ?? 0];
}

/** Returns the checks that were not performed, in the form that reports use. */
export function notCheckedIn(coverage: readonly CoverageEntry[]): NotChecked[] {
  return coverage.flatMap(({ check, reason, code }) =>
    reason === null ? [] : [{ check, reason, ...(code && { code }) }],
  );
}

/** Returns the coverage for an entry that no scenario can require. */
export function asLimit({ check, reason, code }: CoverageEntry): CheckCoverage {
  return { check, reason, isRequired: false, ...(code && { code }) };
}

/** True for an entry that says whether something took place. Reports list it only if it did not, and never as a check. */
export function isPrecondition({ code }: Pick<CoverageEntry, 'code'>): boolean {
  return code === 'request' || code === 'written-fault';
}

export function optional(check: string, reason: string | null): CheckCoverage {
  return { check, reason, isRequired: false };
}

export function required(check: string, reason: string | null): CheckCoverage {
  return { check, reason, isRequired: true };
}

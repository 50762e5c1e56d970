import { isRequestCoverage } from './request-coverage.js';
import { isWritten } from './written-faults.js';

/** The entries of a run's coverage that only prepare a check. */
const PREPARATIONS = ['final reads', 'warm start'];

/** True for an entry of the coverage that says whether something took place, and so is not listed as a check. */
export function isPrecondition(entry: { readonly check: string }): boolean {
  return isRequestCoverage(entry) || isWritten(entry);
}

/** True if a passing result says no more than that nothing threw, given the checks that a report lists as performed. */
export function checksNothing(checked: readonly string[]): boolean {
  return checked.every((check) => PREPARATIONS.includes(check) || isPrecondition({ check }));
}

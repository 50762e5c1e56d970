import type { JudgedRun } from '../check/scenario-run.js';

/** True if every check of a run has come to a result, and found nothing. */
export function hasPassedChecks({ violations, undecided }: JudgedRun): boolean {
  return violations.length === 0 && undecided === null;
}

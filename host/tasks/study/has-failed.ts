import type { StudyResult } from './run-study.js';

/** True if a run has shown a defect, or an experiment has missed its expected value. */
export function hasFailed({ experiments, failures, warnings }: StudyResult): boolean {
  if (warnings.some((warning) => 'isUnexpected' in warning)) return true;
  return (
    failures.some(({ cause }) => cause === 'runaway') ||
    experiments.some(({ rows }) => rows.some(({ holds }) => !holds))
  );
}

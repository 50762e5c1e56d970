import type { NotChecked } from '../../../engine/index.js';
import type { RunVerdict } from '../../../harness/check/scenario-run.js';
import type { FixResult } from './confirm-fix.js';

interface FixEvidence {
  readonly result: FixResult['result'];
  readonly failures: readonly unknown[];
  readonly notChecked: readonly NotChecked[];
  readonly interrupted?: boolean | undefined;
  readonly outsideState?: object | undefined;
}

/** Decides the outcome of the search for a repro's failure. A fix that it has not confirmed is undecided. */
export function fixVerdict({ result, failures, notChecked, interrupted, outsideState }: FixEvidence): RunVerdict {
  if (result === 'found' || failures.length > 0) return 'violation';
  const hasDoubt = interrupted === true || notChecked.length > 0 || outsideState !== undefined;
  return result === 'gone' && !hasDoubt ? 'ok' : 'undecided';
}

import type { NotChecked } from '../../../engine/index.js';
import { OUTSIDE_STATE, type RunVerdict } from '../../../harness/search-entry.js';
import type { FixResult } from './confirm-fix.js';

interface FixEvidence {
  readonly result: FixResult['result'];
  readonly failures: readonly unknown[];
  readonly notChecked: readonly NotChecked[];
  readonly interrupted?: boolean | undefined;
  readonly outsideState?: object | undefined;
}

/** Some code cannot be given separate modules. A campaign passes with that gap too. */
function mayHideFailure({ check }: NotChecked): boolean {
  return check !== OUTSIDE_STATE;
}

/** Decides the outcome of the search for a repro's failure. A fix that it has not confirmed is undecided. */
export function fixVerdict({ result, failures, notChecked, interrupted, outsideState }: FixEvidence): RunVerdict {
  if (result === 'found' || failures.length > 0) return 'violation';
  const hasDoubt = interrupted === true || notChecked.some(mayHideFailure) || outsideState !== undefined;
  return result === 'gone' && !hasDoubt ? 'ok' : 'undecided';
}

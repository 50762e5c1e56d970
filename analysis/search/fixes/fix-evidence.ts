import type { NotChecked } from '../../../engine/index.js';
import {
  CAMPAIGN,
  evidenceOf,
  gapFinding,
  missedObligation,
  OUTSIDE_STATE,
  VIOLATION,
  type Evidence,
} from '../../../harness/search-entry.js';
import type { FixResult } from './confirm-fix.js';

interface FixFacts {
  readonly result: FixResult['result'];
  readonly failures: readonly unknown[];
  readonly notChecked: readonly NotChecked[];
  readonly interrupted?: boolean | undefined;
  readonly outsideState?: object | undefined;
}

const FINDING_OF_RESULT = {
  found: VIOLATION,
  unchecked: gapFinding('idle-check'),
  'too-short': gapFinding('short-search'),
  'earlier-rules': gapFinding('earlier-rules'),
  gone: false,
} as const;

/** Returns the evidence of the search for a repro's failure. That search has already weighed its undecided seeds. */
export function evidenceOfFix({ result, failures, notChecked, interrupted, outsideState }: FixFacts): Evidence {
  // Some code cannot be given separate modules. A campaign passes with that gap too.
  const hiding = notChecked.filter(({ check }) => check !== OUTSIDE_STATE);
  return evidenceOf(
    FINDING_OF_RESULT[result],
    failures.length > 0 && VIOLATION,
    interrupted === true && gapFinding('interrupted'),
    outsideState !== undefined && gapFinding('outside-state'),
    ...hiding.map((entry) => missedObligation(entry, CAMPAIGN) ?? gapFinding('hidden-failure')),
  );
}

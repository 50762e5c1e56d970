import type { TraceFooter } from '../../../engine/index.js';
import type { Repro } from './repro.js';

// The words with which the command and the visualizer say that a run differs from its file.

interface Outcome {
  readonly verdict: TraceFooter['verdict'];
  readonly violations: readonly { readonly property: string }[];
}

export const TRACE_DIFFERS = 'the run differs from the trace';

/** Returns a note if a repro has a digest, and no longer gives it. */
export function changedRunNote(saved: string | undefined, digest: string): string[] {
  if (saved === undefined || saved === digest) return [];
  return [`the digest differs from the saved run's (${saved}): the code, the scenario or splitbrain has changed`];
}

export function missingViolationText(property: string, outcome: Outcome): string {
  return `the repro expects a violation of ${property}, but this run ${describeOutcome(outcome)}`;
}

/** Returns the sentence for a page whose run differs from its repro, or undefined if it does not. */
export function differenceFromRepro(
  saved: Pick<Repro, 'property' | 'digest'>,
  outcome: Outcome,
  digest: string,
): string | undefined {
  const { property } = saved;
  if (property === undefined || outcome.violations.some((violation) => violation.property === property))
    return changedRunNote(saved.digest, digest)[0];
  return `${missingViolationText(property, outcome)}; one run is no evidence of a fix`;
}

function describeOutcome({ verdict, violations }: Outcome): string {
  if (verdict === 'undecided') return 'is undecided';
  const broken = [...new Set(violations.map(({ property }) => property))];
  return broken.length === 0 ? 'has no violation' : `violates ${broken.join(', ')}`;
}

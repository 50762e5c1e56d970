import type { Scenario } from '../../schema/scenario.js';
import { checkAvailability, whyAvailabilityUnchecked } from '../availability.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from '../check.js';
import { withNothingServed } from '../corruptions.js';
import { optional, required } from '../coverage.js';

/** The scenario's `availability`. */
export function availabilityChecks({ availability }: Scenario): Check[] {
  return availability === undefined ? [] : [{ name: 'availability', stage: 'outcomes', judge, corruptions }];
}

function judge({ scenario, result, workload: { history, virtualTime }, isComplete }: FinishedRun): CheckResult {
  if (scenario.availability === 0) return { violations: [], coverage: [optional('availability', 'it is set to 0')] };
  const isFinished = result.ending === 'finished';
  const violations = checkAvailability(scenario, history);
  // A run that ends on recovery lacks the quiet period in which the fraction might have risen.
  const hasDoubt = !isFinished && isComplete && violations.length > 0;
  const reason = hasDoubt
    ? 'too few operations had succeeded when the run ended early'
    : whyAvailabilityUnchecked({ ...scenario, until: isFinished ? scenario.until : virtualTime }, history);
  return { violations: isFinished ? violations : [], coverage: [required('availability', reason)], hasDoubt };
}

function corruptions(run: FinishedRun): Corruptions {
  return {
    copies: [withNothingServed(run)],
    unnoticed: () => ({ reason: 'it would hold even if no operation succeeded' }),
  };
}

import type { Scenario } from '../../schema/scenario.js';
import { checkAvailability, whyAvailabilityUnchecked } from '../availability.js';
import type { Check, CheckResult, FinishedRun } from '../check.js';
import { required } from '../coverage.js';

/** The scenario's `availability`. */
export function availabilityChecks({ availability }: Scenario): Check[] {
  return availability === undefined ? [] : [{ name: 'availability', stage: 'outcomes', judge }];
}

function judge({ scenario, result, workload: { history, virtualTime } }: FinishedRun): CheckResult {
  const isFinished = result.ending === 'finished';
  const until = isFinished ? scenario.until : virtualTime;
  return {
    violations: isFinished ? checkAvailability(scenario, history) : [],
    coverage: [required('availability', whyAvailabilityUnchecked({ ...scenario, until }, history))],
  };
}

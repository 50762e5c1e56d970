import type { Scenario } from '../../schema/scenario.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from '../check.js';
import { withNothingServed } from '../corruptions.js';
import { optional, required } from '../coverage.js';
import { checkProgress, violationsOf } from '../../liveness/progress.js';

/** The scenario's `progress`. */
export function progressChecks({ progress }: Scenario): Check[] {
  return progress === undefined ? [] : [{ name: 'progress', stage: 'service', judge, corruptions }];
}

function judge({ scenario, addedFaults, workload, recoveryFrom, isComplete }: FinishedRun): CheckResult {
  const progress = checkProgress(scenario, addedFaults, workload, recoveryFrom, isComplete)!;
  // The check applies to the period after the last fault. It is disabled if faults last until the end of the run, as
  // they do in a replayed failure trace.
  const isDisabled = progress.unjudged !== null && workload.quietSince >= scenario.until;
  const entry = isDisabled
    ? optional('progress', 'the faults last until the run ends')
    : required('progress', progress.unjudged);
  return {
    violations: violationsOf(progress),
    coverage: [entry],
    hasDoubt: progress.unjudged !== null,
    details: { progress },
  };
}

function corruptions(run: FinishedRun): Corruptions {
  return {
    copies: [withNothingServed(run)],
    unnoticed: () => ({ reason: 'it would hold even if no operation were served' }),
  };
}

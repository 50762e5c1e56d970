import type { Scenario } from '../../schema/scenario.js';
import type { Check, CheckResult, Corruptions, FinishedRun } from '../check.js';
import { withNothingServed } from '../corruptions.js';
import { optional, required } from '../coverage.js';
import { checkProgress, violationsOf } from '../../liveness/progress.js';

/** The scenario's `progress`. */
export function progressChecks({ progress }: Scenario): Check[] {
  return progress === undefined ? [] : [{ name: 'progress', stage: 'service', judge, corruptions }];
}

function judge(run: FinishedRun): CheckResult {
  const { scenario, addedFaults, workload, recoveryFrom, isComplete } = run;
  const progress = checkProgress(scenario, addedFaults, workload, recoveryFrom, isComplete)!;
  const waiver = progress.unjudged === null ? null : whyDisabled(run);
  const entry = waiver === null ? required('progress', progress.unjudged) : optional('progress', waiver);
  return {
    violations: violationsOf(progress),
    coverage: [entry],
    hasDoubt: progress.unjudged !== null,
    details: { progress },
  };
}

/**
 * The check applies to the period after the last fault. It is disabled if the scenario leaves no such period, as a replayed
 * failure trace does.
 */
function whyDisabled({ scenario, result, workload }: FinishedRun): string | null {
  if (result.ending === 'reached-mark') return 'the run stopped at the mark of stopAt, before a deadline';
  return workload.quietSince >= scenario.until ? 'the faults last until the run ends' : null;
}

function corruptions(run: FinishedRun): Corruptions {
  return {
    copies: [withNothingServed(run)],
    unnoticed: () => ({ reason: 'it would hold even if no operation were served' }),
  };
}

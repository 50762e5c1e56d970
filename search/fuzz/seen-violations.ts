import type { Violation } from '../../engine/index.js';
import { historyCheckOf } from '../../harness/check/history/history-checks.js';
import { isAboutService, isLivenessViolation } from '../../harness/check/liveness.js';
import { areCheckedOnline } from '../../harness/check/properties/online-properties.js';
import type { Scenario, ScenarioRun } from '../../harness/index.js';
import { violationInStep } from '../../harness/run/unrepeated.js';
import type { SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import type { Attempt, SeenViolation } from '../strategies/strategy.js';
import { runPlan, type PlanOptions } from './run-plan.js';

/** Runs a plan, and adds its violation to `seen`, so that the caller cannot lose it by discarding the run. */
export function attemptPlan(scenario: Scenario, plan: SwarmPlan, options: PlanOptions, seen: SeenViolation[]): Attempt {
  const run = runPlan(scenario, plan, options);
  // Without time to recover, correct systems often lack service, and a history may lack the reads that complete it.
  const isCutShort = options.liveness === false;
  const unsafe = violationInStep(run.result) ?? (isCutShort ? undefined : unsafeHistory(run));
  const violation = unsafe ?? run.violations.find(({ property }) => !isCutShort || !isAboutService(property));
  if (violation !== undefined) {
    const recursWith = (given: PlanOptions): boolean => violates(runPlan(scenario, plan, given), violation.property);
    // A continuation can take much longer than its run, and most violations need none.
    const recurs = (): boolean => recursWith({ ...options, warnings: false, liveness: false }) || recursWith(options);
    seen.push({ plan, run, violation, recurs, ifRecurring: unsafe === undefined ? 'cleared' : 'failure' });
  }
  return { plan, run };
}

export function violates({ violations }: Pick<ScenarioRun, 'violations'>, property: string): boolean {
  return violations.some((violation) => violation.property === property);
}

/** Returns a violation of a history check or of a property that no later event could undo. */
function unsafeHistory(run: ScenarioRun): Violation | undefined {
  const { scenario, violations, judgement, boundaries = [] } = run;
  if (violations.length === 0) return undefined;
  const judgements = [judgement, ...boundaries.map((boundary) => boundary.judgement)];
  const ofHistories = judgements.flatMap((judged) => judged?.breaches ?? []).map(({ property }) => property);
  const ofEvents = (scenario.properties ?? [])
    .filter((declared) => areCheckedOnline([declared]))
    .map(({ name, property }) => name ?? property);
  const divergence = historyCheckOf(scenario)?.divergence;
  const names = [...ofHistories, ...ofEvents].filter((name) => name !== divergence);
  return violations.find((violation) => names.includes(violation.property) && !isLivenessViolation(run, violation));
}

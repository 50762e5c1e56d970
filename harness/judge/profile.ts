import { isServed } from '../../engine/operations/is-served.js';
import type { HostServices } from '../../engine/index.js';
import { isLiveness } from '../check/liveness.js';
import { descriptionOf } from '../description/system-description.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import type { Scenario } from '../schema/scenario.js';
import { faultPeriodOf } from '../swarm/plan-frame.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';

/** Runs a plan with the seed of all profiling runs, and returns the run with its events. */
export type Probe = (plan: SwarmPlan, hooks?: HostServices) => ScenarioRun;

/** Finds a fact about a system that only profiling runs can show. */
export type ProfileQuestion<Answer> = (scenario: Scenario, probe: Probe) => Answer;

/** Answers a question about the system under test. That takes runs, so the answer should be cached. */
export type Profile = <Answer>(question: ProfileQuestion<Answer>) => Answer;

/** A system as the judge knows it. */
export interface JudgedSystem {
  /** The scenario as the user wrote it. */
  readonly scenario: Scenario;
  readonly profile: Profile;
}

/** True if a profiling run ends without service, even if it was too short for `progress` to be checked. */
export function lacksService(scenario: Scenario, run: ScenarioRun): boolean {
  if (run.violations.length > 0) return isLiveness(run.violations[0]!);
  // Leases keep a system going for a while.
  const late = beforeFinalReads(run.result).history.filter(({ time }) => time > faultPeriodOf(scenario).last);
  return descriptionOf(scenario).hasWorkload && late.length > 0 && !late.some(isServed);
}

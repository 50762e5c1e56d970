import { judgeSeed } from '../../../analysis/search/fuzz/judge-seed.js';
import { canCheckOnline, runPlan, type PlanOptions } from '../../../analysis/search/fuzz/run-plan.js';
import { probesOf, runnerOf } from '../../../analysis/search/fuzz/search-seed.js';
import type { SeenViolation } from '../../../analysis/search/strategies/strategy.js';
import type { ExecutionMode } from '../../../engine/config.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { judgePlan, type Attempt } from '../../../harness/judge/judge-plan.js';
import type { SwarmPlan } from '../../../harness/swarm/swarm-plan.js';

type SwarmRunOptions = Omit<PlanOptions, 'seed' | 'executionMode' | 'online' | 'seen'>;

/**
 * Runs a scenario with the extra faults and settings that swarm testing chose for it. The plan may end a passing
 * run early. Any other run is repeated without that, so a failure never depends on the early end.
 *
 * @param online whether to stop the run as soon as a history check or a property fails
 */
export function runSwarm(
  scenario: Scenario,
  seed: string,
  swarm: SwarmPlan,
  options: SwarmRunOptions,
  executionMode: ExecutionMode,
  online = canCheckOnline(scenario, options.bug),
): ScenarioRun {
  const seen: SeenViolation[] = [];
  const run = (plan: SwarmPlan): ScenarioRun =>
    runPlan(scenario, plan, { ...options, seed, executionMode, online, seen });
  const judge = (plan: SwarmPlan): Attempt => judgePlan(plan, runnerOf(probesOf(scenario, options, seen), run));
  return judgeSeed(judge(swarm), { seen, judge, isFinal: ({ plan }) => plan.endOnRecoveryFrom === undefined }).run;
}

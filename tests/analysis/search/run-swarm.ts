import { canCheckOnline, type PlanOptions } from '../../../analysis/search/fuzz/run-plan.js';
import type { ExecutionMode } from '../../../engine/config.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { type Attempt } from '../../../harness/judge/judge-plan.js';
import type { SwarmPlan } from '../../../harness/swarm/swarm-plan.js';
import { withoutEarlyEnd } from '../../../analysis/search/fuzz/judge-seed.js';
import { SeedLedger } from '../../../analysis/search/fuzz/seed-ledger.js';

type SwarmRunOptions = Omit<PlanOptions, 'seed' | 'executionMode' | 'online'>;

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
  const ledger = new SeedLedger(scenario, seed, { ...options, settings: {} });
  const run = (plan: SwarmPlan): ScenarioRun => ledger.run(plan, { ...options, executionMode, online });
  const judge = (plan: SwarmPlan): Attempt => ledger.judge(plan, run);
  const attempt = withoutEarlyEnd(judge(swarm), judge, ({ plan }) => plan.endOnRecoveryFrom === undefined);
  return (ledger.failureBeside(attempt) ?? attempt).run;
}

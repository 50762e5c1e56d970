import { partsOf } from '../../../../engine/layout/parts-of.js';
import type { Scenario, ScenarioRun } from '../../../../harness/index.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { fastClientLinks } from '../dense/focus.js';
import type { SwarmPlan } from '../../../../harness/swarm/swarm-plan.js';
import type { Strategy } from '../strategy.js';

export const spreadCalls: Strategy = {
  name: 'spread-calls',
  search({ scenario, passed, judge }) {
    const plan = withSpreadCalls(scenario, passed!.plan);
    const attempt = plan && judge(plan, PURPOSE.safety);
    return attempt && violatesSafety(attempt.run) ? attempt : null;
  },
};

/**
 * Returns a second plan for a seed of a composed system that has no `swarm`, or null if none is needed. Clients that
 * ignore the leader would reach every replica of a bare store, but a part in between sends all its calls to the leader.
 * In this plan, the calls reach every replica too.
 */
function withSpreadCalls(scenario: Scenario, plan: SwarmPlan): SwarmPlan | null {
  const { swarm, clients } = scenario;
  if (swarm !== undefined || clients === undefined) return null;
  if ((clients.target ?? 'leader') === 'leader' || clients.calls !== undefined) return null;
  const hasChoice = partsOf(scenario).some(({ ports }) =>
    Object.values(ports).some((backends) => backends.some(({ nodes }) => nodes.length > 1)),
  );
  return hasChoice ? { ...plan, added: { ...fastClientLinks(scenario), clients: { calls: 'random' } } } : null;
}

/** True if an invariant or a history check failed. The scenario's time limits were not chosen for spread calls. */
function violatesSafety({ result, judgement, boundaries = [] }: ScenarioRun): boolean {
  const judgements = [judgement, ...boundaries.map((boundary) => boundary.judgement)];
  return result.violations.length > 0 || judgements.some((one) => one?.verdict === 'violation');
}

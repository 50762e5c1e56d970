import { optional } from '../../../../harness/check/coverage.js';
import { descriptionOf } from '../../../../harness/description/system-description.js';
import type { Scenario } from '../../../../harness/index.js';
import { patienceOf } from '../../../../harness/liveness/recovery-period.js';
import { lengthFor } from '../../../../harness/swarm/plan-frame.js';
import type { SwarmPlan } from '../../../../harness/swarm/swarm-plan.js';
import { afterOwnTimeline, planOf } from '../plan-of.js';
import type { PlanProposal } from '../proposal.js';
import { endingCheck, withEnding } from './endings.js';
import type { WalkPlan } from './walk-plan.js';

/** Proposes a walk only until its last fault. */
export function forSafety(scenario: Scenario, walk: WalkPlan): PlanProposal {
  const { end } = walk.frame;
  const until = Math.min(afterOwnTimeline(scenario, end), Math.max(end, scenario.until));
  const plan = planOf(scenario, { ...walk.added, until, explored: 'safety' });
  return { plan, checks: 'safety', withRecovery: () => fullPlanOf(walk) };
}

/** Proposes a walk and its ending, until every subject is served. */
export function withItsEnding(scenario: Scenario, walk: WalkPlan): PlanProposal {
  const { added, quiet, ending } = withEnding(walk);
  const earlyEnd = descriptionOf(scenario).hasWorkload ? walk.frame.end + 1 : undefined;
  const plan =
    ending === 'idle'
      ? planOf(scenario, { ...added, until: quiet + patienceOf(scenario) })
      : planOf(scenario, { ...added, ...lengthFor(scenario, quiet) }, earlyEnd);
  const isAsked = scenario.swarm?.endings?.some((asked) => asked === ending) === true;
  return { plan, checks: 'service', covers: isAsked ? [optional(endingCheck(ending), null)] : [] };
}

/** Returns the plan of a walk that heals, and lasts to the end of the scenario. */
export function fullPlanOf({ added, frame: { scenario, end } }: WalkPlan): SwarmPlan {
  return planOf(scenario, { ...added, ...lengthFor(scenario, end) });
}

// The ways in which a run continues after its faults. Each turns a draft into a proposal.
import { descriptionOf, lengthFor, patienceOf } from '../../../../harness/search-entry.js';
import { afterOwnTimeline, planOf } from '../plan-of.js';
import type { PlanProposal } from '../proposal.js';
import { withEnding } from './endings.js';
import type { Draft } from './recipe.js';

/** The run ends with its last fault, so only safety is checked. */
export function forSafety(draft: Draft): PlanProposal {
  const { scenario, end } = draft.frame;
  const until = Math.min(afterOwnTimeline(scenario, end), Math.max(end, scenario.until));
  const plan = planOf(scenario, { ...draft.added, until, explored: 'safety' });
  return { plan, checks: 'safety', withRecovery: () => toTheEnd(draft).plan };
}

/** One of the endings of a walk follows, until every subject is served. */
export function withItsEnding(draft: Draft): PlanProposal {
  const { scenario, end } = draft.frame;
  const { added, quiet, ending } = withEnding(draft);
  const earlyEnd = descriptionOf(scenario).hasWorkload ? end + 1 : undefined;
  const plan =
    ending === 'idle'
      ? planOf(scenario, { ...added, until: quiet + patienceOf(scenario) })
      : planOf(scenario, { ...added, ...lengthFor(scenario, quiet) }, earlyEnd);
  return { plan, checks: 'service' };
}

/** All faults heal, and all checks apply. The run ends once the system has recovered, unless a check needs the rest. */
export function withRecovery({ added, frame: { scenario, end } }: Draft): PlanProposal {
  const { keepsLength, checksFinalState } = descriptionOf(scenario);
  const mayEndEarly = scenario.clients !== undefined && !keepsLength && !checksFinalState;
  return { plan: planOf(scenario, { ...added, ...lengthFor(scenario, end) }, mayEndEarly ? end + 1 : undefined) };
}

/** All faults heal, and the run lasts to the end of the scenario. */
export function toTheEnd({ added, frame: { scenario, end } }: Draft): PlanProposal {
  return { plan: planOf(scenario, { ...added, ...lengthFor(scenario, end) }) };
}

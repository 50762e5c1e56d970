import { familyOf } from '../../../../engine/faults/fault.js';
import {
  atFullLength,
  beforeFinalReads,
  historyCheckOf,
  type ScenarioRun,
  type SwarmPlan,
} from '../../../../harness/search-entry.js';
import type { Strategy } from '../strategy.js';

export const endAtCrash: Strategy = {
  name: 'end-at-crash',
  *propose({ passed }) {
    const plan = endingAtCrash(passed!.run, passed!.plan);
    if (plan !== null) yield { plan, checks: 'history', isExtra: true };
  },
};

/**
 * Returns a second plan for a run that passed, or null if none is needed. Final reads cannot see that a crash lost a
 * write if the workload has overwritten it unread. In this plan, they follow the last crash at once.
 */
function endingAtCrash({ scenario, result }: ScenarioRun, plan: SwarmPlan): SwarmPlan | null {
  const crash = result.struckFaults.findLast((fault) => ['crash', 'shutdown'].includes(familyOf(fault)));
  if (result.finalPhase === undefined || scenario.check === undefined || crash?.at === undefined) return null;
  const until = crash.at;
  const { names } = historyCheckOf(scenario)!.reads;
  const acknowledged = beforeFinalReads(result).history.filter(({ type }) => type === 'ok');
  const keysOf = (isRead: boolean, isLate: boolean): Set<unknown> =>
    new Set(
      acknowledged
        .filter(({ f, time }) => names.includes(f) === isRead && time > until === isLate)
        .map(({ key }) => key),
    );
  const [overwritten, read] = [keysOf(false, true), keysOf(true, true)];
  const mayHideLoss = [...keysOf(false, false)].some((key) => overwritten.has(key) && !read.has(key));
  return mayHideLoss ? { ...atFullLength(plan), added: { ...plan.added, until } } : null;
}

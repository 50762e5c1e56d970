import { partsOf } from '../../../../engine/layout/parts-of.js';
import { addsFaults, type Scenario, type SwarmPlan } from '../../../../harness/search-entry.js';
import { fastClientLinks } from '../dense/focus.js';
import type { Strategy } from '../strategy.js';

export const spreadCalls: Strategy = {
  name: 'spread-calls',
  *propose({ scenario, passed }) {
    const plan = withSpreadCalls(scenario, passed!.plan);
    // The scenario's time limits were not chosen for spread calls.
    if (plan !== null) yield { plan, checks: 'safety', isExtra: true };
  },
};

/**
 * Returns a second plan for a seed of a composed system that gets no added faults, or null if none is needed. Clients that
 * ignore the leader would reach every replica of a bare store, but a part in between sends all its calls to the leader.
 * In this plan, the calls reach every replica too.
 */
function withSpreadCalls(scenario: Scenario, plan: SwarmPlan): SwarmPlan | null {
  const { clients } = scenario;
  if (addsFaults(scenario) || clients === undefined) return null;
  if ((clients.target ?? 'leader') === 'leader' || clients.calls !== undefined) return null;
  const hasChoice = partsOf(scenario).some(({ ports }) =>
    Object.values(ports).some((backends) => backends.some(({ nodes }) => nodes.length > 1)),
  );
  return hasChoice ? { ...plan, added: { ...fastClientLinks(scenario), clients: { calls: 'random' } } } : null;
}

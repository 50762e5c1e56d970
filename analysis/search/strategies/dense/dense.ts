import { allowedFaults, descriptionOf, swarmFamilies, type Scenario } from '../../../../harness/search-entry.js';
import { seedsOf } from '../seeds-of.js';
import type { Strategy } from '../strategy.js';
import { SEEDS_ON_REQUEST } from '../weights.js';
import { densePlan } from './dense-plan.js';

/** Many random faults in a short window. */
export const dense = {
  name: 'dense',
  plan: densePlan,
  weight: (scenario) =>
    descriptionOf(scenario).suitsWalks && asksForMore(scenario) ? SEEDS_ON_REQUEST.dense : seedsOf('dense', scenario),
  *propose({ scenario, seed }) {
    yield { plan: densePlan(scenario, seed) };
  },
} satisfies Strategy;

/** True if the scenario asks for faults that the other strategies do not draw. */
function asksForMore(scenario: Scenario): boolean {
  if (scenario.swarm?.kinds !== undefined) return true;
  return allowedFaults(scenario).families.some((family) => !swarmFamilies({}).includes(family));
}

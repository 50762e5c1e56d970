import type { Scenario } from '../../../../harness/index.js';
import { swarmFamilies } from '../../../../harness/schema/swarm-schema.js';
import { allowedFaults } from '../../../../harness/swarm/allowed-faults.js';
import { densePlan } from './dense-plan.js';
import type { Strategy } from '../strategy.js';
import { weightFor } from '../weight-for.js';

/** Many random faults in a short window. */
export const dense = {
  name: 'dense',
  plan: densePlan,
  weight: (scenario) =>
    weightFor(scenario, { handlers: 6, programs: 3, peers: 6, cluster: asksForMore(scenario) ? 12 : 4 }),
  *propose({ scenario, seed }) {
    yield { plan: densePlan(scenario, seed) };
  },
} satisfies Strategy;

/** True if the scenario asks for faults that the other strategies do not draw. */
function asksForMore(scenario: Scenario): boolean {
  if (scenario.swarm?.kinds !== undefined) return true;
  return allowedFaults(scenario).families.some((family) => !swarmFamilies({}).includes(family));
}

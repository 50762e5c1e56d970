import { produce } from '../schema/immutable.js';
import { makeScenario, type Scenario } from '../schema/scenario.js';
import { planSchema, type RunPlan, type ScenarioInput } from '../schema/schema.js';

/**
 * Returns a copy of the scenario in which an explicit plan replaces the nodes, network, clients and faults. The `swarm`
 * settings for fuzzing are removed, and the checks are kept.
 *
 * @throws ScenarioError if the plan is not valid for the scenario's protocol.
 */
export function withPlan(scenario: Scenario, plan: RunPlan): Scenario {
  const checks = produce(scenario.input as Record<string, unknown>, (draft) => {
    for (const [field, value] of Object.entries(scenario.input)) {
      if (field === 'swarm' || value === undefined || Object.hasOwn(planSchema.shape, field)) delete draft[field];
    }
  });
  // Add the plan outside the `produce` callback, because immer would otherwise traverse the whole plan looking for
  // drafts.
  return { ...makeScenario({ ...checks, ...plan } as unknown as ScenarioInput, scenario), plan };
}

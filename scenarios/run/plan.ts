import { makeScenario, type Scenario } from '../schema/scenario.js';
import { planSchema, type RunPlan, type ScenarioInput } from '../schema/schema.js';

/**
 * The scenario with another plan: what is left of it is how a run is judged.
 *
 * @throws ScenarioError when the plan makes no sense with this protocol.
 */
export function withPlan(scenario: Scenario, plan: RunPlan): Scenario {
  const { swarm: _, ...own } = scenario.input;
  const judged = Object.entries(own).filter(
    ([field, value]) => value !== undefined && !Object.hasOwn(planSchema.shape, field),
  );
  const { protocol, versions, file } = scenario;
  const input = { ...Object.fromEntries(judged), ...plan } as unknown as ScenarioInput;
  return { ...makeScenario(input, { protocol, versions, ...(file === undefined ? {} : { file }) }), plan };
}

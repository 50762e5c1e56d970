import { produce } from '../schema/immutable.js';
import { unknownName } from '../fields/unknown-name.js';
import { nodesOf } from '../schema/nodes-of.js';
import { makeScenario, ScenarioError, type Scenario } from '../schema/scenario.js';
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
      // A plan without a state keeps the scenario's.
      const isPlanned = field !== 'state' && Object.hasOwn(planSchema.shape, field);
      if (field === 'swarm' || value === undefined || isPlanned) delete draft[field];
    }
  });
  // Add the plan outside the `produce` callback, because immer would otherwise traverse the whole plan looking for
  // drafts.
  const parts = resizedParts(scenario, plan);
  const input = { ...checks, ...plan, ...(parts && { parts }) } as unknown as ScenarioInput;
  const { swarm: _, ...planned } = makeScenario(input, scenario);
  return { ...planned, ...planFields(scenario, plan) };
}

/** Returns the fields in which a scenario records that it follows a plan. */
export function planFields(
  scenario: Scenario,
  plan: RunPlan,
): Pick<Scenario, 'plan' | 'replacedSwarm' | 'replacedNodeCount'> {
  const { replacedSwarm = scenario.swarm, replacedNodeCount = nodesOf(scenario).length } = scenario;
  return { plan, replacedNodeCount, ...(replacedSwarm && { replacedSwarm }) };
}

/** Returns the scenario's parts with the plan's sizes. Their protocols, options, ports and checks are kept. */
function resizedParts({ name, input: { parts } }: Scenario, { parts: sizes = {} }: RunPlan): ScenarioInput['parts'] {
  const names = { what: 'part', owner: 'the scenario', known: Object.keys(parts ?? {}) };
  const problems = Object.keys(sizes).flatMap((part) => unknownName(part, ['plan', 'parts', part], names));
  if (problems.length > 0) throw new ScenarioError(name, problems);
  return parts && Object.fromEntries(Object.entries(parts).map(([part, own]) => [part, { ...own, ...sizes[part] }]));
}

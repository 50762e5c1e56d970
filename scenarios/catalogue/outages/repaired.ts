import type { ScenarioDefinition } from '../../schema/scenario.js';

type Repair = Pick<ScenarioDefinition, 'summary' | 'teaches' | 'options' | 'script'>;

/** The same nodes, clients and faults with the repair: nothing is expected to break. */
export function repaired(outage: ScenarioDefinition, { options, ...texts }: Repair): ScenarioDefinition {
  const { expects: _, bug: __, ...same } = outage;
  return { ...same, ...texts, name: `${outage.name}-repaired`, options: { ...outage.options, ...options } };
}

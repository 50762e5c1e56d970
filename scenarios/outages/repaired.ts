import type { ScenarioDefinition } from '../../harness/schema/scenario.js';

type Repair = Pick<ScenarioDefinition, 'summary' | 'teaches' | 'options' | 'script'>;

/** Derives the repaired variant of an outage. It has the same nodes, clients and faults, and expects no violation. */
export function repaired(outage: ScenarioDefinition, { options, ...texts }: Repair): ScenarioDefinition {
  const { expects: _, bug: __, ...same } = outage;
  return { ...same, ...texts, name: `${outage.name}-repaired`, options: { ...outage.options, ...options } };
}

import type { AnyProtocol } from '../../engine/index.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';

type CatalogueEntry = ScenarioDefinition | SystemDefinition | Experiment;

/** Returns the catalogue entries of one protocol. An entry with neither `protocol` nor `parts` runs that protocol. */
export function scenariosOf(
  protocol: AnyProtocol,
  entries: readonly (ScenarioInput | CatalogueEntry)[],
): readonly CatalogueEntry[] {
  return entries.map((entry) =>
    'protocol' in entry || 'parts' in entry ? (entry as CatalogueEntry) : { protocol, ...entry },
  );
}

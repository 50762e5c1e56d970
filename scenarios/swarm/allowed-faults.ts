import type { FaultFamily } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';
import { swarmFamilies } from '../schema/schema.js';

/** The faults that fuzzing may add to a scenario. */
export interface AllowedFaults {
  readonly families: readonly FaultFamily[];
  readonly duplicates: boolean;
  /** True if disk syncs may be delayed, so that a crash can lose writes. */
  readonly disk: boolean;
  /** True if such a crash may also tear a write. Most protocols assume that a step's writes are atomic. */
  readonly torn: boolean;
  /** True if a minority of the nodes may stay down until the end of a run. */
  readonly permanent: boolean;
}

/** Combines a scenario's `swarm` field with its protocol's fault model. The scenario takes precedence. */
export function allowedFaults({ swarm = {}, protocol, nodes, disk }: Scenario): AllowedFaults {
  const model = protocol.faultModel ?? {};
  const families = new Set(swarmFamilies({ families: swarm.families ?? model.families }));
  // A scenario that asks for these additions allows their families, whatever the protocol's model says.
  if (swarm.late === true) families.add('link');
  if (swarm.powerCutsAfter !== undefined) families.add('crash');
  return {
    families: swarm.families ?? [...families],
    duplicates: swarm.duplicates ?? model.duplicates ?? true,
    disk: disk === undefined && (swarm.disk ?? (swarm.families === undefined && model.disk !== false)),
    torn: (swarm.disk ?? model.disk) === true,
    permanent: swarm.permanent ?? model.permanent ?? typeof nodes === 'number',
  };
}

import type { DiskConfig, Fault, Intervention, NetworkConfig, Plain, ScriptedOperation } from '../../engine/index.js';

/** Faults, operations and settings that a run has besides those of its scenario, e.g. drawn by a swarm. */
export interface Added {
  /** In place of the scenario's own number. */
  readonly nodes?: number;
  /** Options of the protocol, each in place of the scenario's own. */
  readonly options?: Readonly<Record<string, Plain>>;
  /** Besides the scenario's own. */
  readonly faults?: readonly Fault[];
  /** Besides the scenario's own. */
  readonly script?: readonly ScriptedOperation[];
  /** What is done by hand, in this order. */
  readonly interventions?: readonly Intervention[];
  /** In place of the scenario's own, field by field. */
  readonly network?: NetworkConfig;
  readonly disk?: DiskConfig;
}

/** The same without empty parts: `{}` if nothing is added. */
export function addedBy({ nodes, options, faults, script, interventions, network, disk }: Added): Added {
  return {
    ...(nodes === undefined ? {} : { nodes }),
    ...(options === undefined || Object.keys(options).length === 0 ? {} : { options }),
    ...(faults === undefined || faults.length === 0 ? {} : { faults }),
    ...(script === undefined || script.length === 0 ? {} : { script }),
    ...(interventions === undefined || interventions.length === 0 ? {} : { interventions }),
    ...(network === undefined || Object.keys(network).length === 0 ? {} : { network }),
    ...(disk === undefined || Object.keys(disk).length === 0 ? {} : { disk }),
  };
}

import type { Micros, RunResult, Simulation, SimulationConfig } from '../../engine/index.js';
import type { Answered, Period } from './availability.js';

/** One instance of a protocol, such as an election or a ballot, in a run without faults. */
export interface Instance extends Period {
  /** The times of its steps, in ascending order. */
  readonly steps: readonly Micros[];
  /** The nodes that were served. */
  readonly served: readonly string[];
  /** The node on which all others depended, if there is one. */
  readonly leader: string | undefined;
}

/** The part of a partition in which the service is measured. A run without one has a single group. */
export interface Separation extends Period {
  readonly groups: readonly (readonly string[])[];
}

export interface ServiceRun {
  readonly result: RunResult;
  readonly served: (nodes: readonly string[], bound: Micros) => Answered;
}

/** The service of a protocol that is no store, and the way to observe it. */
export interface InstanceService {
  readonly says: string;
  /** The nodes that may be served. */
  readonly nodes: readonly string[];
  /** True if the runs have the scenario's script. */
  readonly usesScript: boolean;
  /** The time within which the first instance must be over. */
  readonly horizon: Micros;
  /** The time that a partition must last after the instance, for the service to be measured. */
  readonly measuringTime: Micros;
  /** Returns the nodes together with the clients that are on their side of a partition. */
  endpointsOf(nodes: readonly string[]): string[];
  /** Adds the workload to a run. */
  configure(config: SimulationConfig): SimulationConfig;
  /** Advances a run without faults through its first instance. */
  findInstance(simulation: Simulation): Instance;
  /** Runs to the end, and measures the service during the separation. */
  observe(simulation: Simulation, separation: Separation): ServiceRun;
}

import type { Added } from '../../../harness/search-entry.js';
import type { Frame } from './frame.js';
import type { Observation } from './probes/observe.js';
import type { SearchContext } from './strategy.js';

/** The frame of a recipe, which also knows what the profiling runs have shown. */
export interface ProfiledFrame extends Frame {
  readonly context: SearchContext;
  /** Determines the plan. A part of the plan may derive a random stream of its own from it. */
  readonly key: string;
  readonly seen: Observation;
  /** The size and the options of this run, where they differ from the scenario's. */
  readonly environment: Pick<Added, 'nodes' | 'options' | 'nodeOptions'>;
  /** The label of a message whose sender is probably a leader. */
  readonly leaderLabel: string;
  /** The labels that appeared only after an outage, such as that of a snapshot, in the order of their appearance. */
  readonly recoveryLabels: readonly string[];
  /** The labels that recur in a healthy system, each with the number of its messages. */
  readonly steadyLabels: readonly (readonly [count: number, label: string])[];
}

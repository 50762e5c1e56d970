import { splitBrain } from '../../protocols/split-brain/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { twoAgainstThree } from '../shared/fault-plans.js';

export const CLUSTER = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Clients on both sides of the partition. They contact any node, and try another if it is not the leader. */
export const clients = {
  count: 10,
  operations: [{ request: 'add', args: {} }],
  target: { nodes: CLUSTER },
  think: { exponential: { mean: '5ms' } },
  timeout: '500ms',
} as const satisfies ScenarioInput['clients'];

/**
 * The partition separates the leader and one follower from the other three nodes. All nodes can still reach the
 * storage.
 */
export const PARTITION_AT = 1_000_000;
export const HEALED_AT = 3_000_000;

/**
 * Builds a scenario in which a partition separates n1 and n2 from the other three nodes. The resulting scenarios differ
 * only in whether they use a quorum and fencing.
 */
export function partitioned(
  about: Pick<ScenarioInput, 'name' | 'summary' | 'teaches' | 'expects'>,
  options: { readonly quorum: boolean; readonly fencing: boolean },
): ScenarioDefinition {
  return {
    ...about,
    protocol: splitBrain,
    nodes: [...CLUSTER, 'storage'],
    // n1 is on the minority side. Its shorter election timeout makes it the first leader.
    nodeOptions: { n1: { electionMs: 60 } },
    options,
    until: '4s',
    clients: { ...clients, stop: '3800ms' },
    faults: [{ do: 'partition', shape: twoAgainstThree, at: PARTITION_AT, for: HEALED_AT - PARTITION_AT }],
  };
}

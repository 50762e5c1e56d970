import { orchestrator, type Orchestrator } from '../../protocols/orchestrator/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';

export const WORKERS = ['w1', 'w2', 'w3'];

export const work = [{ request: 'work', args: {} }];

/** Returns the control plane and three workers, over a Raft store. */
export function cluster(options: Partial<Orchestrator['options']>, storeNodes = 1): SystemDefinition['parts'] {
  const nodes = ['controller', 'scheduler', 'autoscaler', ...WORKERS];
  return {
    cluster: { protocol: orchestrator, nodes, uses: { store: 'store' }, options },
    store: { protocol: raft, nodes: storeNodes },
  };
}

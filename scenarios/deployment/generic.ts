import { linearizableStore } from '../shared/key-value-workload.js';

/** A rollout with the default options, of two versions that share a store. */
export const generic = {
  parts: {
    deploy: { protocol: 'deployment', uses: { old: 'stable', new: 'next' } },
    stable: { protocol: 'app-server', nodes: 3, uses: { backend: 'db' } },
    next: { protocol: 'app-server', nodes: 3, uses: { backend: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, keys: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: linearizableStore,
  progress: '2s',
  until: '10s',
};

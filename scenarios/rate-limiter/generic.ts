import { linearizableStore } from '../shared/key-value-workload.js';

/** Two limiters with a shared limit that the clients exceed. */
export const generic = {
  parts: {
    limiter: { protocol: 'rate-limiter', nodes: 2, options: { limit: 10 }, uses: { backend: 'db', store: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, keys: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: linearizableStore,
  progress: '2s',
  until: '10s',
};

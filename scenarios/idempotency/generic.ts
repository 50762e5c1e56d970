import { linearizableStore } from '../shared/key-value-workload.js';

/** Two servers with shared keys, and clients that retry. */
export const generic = {
  parts: {
    api: { protocol: 'idempotency', nodes: 2, uses: { backend: 'db', store: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, keys: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: linearizableStore,
  progress: '2s',
  until: '10s',
};

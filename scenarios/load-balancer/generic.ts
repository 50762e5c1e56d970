import { linearizableStore } from '../shared/key-value-workload.js';

/** A load balancer with sticky sessions and retries, in front of servers that share a store. */
export const generic = {
  parts: {
    edge: { protocol: 'load-balancer', uses: { backends: 'app' }, options: { policy: 'sticky', retries: 1 } },
    app: { protocol: 'app-server', nodes: 3, uses: { backend: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, keys: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: linearizableStore,
  progress: '2s',
  until: '10s',
};

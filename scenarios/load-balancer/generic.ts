import { storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

/** A load balancer with sticky sessions and retries, in front of servers that share a store. */
export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    edge: { protocol: 'load-balancer', uses: { backends: 'app' }, options: { policy: 'sticky', retries: 1 } },
    app: { protocol: 'app-server', nodes: 3, uses: { backend: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
};

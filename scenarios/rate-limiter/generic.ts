import { storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

/** Two limiters with a shared limit that the clients exceed. */
export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    limiter: { protocol: 'rate-limiter', nodes: 2, options: { limit: 10 }, uses: { backend: 'db', store: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
};

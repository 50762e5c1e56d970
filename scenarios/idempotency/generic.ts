import { storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

/** Two servers with shared keys, and clients that retry. */
export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    api: { protocol: 'idempotency', nodes: 2, uses: { backend: 'db', store: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
};

import { clients, readWrite, storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    proxy: { protocol: 'resilience', nodes: 2, uses: { backend: 'db' }, options: { timeoutMs: 200 } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: clients(readWrite),
};

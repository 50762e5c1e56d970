import { clients, readWrite, storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: { edge: { protocol: 'cdn', nodes: 3, uses: { origin: 'db' } }, db: { protocol: 'raft', nodes: 3 } },
  clients: clients(readWrite, { target: 'random', retry: true }),
  check: { consistency: 'regular', model: 'kv' },
};

import { clients, readWrite, storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: { feed: { protocol: 'live-updates', nodes: 3, uses: { backend: 'db' } }, db: { protocol: 'raft', nodes: 3 } },
  clients: clients(readWrite),
  progress: '3s',
  until: '12s',
};

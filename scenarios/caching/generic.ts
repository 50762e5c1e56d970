import { clients, readWrite, store, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...store,
  nodes: ['cache', 'store', 'a', 'b'],
  clients: clients(readWrite, { target: { nodes: ['a', 'b'] }, retry: true }),
};

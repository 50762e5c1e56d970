import { addOne, clients, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  nodes: ['lock', 'storage', 'a', 'b', 'c'],
  until: '20s',
  progress: '5s',
  clients: clients(addOne, { target: { nodes: ['a', 'b', 'c'] } }),
};

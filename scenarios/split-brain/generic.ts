import { addOne, clients, cluster, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...cluster,
  nodes: ['n1', 'n2', 'n3', 'n4', 'storage'],
  progress: '4s',
  clients: clients(addOne),
};

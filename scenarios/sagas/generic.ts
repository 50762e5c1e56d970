import { clients, cluster, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...cluster,
  nodes: ['orders', 'payment', 'stock', 'view'],
  until: '15s',
  clients: clients(
    ['order', 'read'].map((request) => ({ request, args: { item: '$key' } })),
    { target: { nodes: ['orders', 'view'] }, retry: true, stop: '10s' },
  ),
};

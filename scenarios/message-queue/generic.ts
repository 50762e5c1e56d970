import { clients, cluster, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...cluster,
  nodes: ['queue', 'a', 'b'],
  until: '20s',
  clients: clients([{ request: 'send', args: { value: '$unique' } }], {
    target: { nodes: 'queue' },
    retry: true,
    stop: '12s',
  }),
};

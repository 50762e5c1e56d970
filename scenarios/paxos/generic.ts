import { clients, cluster, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...cluster,
  // After a long outage, a proposer backs off for up to 6.4 s.
  progress: '7s',
  until: '21s',
  clients: clients([{ request: 'propose', args: { value: '$unique' } }], { target: 'random', retry: true }),
};

import { clients, cluster, type GenericFields } from '../shared/generic-fields.js';

export const generic: GenericFields = {
  ...cluster,
  nodes: ['ctrl', 'n1', 'n2', 'n3', 'a', 'b'],
  // Retention deletes records that a lagging consumer has not read, by design.
  options: { retainedMax: 100_000 },
  clients: clients([{ request: 'send' }], { retry: true }),
};

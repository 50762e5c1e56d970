import { clients, cluster, type GenericFields } from '../shared/generic-fields.js';
import { mixed, skewed } from './workload.js';

export const generic: GenericFields = {
  ...cluster,
  nodes: 1,
  clients: clients([...mixed, ...skewed].map((steps) => ({ request: 'txn', args: steps.map((step) => [...step]) }))),
  check: { isolation: 'strict-serializable' },
};

import { storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    api: {
      protocol: 'gateway',
      nodes: 2,
      uses: { services: ['old', 'new'] },
      options: { routes: [{ split: { old: 50, new: 50 } }] },
    },
    old: { protocol: 'raft', nodes: 3 },
    new: { protocol: 'raft', nodes: 3 },
  },
};

import { storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

/** A rollout with the default options, of two versions that share a store. */
export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    deploy: { protocol: 'deployment', uses: { old: 'stable', new: 'next' } },
    stable: { protocol: 'app-server', nodes: 3, uses: { backend: 'db' } },
    next: { protocol: 'app-server', nodes: 3, uses: { backend: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
};

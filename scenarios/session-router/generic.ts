import { storeWorkload, type GenericSystemFields } from '../shared/generic-fields.js';

export const generic: GenericSystemFields = {
  ...storeWorkload,
  parts: {
    router: { protocol: 'session-router', uses: { store: 'db' } },
    db: { protocol: 'zab', nodes: 3, options: { reads: 'local' } },
  },
  check: { consistency: 'session', model: 'kv' },
};

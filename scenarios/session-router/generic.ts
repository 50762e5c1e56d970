import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  parts: {
    router: { protocol: 'session-router', uses: { store: 'db' } },
    db: { protocol: 'zab', nodes: 3, options: { reads: 'local' } },
  },
  clients: { count: 3, keys: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'session', model: 'kv' },
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

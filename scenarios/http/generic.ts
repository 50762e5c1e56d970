import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  parts: { web: { protocol: 'http', nodes: 3, uses: { backend: 'db' } }, db: { protocol: 'raft', nodes: 3 } },
  clients: { count: 3, keys: 3, operations: [{ request: 'read' }, { request: 'write' }] },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '3s',
  until: '12s',
} satisfies Partial<ScenarioInput>;

import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from '../shared/key-value-workload.js';

export const generic = {
  parts: {
    proxy: { protocol: 'resilience', nodes: 2, uses: { backend: 'db' }, options: { timeoutMs: 200 } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, keys: 3, operations: [{ request: 'read' }, { request: 'write' }] },
  check: linearizableStore,
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

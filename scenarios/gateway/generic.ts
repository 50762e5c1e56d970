import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from '../shared/key-value-workload.js';

export const generic = {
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
  clients: { count: 3, keys: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
  check: linearizableStore,
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

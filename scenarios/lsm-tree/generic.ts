import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  nodes: 1,
  clients: {
    count: 3,
    keys: 20,
    retry: true,
    operations: [{ request: 'read' }, { request: 'write' }, { request: 'write', args: { key: '$key', value: null } }],
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

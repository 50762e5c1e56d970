import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  parts: { edge: { protocol: 'cdn', nodes: 3, uses: { origin: 'db' } }, db: { protocol: 'raft', nodes: 3 } },
  clients: {
    count: 3,
    keys: 3,
    target: 'random',
    retry: true,
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  check: { consistency: 'regular', model: 'kv' },
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  parts: {
    cluster: { protocol: 'orchestrator', nodes: 6, uses: { store: 'db' } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, target: 'random', operations: [{ request: 'work', args: {} }] },
  progress: '3s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

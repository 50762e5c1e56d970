import type { ScenarioInput } from '../../harness/schema/schema.js';

// Snowflake refuses requests while its clock is behind, so it cannot meet a progress limit under arbitrary clock steps.
export const generic = {
  parts: {
    ids: { protocol: 'unique-ids', nodes: 3, uses: { store: 'db' }, options: { design: 'ranges' } },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: { count: 3, target: 'random', operations: [{ request: 'generate', args: {} }] },
  check: { consistency: 'linearizable', model: 'unique-ids' },
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

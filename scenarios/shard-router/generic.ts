import type { ScenarioInput } from '../../harness/schema/schema.js';
import { mixed } from '../transactions/workload.js';

/** Transactions and an occasional split, on two Raft shards. */
export const generic = {
  parts: {
    route: { protocol: 'shard-router', nodes: 2, uses: { shards: 'db' }, options: { versioned: true } },
    db: { protocol: 'raft', nodes: 3, copies: 2 },
  },
  clients: {
    count: 3,
    target: 'random',
    operations: [
      ...mixed.map((steps) => ({ request: 'txn', args: steps.map((step) => [...step]) })),
      { request: 'split', args: { shard: 'db1', to: 'db2' }, weight: 0.5 },
    ],
  },
  check: { isolation: 'strict-serializable', leaveOut: ['split'] },
  progress: '3s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

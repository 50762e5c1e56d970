import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from '../shared/key-value-workload.js';

/** A migration from Raft to Zab with the default options. The clients also act as its administrators. */
export const generic = {
  parts: {
    proxy: { protocol: 'migration', uses: { old: 'old', new: 'new' } },
    old: { protocol: 'raft', nodes: 3 },
    new: { protocol: 'zab', nodes: 3 },
  },
  clients: {
    count: 3,
    keys: 3,
    retry: true,
    operations: [
      { request: 'read', weight: 10 },
      { request: 'write', weight: 10 },
      { request: 'backfill' },
      { request: 'cutover' },
      { request: 'rollback' },
    ],
  },
  check: { ...linearizableStore, leaveOut: ['backfill', 'cutover', 'rollback'] },
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;

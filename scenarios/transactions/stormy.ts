import { transactions } from '../../protocols/transactions/protocol.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { marksOnce } from '../shared/liveness-properties.js';
import { clientsOf, mixed, skewed } from './workload.js';

/** Crashes, a disk that loses unsynced writes, and a network that drops and delays client requests and replies. */
const storm = {
  protocol: transactions,
  nodes: 1,
  disk: { syncLatency: { uniform: ['100us', '5ms'] }, loseUnsynced: true, torn: 0.3 },
  until: '12s',
  clients: clientsOf([...mixed, ...skewed], { stop: '11s', timeout: '700ms' }),
  faults: [
    { do: 'crash', target: 'n1', at: '900ms', for: '80ms', times: 7, every: '1100ms' },
    { do: 'link', rule: { loss: 0.2 }, at: '2s', for: '1s', times: 2, every: '3s' },
    { do: 'pause', target: 'n1', at: '3s', for: '300ms', times: 2, every: '2500ms' },
  ],
  progress: '2s',
  // Read-only transactions alone would satisfy `progress`, so also require a checkpoint, which shows that
  // `checkpointEvery` updates have committed.
  properties: [marksOnce('updates reach a checkpoint', 'checkpoint', '4s')],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock'],
    late: true,
    powerCutsAfter: ['checkpoint'],
  },
} as const satisfies Partial<ScenarioInput> & { protocol: typeof transactions };

export const scenarios: readonly ScenarioInput[] = [
  {
    ...storm,
    name: 'transactions/stormy',
    summary: 'Two-phase locking under repeated crashes, pauses, and lost requests and replies.',
    teaches:
      'Every acknowledged transaction survives, in a serial order that respects real time. A transaction without a ' +
      'reply may or may not have committed.',
    options: { checkpointEvery: 20, rollbackChance: 0.05 },
    check: { isolation: 'strict-serializable' },
  },
  {
    ...storm,
    name: 'transactions/stormy-snapshot',
    summary: 'Snapshot isolation under the same faults as transactions/stormy.',
    teaches:
      'After a restart the store has only one version of each key. That is enough, because no transaction from ' +
      'before the crash is still running.',
    options: { concurrency: 'snapshot', checkpointEvery: 20, rollbackChance: 0.05 },
    check: { isolation: 'strong-snapshot-isolation' },
  },
  {
    ...storm,
    name: 'transactions/stormy-optimistic',
    summary: 'Optimistic concurrency control under the same faults as transactions/stormy.',
    teaches:
      'A crash loses the write sets used for validation. That is safe, because it also aborts every transaction that ' +
      'would have been validated against them.',
    options: { concurrency: 'optimistic', checkpointEvery: 20, rollbackChance: 0.05 },
    check: { isolation: 'strict-serializable' },
  },
  {
    ...storm,
    name: 'transactions/stormy-repeatable-read',
    summary: 'REPEATABLE READ under the same faults as transactions/stormy. Every item exists from the start.',
    teaches:
      'A crash releases all locks, but also aborts the transactions that held them, so no dependency cycle spans a ' +
      'restart.',
    options: { level: 'repeatable-read', filled: ['x', 'y', 'z'], checkpointEvery: 20, rollbackChance: 0.05 },
    check: { isolation: 'strong-repeatable-read' },
  },
  {
    ...storm,
    name: 'transactions/stormy-read-committed',
    summary:
      'READ COMMITTED under the same faults as transactions/stormy: no read sees a write that is later undone by a ' +
      'crash or a rollback.',
    teaches:
      'A transaction that was running during a crash has no visible effect, because readers had to wait for its ' +
      'write locks.',
    options: { level: 'read-committed', checkpointEvery: 20, rollbackChance: 0.2 },
    check: { isolation: 'strong-read-committed' },
  },
  {
    ...storm,
    name: 'transactions/stormy-read-uncommitted',
    summary:
      'READ UNCOMMITTED under the same faults as transactions/stormy: reads may see writes that are later undone, ' +
      'but writes never interleave.',
    teaches:
      'Regardless of what readers saw, a restarted store has all writes of every committed transaction, in a ' +
      'consistent order.',
    options: { level: 'read-uncommitted', checkpointEvery: 20, rollbackChance: 0.2 },
    check: { isolation: 'strong-read-uncommitted' },
  },
];

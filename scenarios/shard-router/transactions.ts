import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { append, clientsOf, mixed, read, skewed } from '../transactions/workload.js';
import { shardedRaft, splitsBothWays } from './system.js';

const txn = (...steps: readonly (readonly (string | number | null)[])[]) => ({
  request: 'txn',
  args: steps.map((step) => [...step]),
});
const twoShards = shardedRaft(2, { versioned: true, placement: 'range', boundaries: ['y'] });
const clients = clientsOf([...mixed, ...skewed], { count: 3, target: 'random', think: '100ms' });

export const crossShard: SystemDefinition = {
  name: 'shard-router/cross-shard',
  summary: 'Clients run conflicting transactions on two shards, while the leader of one shard crashes.',
  teaches:
    'The router locks each key in its shard, commits with one compare-and-set on the first lock, and then applies ' +
    'the values. That is serializable, but it takes three calls for each key, and the locks are held throughout.',
  parts: twoShards,
  clients: { ...clients, start: '500ms' },
  faults: [{ do: 'crash', target: 'db2/leader', at: '1500ms', for: '500ms' }],
  check: { isolation: 'strict-serializable' },
  progress: '2s',
  until: '4500ms',
};

export const coordinatorCrash: SystemDefinition = {
  name: 'shard-router/coordinator-crash',
  summary: 'A router crashes during two transactions: once before the commit point, and once after it.',
  teaches:
    'Classic two-phase commit blocks while its coordinator is down. Here the decision is stored in a replicated ' +
    'shard, so the other router aborts the first transaction and completes the second. With ' +
    '--bug rolls-back-committed, it undoes the half of the second transaction that was not yet applied.',
  parts: twoShards,
  network: { latency: '5ms' },
  script: [
    { at: '600ms', client: 'c1', ...txn(append('x'), append('y')), target: 'route-1' },
    { at: '900ms', client: 'c2', ...txn(read('x'), read('y')), target: 'route-2' },
    { at: '2s', client: 'c1', ...txn(append('x'), append('y')), target: 'route-1' },
    { at: '2300ms', client: 'c2', ...txn(read('x'), read('y')), target: 'route-2' },
  ],
  faults: [
    { do: 'crash', target: 'route-1', when: { sent: 'request:cas', node: 'route-1', nth: 2 }, for: '1s' },
    { do: 'crash', target: 'route-1', when: { sent: 'reply:ok', node: 'route-1' } },
  ],
  check: { isolation: 'strict-serializable' },
  until: '3200ms',
};

export const stormyTransactions: SystemDefinition = {
  name: 'shard-router/stormy-transactions',
  summary: 'Transactions run on keys that keep moving between two Raft shards, under random faults.',
  teaches: 'Locks and commit records are part of the records, so they survive routers, leaders and splits alike.',
  parts: twoShards,
  clients: {
    ...clients,
    retry: true,
    attemptTimeout: '600ms',
    operations: [...clients.operations, ...splitsBothWays(0.5)],
  },
  check: { isolation: 'strict-serializable', leaveOut: ['split'] },
  progress: '2s',
  until: '6s',
  swarm: {},
};

import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { shardedRaft } from './system.js';

/** Reads and writes of the keys k1 to k30. The key kn is used 1/n times as often as k1. */
const skewedOperations = Array.from({ length: 30 }, (_, i) => [
  { request: 'read', args: { key: `k${i + 1}` }, weight: 1 / (i + 1) },
  { request: 'write', args: { key: `k${i + 1}`, value: '$unique' }, weight: 4 / (i + 1) },
]).flat();

export const hotShard: SystemDefinition = {
  name: 'shard-router/hot-shard',
  summary: 'The most popular keys are neighbours, so range placement sends most requests to one of three shards.',
  teaches:
    'Sharding adds capacity only if the load is spread. Here db1 owns a third of the keys but receives 73% of the ' +
    'requests, which queue while the other shards are mostly idle. Hashing separates neighbouring keys: ' +
    '--set parts.route.options.placement=hash.',
  parts: shardedRaft(3, { placement: 'range', boundaries: ['k11', 'k21'] }),
  clients: { count: 8, rate: 130, start: '500ms', target: 'random', operations: skewedOperations },
  faults: [{ do: 'slow', target: 'db', processing: '6ms', at: '400ms' }],
  check: linearizableStore,
  until: '2500ms',
};

export const shardDown: SystemDefinition = {
  name: 'shard-router/shard-down',
  summary: 'All nodes of the shard that owns y are down for a second. The keys x and z stay available.',
  teaches:
    'Each shard is a failure domain of its own, so an outage affects only its keys. A client that waits for the ' +
    'failed shard sends nothing else, though, so a long timeout spreads the outage to the other keys.',
  parts: shardedRaft(3, { placement: 'directory', directory: { x: 'db1', y: 'db2', z: 'db3' }, timeoutMs: 150 }),
  clients: {
    count: 3,
    keys: 3,
    start: '500ms',
    target: 'random',
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  faults: [{ do: 'crash', target: 'db2', at: '1s', for: '1s' }],
  check: linearizableStore,
  progress: '1s',
  until: '3500ms',
};

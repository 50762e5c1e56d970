import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { shardedRaft, splitsBothWays } from './system.js';

const check = { ...linearizableStore, leaveOut: ['split'] };
const splitAtY = { request: 'split', args: { shard: 'db1', at: 'y', to: 'db2' } };

export const liveSplit: SystemDefinition = {
  name: 'shard-router/live-split',
  summary: 'The keys y and z move to a spare shard while clients append to them, and a router crashes mid-move.',
  teaches:
    'A split only changes the map. The next request for a key leaves a tombstone at the old shard, and then copies ' +
    'the record. Any router can finish that move, and the sessions move with the record, so every append appears ' +
    'exactly once.',
  parts: shardedRaft(2, { versioned: true, spare: 1 }),
  clients: {
    count: 3,
    keys: 3,
    start: '500ms',
    target: 'random',
    retry: true,
    operations: [{ request: 'read' }, { request: 'append', weight: 2 }],
  },
  script: [{ at: '1200ms', client: 'c4', ...splitAtY }],
  faults: [{ do: 'crash', target: 'subject', when: { mark: 'fencing' }, after: '1ms', for: '300ms' }],
  check,
  progress: '1s',
  until: '3s',
};

export const lateWrite: SystemDefinition = {
  name: 'shard-router/late-write',
  summary: 'A write from a router with an old map reaches the old shard after the key has been copied.',
  teaches:
    'Telling the routers about a split is not enough, because a write may already be on its way. The tombstone ' +
    'makes that write fail at the old shard, and the router repeats it at the new one. With ' +
    '--bug copies-without-fence, the old shard accepts the write, and no later read sees it.',
  parts: shardedRaft(2, { versioned: true, spare: 1, attemptTimeoutMs: 600, refreshMs: 5_000 }),
  network: { latency: '5ms' },
  script: [
    { at: '600ms', client: 'c1', request: 'append', args: { key: 'y', value: 1 }, target: 'route-1' },
    { at: '800ms', client: 'c2', request: 'append', args: { key: 'y', value: 2 }, target: 'route-2' },
    { at: '900ms', client: 'c3', ...splitAtY, target: 'route-1' },
    { at: '1s', client: 'c1', request: 'append', args: { key: 'y', value: 3 }, target: 'route-1' },
    { at: '1500ms', client: 'c3', request: 'read', args: { key: 'y' }, target: 'route-1' },
    { at: '1600ms', client: 'c2', request: 'read', args: { key: 'y' }, target: 'route-2' },
  ],
  faults: [
    { do: 'link', from: 'route-2', to: 'db1', types: ['request:cas'], rule: { hold: true }, at: '800ms', for: '450ms' },
  ],
  check,
  until: '1700ms',
};

export const stormy: SystemDefinition = {
  name: 'shard-router/stormy',
  summary: 'Keys keep moving between two Raft shards while random faults hit the routers, the shards and the network.',
  teaches: 'No append is lost or duplicated, however stale a router is and however late its calls arrive.',
  parts: shardedRaft(2, { versioned: true }),
  clients: {
    count: 3,
    keys: 3,
    target: 'random',
    retry: true,
    operations: [{ request: 'read' }, { request: 'append' }, ...splitsBothWays(0.06)],
  },
  check,
  progress: '1500ms',
  until: '5s',
  swarm: {},
};

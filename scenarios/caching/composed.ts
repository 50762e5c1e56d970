import { caching } from '../../protocols/caching/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { bothAreServed } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/* The cache as a part, with Raft behind its `store` port. */

type Options = Partial<typeof caching.options>;

function beforeRaft(nodes: number, options: Options = {}): SystemDefinition['parts'] {
  return {
    cache: { protocol: caching, nodes, uses: { store: 'db' }, options: { timeoutMs: 300, ...options } },
    db: { protocol: raft, nodes: 3 },
  };
}

const clients = {
  count: 4,
  keys: 2,
  retry: true,
  target: 'random',
  think: { exponential: { mean: '60ms' } },
  operations: [{ request: 'read', weight: 6 }, { request: 'write', weight: 2 }, { request: 'cas' }],
} as const satisfies SystemDefinition['clients'];

/** Some calls reach the store after they have timed out, and after calls that were sent later. */
const lateCalls = {
  links: [
    {
      from: 'cache',
      to: 'db',
      latency: {
        mixture: [
          { weight: 7, of: { uniform: ['1ms', '20ms'] } },
          { weight: 1, of: { uniform: ['20ms', '600ms'] } },
        ],
      },
    },
  ],
} as const satisfies SystemDefinition['network'];

const variedOptions = {
  'cache/reads': ['aside', 'through'],
  'cache/timeoutMs': [100, 300],
  'cache/leaseMs': [20, 500],
  'cache/connections': [3, 20],
  'cache/waitingMax': [0, 10_000],
  'cache/refreshAhead': [0, 0.5],
};

function storm(nodes: number) {
  return {
    parts: beforeRaft(nodes, { ttlMs: 300, capacity: 2 }),
    network: lateCalls,
    clients: { ...clients, keys: 3, timeout: '400ms' },
    check: linearizableStore,
    progress: '2s',
    properties: bothAreServed('2s'),
    until: '6s',
    swarm: { options: { ...variedOptions, 'cache/writes': ['aside', 'through'] } },
  } satisfies Partial<SystemDefinition>;
}

export const scenarios: readonly SystemDefinition[] = [
  {
    name: 'caching/raft-leader-crash',
    summary: 'A single cache node sits in front of Raft, whose leader crashes. The history stays linearizable.',
    teaches:
      'The cache keeps answering hits while the store has no leader. A write that times out may take effect later, ' +
      'so the cache drops the entry and reports an unknown outcome.',
    parts: beforeRaft(1),
    clients,
    faults: [{ do: 'crash', target: 'db/leader', at: '1s', for: '1s' }],
    check: linearizableStore,
    progress: '1500ms',
    until: '4s',
  },
  {
    name: 'caching/raft-bypassed',
    summary: 'A client writes to Raft directly, so the cache serves a stale value although Raft is linearizable.',
    teaches:
      'A cache invalidates only the writes that pass through it. The history at the boundary of db is linearizable, ' +
      'and the history of the cache is not, until the entry expires after one second.',
    parts: { ...beforeRaft(1, { ttlMs: 1_000 }), db: { protocol: raft, nodes: 3, check: linearizableStore } },
    script: [
      { at: '500ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 }, target: 'cache' },
      { at: '700ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'cache' },
      { at: '900ms', client: 'c2', request: 'write', args: { key: 'x', value: 2 }, target: 'db' },
      { at: '1200ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'cache' },
      { at: '1900ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'cache' },
    ],
    check: linearizableStore,
    until: '2200ms',
    expects: { violation: 'linearizable' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'caching/raft-write-around',
    summary: 'A write-around cache serves stale values from a Raft store whose own history is linearizable.',
    teaches:
      'Consistency is a property of a boundary. Every call to db is linearizable, so the stale reads first appear at ' +
      'the cache, and a stronger store would not remove them.',
    parts: {
      ...beforeRaft(3, { writes: 'around', ttlMs: 500 }),
      db: { protocol: raft, nodes: 3, check: linearizableStore },
    },
    clients: { ...clients, operations: [{ request: 'read', weight: 4 }, { request: 'write' }] },
    check: linearizableStore,
    until: '2s',
    expects: { violation: 'linearizable' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...storm(3),
    name: 'caching/stormy-raft',
    summary: 'Random faults hit a cache, two application servers and Raft. The strategies and limits vary by seed.',
    teaches:
      'Calls through a port may take effect in any order, and long after they have timed out. Cache-aside and ' +
      'write-through stay linearizable, because every result passes through the cache before a client sees it.',
  },
  {
    ...storm(1),
    name: 'caching/stormy-raft-single',
    summary: 'The same faults as caching/stormy-raft, with one node that is both the cache and its application server.',
    teaches: 'A restarted cache is empty, so a write that its earlier incarnation sent cannot make it stale.',
  },
  {
    name: 'caching/stormy-raft-write-back',
    summary:
      'Write-back in front of Raft loses no write while the cache stays up, although flushes arrive out of order.',
    teaches:
      'A flush that has timed out may reach the store after a newer one. Each flush carries a sequence number in the ' +
      'session of its key, so the store ignores the older flush.',
    parts: beforeRaft(3, { writes: 'back', ttlMs: 50, capacity: 2, flushMs: 10 }),
    network: lateCalls,
    clients: { ...clients, keys: 3, retry: false, operations: [{ request: 'read', weight: 2 }, { request: 'write' }] },
    faults: [
      { do: 'crash', target: { random: 1, of: { not: 'cache-1' } }, at: '700ms', for: '400ms', times: 3, every: '1s' },
    ],
    check: linearizableStore,
    progress: '2s',
    properties: bothAreServed('2s'),
    until: '6s',
    swarm: { families: ['pause', 'partition', 'link', 'clock'], options: variedOptions },
  },
];

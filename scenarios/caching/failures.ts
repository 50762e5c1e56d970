import { caching } from '../../protocols/caching/protocol.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { bothAreServed, clients, CLUSTER, baseScenario, noTimeout, read, write } from './workload.js';

/** Nodes crash, pause and are partitioned, and the store's disk loses unsynced writes. */
const storm = {
  ...baseScenario,
  protocol: caching,
  until: '10s',
  disk: { syncLatency: { uniform: ['100us', '4ms'] }, loseUnsynced: true, torn: 0.3 },
  clients: { ...clients, keys: 4, retry: true, timeout: '2s' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '700ms', for: '90ms', times: 8, every: '900ms' },
    { do: 'pause', target: { random: 1 }, at: '1s', for: '600ms', times: 3, every: '2100ms' },
    { do: 'partition', shape: { isolate: { random: 1 } }, at: '1500ms', for: '500ms', times: 3, every: '2500ms' },
  ],
  // Neither the cache nor the store has a replica.
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock'], late: true, permanent: false },
  // The last fault ends at 7.09 s. The time allowed for the `progress` check must fit between then and the end of the
  // run.
  progress: '2500ms',
  properties: bothAreServed('2500ms'),
} as const satisfies Partial<ScenarioInput> & { protocol: typeof caching };

/**
 * Clients that send fewer requests than those in the other stress scenarios in this file. They are used together with
 * `tightOptions`, whose values delay replies and make queues fill up.
 */
const sparseClients = { ...storm.clients, count: 4, think: { exponential: { mean: '80ms' } } } as const;
const tightOptions = {
  reads: ['aside', 'through'],
  eviction: ['lru', 'lfu'],
  storeMs: [2, 30, 100],
  leaseMs: [20, 500],
  connections: [1, 20],
  threads: [2, 4],
  waitingMax: [0, 10_000],
};

const KEYS = ['x', 'y', 'z'];

export const scenarios: readonly ScenarioInput[] = [
  {
    name: 'caching/lease-timeout',
    summary:
      'Leases expire because the store is slow or the lease holder has crashed. No reader waits longer than two ' +
      'lease timeouts.',
    teaches:
      'A value that arrives late is still cached if its key has not changed (key x). When a lease holder crashes, ' +
      'the lease passes to a later reader (key y) or to a waiting reader on a live server (keys z and w).',
    nodes: CLUSTER,
    until: '4s',
    options: { storeMs: 600, storeTimes: 'constant', threads: 20 },
    clients: { count: 0, operations: [], timeout: '2s' },
    script: [
      read(100, 'c1', 'c', 'x'),
      read(100, 'c2', 'a', 'y'),
      read(800, 'c3', 'c', 'y'),
      ...[4, 5, 6, 7].map((n) => read(100, `c${n}`, 'a', 'z')),
      read(150, 'c8', 'c', 'z'),
      ...[9, 10, 11, 12].map((n) => read(100, `c${n}`, 'b', 'w')),
      read(400, 'c13', 'b', 'w'),
    ],
    faults: [
      { do: 'crash', target: 'a', at: '200ms' },
      { do: 'crash', target: 'b', at: '200ms', for: '50ms' },
    ],
    check: baseScenario.check,
    // The other clients' requests are lost when their servers crash.
    properties: ['c1', 'c3', 'c8', 'c13'].map((node) => ({
      property: 'eventually',
      name: `${node} is answered`,
      holds: { event: 'ok', node },
      within: '2s',
    })),
  },
  {
    ...baseScenario,
    name: 'caching/cache-unreachable',
    summary:
      'A partition isolates the cache for 300 ms. When it heals, pending reads fail and pending writes complete.',
    teaches:
      'A write that has reached the store is not acknowledged until the cache entry has been deleted, so the ' +
      'application server resends the delete after it reconnects.',
    until: '2s',
    // Some clients send their first request to the cache or the store, and are redirected to an application server.
    clients: {
      ...baseScenario.clients,
      count: 10,
      operations: [{ request: 'read' }, { request: 'write' }],
      target: { nodes: CLUSTER },
    },
    faults: [{ do: 'partition', shape: { isolate: 'cache' }, at: '500ms', for: '300ms' }],
    properties: noTimeout,
  },
  {
    ...baseScenario,
    name: 'caching/store-unreachable',
    summary:
      'A read-through cache loses its connection to the store during a fetch, and fetches again after reconnecting.',
    teaches:
      'After the cache reconnects, the store still replies to the original fetch. The cache ignores this reply, ' +
      'because it has already abandoned that fetch and freed its slot in the connection pool.',
    until: '1s',
    options: { reads: 'through', storeMs: 200, storeTimes: 'constant' },
    clients: { ...baseScenario.clients, operations: [{ request: 'read' }], think: '50ms' },
    faults: [{ do: 'partition', shape: { isolate: 'store' }, at: '150ms', for: '5ms' }],
    properties: [
      ...noTimeout,
      { property: 'eventually', name: 'a read succeeds', holds: { event: 'ok' }, within: '500ms' },
    ],
  },
  {
    name: 'caching/cache-restart',
    summary:
      'The cache restarts during a fetch, and another client changes the key. The cache rejects the stale value.',
    teaches:
      'A lease is identified by its number. With --bug leases-begin-anew, the restarted cache issues the same number ' +
      'again and accepts the stale value under the new lease.',
    nodes: CLUSTER,
    until: '1s',
    options: { storeMs: 100, storeTimes: 'constant' },
    network: { links: [{ from: 'a', to: 'cache', types: ['Fill'], latency: '150ms' }] },
    script: [
      { at: '100ms', client: 'c1', request: 'read', args: { key: 'x' }, target: 'a' },
      { at: '150ms', client: 'c2', request: 'write', args: { key: 'x', value: 1 }, target: 'b' },
      { at: '300ms', client: 'c3', request: 'read', args: { key: 'x' }, target: 'c' },
      { at: '420ms', client: 'c4', request: 'read', args: { key: 'x' }, target: 'b' },
    ],
    faults: [{ do: 'crash', target: 'cache', at: '140ms', for: '1ms' }],
    check: { consistency: 'linearizable', model: 'kv' },
  },
  {
    ...storm,
    name: 'caching/stormy',
    summary: 'Cache-aside stays linearizable despite repeated crashes, pauses and partitions.',
    teaches:
      'A write is not acknowledged while the cache is unreachable, because other readers could still get the old ' +
      'value from the cache.',
    options: { ttlMs: 300, capacity: 3 },
  },
  {
    ...storm,
    name: 'caching/stormy-through',
    summary: 'Read-through and write-through caching under the same faults as caching/stormy.',
    teaches:
      'After a broken connection, the cache cannot know which calls the store executed, so it abandons all pending ' +
      'calls.',
    options: { reads: 'through', writes: 'through', ttlMs: 300, capacity: 3, refreshAhead: 0.2 },
  },
  {
    ...storm,
    name: 'caching/stormy-mixed',
    summary:
      'The same faults as caching/stormy, with a slow store. The read and write strategies, lease timeout and queue ' +
      'sizes vary by seed.',
    teaches:
      'Cache-aside reads and write-through writes reach the cache on different connections, so the cache cannot ' +
      'order them. When a read and a write overlap, the cache drops the entry.',
    options: { writes: 'through', ttlMs: 300, capacity: 3, storeMs: 30, refreshAhead: 0.2 },
    clients: sparseClients,
    swarm: { ...storm.swarm, options: { ...tightOptions, writes: ['aside', 'through'] } },
  },
  {
    ...storm,
    name: 'caching/stormy-write-back',
    summary:
      'Write-back loses no acknowledged write under repeated faults, unless the cache crashes before flushing it.',
    teaches:
      'A flush sent over a broken connection may still be running in the store, and must not overwrite a newer ' +
      'flush. At the end of the run the cache crashes, so the final reads show which writes reached the store.',
    // The random faults added by swarm testing end by 24 s, which leaves 4 s for the last flush before the cache
    // crashes.
    until: '30s',
    options: { reads: 'through', writes: 'back', ttlMs: 100, capacity: 2, flushMs: 10, storeMs: 100 },
    clients: { ...sparseClients, count: 3, keys: KEYS.length, retry: false, stop: '10s' },
    script: [...KEYS.map((key, i) => read(28_200, `c${i + 4}`, 'a', key)), write(28_200, 'c7', 'a', 0, 'other')],
    faults: [
      { do: 'crash', target: { random: 1, of: { not: 'cache' } }, at: '700ms', for: '90ms', times: 5, every: '1800ms' },
      { do: 'partition', shape: { isolate: 'store' }, at: '500ms', for: '5ms', times: 20, every: '500ms' },
      { do: 'crash', target: 'cache', at: '28s', for: '10ms' },
    ],
    swarm: { families: ['pause', 'partition', 'link', 'clock'], late: true, options: tightOptions },
    progress: '1500ms',
    // The script sends these requests, so they need no precondition.
    properties: ['read', 'write'].map((name) => ({
      property: 'eventually',
      name: `a ${name} succeeds`,
      holds: { event: 'ok', name },
      within: '1500ms',
    })),
  },
];

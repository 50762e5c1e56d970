import { caching } from '../../../protocols/caching/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { bothAreServed, clients, CLUSTER, course, noTimeout, read, write } from './workload.js';

export const cacheRestart: ScenarioDefinition = {
  protocol: caching,
  name: 'caching/cache-restart',
  summary:
    'The cache restarts while a reader fetches a key for it, and another one changes the key: the old value is refused.',
  teaches:
    'A lease is known by its number. With --bug leases-begin-anew the restarted cache gives out the same number again, and takes the old ' +
    'value for the answer to a new question.',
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
  faults: [{ do: 'crash', whom: 'cache', at: '140ms', for: '1ms' }],
  check: { consistency: 'linearizable', model: 'kv' },
};

export const cacheUnreachable: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/cache-unreachable',
  summary: 'The cache is cut off for 300 ms. When it is back, the open reads fail and the open writes are completed.',
  teaches:
    'A write that has reached the store is not answered until its delete has reached the cache, so the server sends the delete again.',
  until: '2s',
  // Some clients ask the cache or the store first, and are redirected.
  clients: {
    ...course.clients,
    count: 10,
    operations: [{ request: 'read' }, { request: 'write' }],
    target: { nodes: CLUSTER },
  },
  faults: [{ do: 'partition', shape: { isolate: 'cache' }, at: '500ms', for: '300ms' }],
  properties: noTimeout,
};

export const storeUnreachable: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/store-unreachable',
  summary: 'A read-through cache loses its connection to the store during a fetch, and fetches again when it is back.',
  teaches:
    'The store also answers the first call, on the new connection. The cache ignores that reply, which holds none of its connections.',
  until: '1s',
  options: { reads: 'through', storeMs: 200, storeTimes: 'constant' },
  clients: { ...course.clients, operations: [{ request: 'read' }], think: '50ms' },
  faults: [{ do: 'partition', shape: { isolate: 'store' }, at: '150ms', for: '5ms' }],
  properties: [
    ...noTimeout,
    { property: 'eventually', name: 'a read succeeds', holds: { event: 'ok' }, within: '500ms' },
  ],
};

export const leaseTimeout: ScenarioDefinition = {
  protocol: caching,
  name: 'caching/lease-timeout',
  summary:
    'Leases time out because the store is slow or their holder has crashed: no reader waits for more than two of them.',
  teaches:
    'A late value is still cached if its key has not changed (x). When a holder crashes, the lease goes to a later reader (y), or to a waiting ' +
    'reader on a server that is alive (z, w).',
  nodes: CLUSTER,
  until: '4s',
  options: { storeMs: 600, storeTimes: 'constant', threads: 20 },
  clients: { count: 0, operations: [], timeout: '2s' },
  script: [
    read(100, 'c1', 'c', 'x'),
    ...[read(100, 'c2', 'a', 'y'), read(800, 'c3', 'c', 'y')],
    ...[4, 5, 6, 7].map((n) => read(100, `c${n}`, 'a', 'z')),
    read(150, 'c8', 'c', 'z'),
    ...[9, 10, 11, 12].map((n) => read(100, `c${n}`, 'b', 'w')),
    read(400, 'c13', 'b', 'w'),
  ],
  faults: [
    { do: 'crash', whom: 'a', at: '200ms' },
    { do: 'crash', whom: 'b', at: '200ms', for: '50ms' },
  ],
  check: course.check,
  // The requests of the other clients are lost with the servers that crash.
  properties: ['c1', 'c3', 'c8', 'c13'].map((node) => ({
    property: 'eventually',
    name: `${node} is answered`,
    holds: { event: 'ok', node },
    within: '2s',
  })),
};

/** Nodes crash, freeze and are cut off, and the disk of the store loses what was not synced. */
const storm = {
  ...course,
  protocol: caching,
  until: '10s',
  disk: { syncLatency: { uniform: ['100us', '4ms'] }, loseUnsynced: true, torn: 0.3 },
  clients: { ...clients, keys: 4, retry: true, timeout: '2s' },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '700ms', for: '90ms', times: 8, every: '900ms' },
    { do: 'pause', whom: { random: 1 }, at: '1s', for: '600ms', times: 3, every: '2100ms' },
    { do: 'partition', shape: { isolate: { random: 1 } }, at: '1500ms', for: '500ms', times: 3, every: '2500ms' },
  ],
  swarm: { families: ['crash', 'pause', 'partition', 'link', 'clock'], late: true },
  // The last of these faults ends at 7.09 s, and the window must end before the run does.
  progress: '2500ms',
  properties: bothAreServed('2500ms'),
} as const satisfies Partial<ScenarioInput> & { protocol: typeof caching };

export const stormy: ScenarioDefinition = {
  ...storm,
  name: 'caching/stormy',
  summary: 'A cache aside of its store in a storm: no client sees an older value than it could have seen before.',
  teaches:
    'While the cache cannot be reached, a write is not answered, as readers of the cache would still see the old value.',
  options: { ttlMs: 300, capacity: 3 },
};

export const stormyThrough: ScenarioDefinition = {
  ...storm,
  name: 'caching/stormy-through',
  summary: 'Reads and writes go through the cache, in the same storm.',
  teaches: 'After a broken connection the cache does not know what the store has done: it forgets what it waited for.',
  options: { reads: 'through', writes: 'through', ttlMs: 300, capacity: 3, refreshAhead: 0.2 },
};

/** Fewer requests than in the other storms, and options that make replies late and queues full. */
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

export const stormyMixed: ScenarioDefinition = {
  ...storm,
  name: 'caching/stormy-mixed',
  summary: 'The same storm with a slow store. Each seed combines its own read path, write path, leases and queues.',
  teaches:
    'Cache-aside reads and write-through writes reach the cache on different connections, so the cache cannot order them. It drops the entry ' +
    'when the two overlap.',
  options: { writes: 'through', ttlMs: 300, capacity: 3, storeMs: 30, refreshAhead: 0.2 },
  clients: sparseClients,
  swarm: { ...storm.swarm, options: { ...tightOptions, writes: ['aside', 'through'] } },
};

const KEYS = ['x', 'y', 'z'];

export const stormyWriteBack: ScenarioDefinition = {
  ...storm,
  name: 'caching/stormy-write-back',
  summary: 'Write-back in a storm that spares the cache until all is flushed: no acknowledged write is lost.',
  teaches:
    'A flush from a broken connection may still be running in the store, and must not overwrite a newer one. At the end the cache crashes, ' +
    'and the last reads show what has reached the store.',
  // The faults of a swarm end by 24 s, which leaves 4 s for the last flush.
  until: '30s',
  options: { reads: 'through', writes: 'back', ttlMs: 100, capacity: 2, flushMs: 10, storeMs: 100 },
  clients: { ...sparseClients, count: 3, keys: KEYS.length, retry: false, stop: '10s' },
  script: [...KEYS.map((key, i) => read(28_200, `c${i + 4}`, 'a', key)), write(28_200, 'c7', 'a', 0, 'other')],
  faults: [
    { do: 'crash', whom: { random: 1, of: { not: 'cache' } }, at: '700ms', for: '90ms', times: 5, every: '1800ms' },
    { do: 'partition', shape: { isolate: 'store' }, at: '500ms', for: '5ms', times: 20, every: '500ms' },
    { do: 'crash', whom: 'cache', at: '28s', for: '10ms' },
  ],
  swarm: { families: ['pause', 'partition', 'link', 'clock'], late: true, options: tightOptions },
  progress: '1500ms',
  properties: bothAreServed('1500ms'),
};

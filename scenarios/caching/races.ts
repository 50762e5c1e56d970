import type { ScenarioInput } from '../../harness/schema/schema.js';
import { caching } from '../../protocols/caching/protocol.js';
import { CLUSTER, baseScenario, noTimeout, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/* Scenarios in which a slow message or call is overtaken by a later one. */

const scripted = {
  protocol: caching,
  nodes: CLUSTER,
  until: '2s',
  check: baseScenario.check,
  properties: noTimeout,
} as const;

export const scenarios: readonly ScenarioInput[] = [
  {
    ...scripted,
    name: 'caching/overtaken-lease',
    summary: 'A slow reader fetches a value that is newer than the cached one, and must not return it yet.',
    teaches:
      'The write of 1 has reached the store, but the invalidation has not reached the cache. If the slow reader ' +
      'returned 1, the next reader would still get the old value from the cache.',
    options: { leaseMs: 50 },
    network: {
      links: [
        { from: 'a', to: 'store', latency: '300ms' },
        { from: 'c', to: 'cache', latency: '500ms' },
      ],
    },
    script: [read(100, 'c1', 'a'), read(200, 'c2', 'b'), write(300, 'c3', 'c', 1), read(600, 'c2', 'b')],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...scripted,
    name: 'caching/overtaken-write',
    summary:
      'With write-through and cache-aside reads, a client reads the second of two writes while the first is pending.',
    teaches:
      'If the cache stored the first write when its delayed reply arrived, clients would read 2, then 1, then 2. ' +
      'The cache drops the entry instead.',
    options: { writes: 'through', storeMs: 1, storeTimes: 'constant' },
    network: { latency: '1ms', links: [{ from: 'store', to: 'cache', latency: '200ms' }] },
    script: [write(100, 'c1', 'a', 1), write(200, 'c2', 'b', 2), ...[250, 350, 500].map((at) => read(at, 'c3', 'c'))],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...scripted,
    name: 'caching/overtaken-fetch',
    summary:
      'With read-through and cache-aside writes, an invalidation reaches the cache while the old value is still on ' +
      'its way from the store.',
    teaches:
      'The first reader is concurrent with the write and gets the old value. The second reader arrives after the ' +
      'write and waits for a new fetch.',
    options: { reads: 'through', storeMs: 1, storeTimes: 'constant' },
    network: { latency: '1ms', links: [{ from: 'store', to: 'cache', latency: '200ms' }] },
    script: [read(100, 'c1', 'a'), write(150, 'c2', 'b', 1), read(200, 'c3', 'c')],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...scripted,
    name: 'caching/overtaken-fill',
    summary:
      'With write-back and no leases, a stale value reaches the cache while a newer write is waiting to be flushed.',
    teaches: 'The cache has the only copy of the write, so it refuses the old value even without leases.',
    options: { writes: 'back', leases: false, flushMs: 500 },
    network: { links: [{ from: 'a', to: 'cache', types: ['Fill'], latency: '200ms' }] },
    script: [read(100, 'c1', 'a'), write(200, 'c2', 'b', 1), read(500, 'c3', 'c')],
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...scripted,
    name: 'caching/overtaken-flush',
    summary:
      'With write-back, the connection to the store keeps breaking, so an old flush may finish after a newer one.',
    teaches:
      'The store skips a flush if it has already applied a newer one, and the cache ignores replies to calls that it ' +
      'has abandoned. At the end of the run the cache crashes, so the final reads show which writes reached the store.',
    until: '8s',
    options: { reads: 'through', writes: 'back', ttlMs: 1, flushMs: 10, storeMs: 100, threads: 5, waitingMax: 0 },
    network: { latency: '1ms' },
    script: [
      // These keys are written twice, and the connection breaks during the first flush.
      ...[...'abcdefghijkl'].flatMap((key, i) => [
        write(100 + 150 * i, 'c1', 'a', 1, key),
        write(115 + 150 * i, 'c1', 'a', 2, key),
      ]),
      // These keys are written in a burst, some of them twice. The store refuses some flushes, and the cache retries
      // them.
      ...[...'mnopqrstmnop'].map((key, i) => write(2_500 + 4 * i, `c${2 + (i % 8)}`, 'a', i, key)),
      ...[...'abcdefghijklmnopqrst'].map((key, i) => read(5_100 + 120 * i, 'c1', 'a', key)),
    ],
    faults: [
      { do: 'partition', shape: { isolate: 'store' }, at: '120ms', for: '5ms', times: 12, every: '150ms' },
      { do: 'crash', target: 'cache', at: '5s', for: '10ms' },
    ],
  },
];

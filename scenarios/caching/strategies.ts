import type { ScenarioInput } from '../../harness/schema/schema.js';
import { clients, CLUSTER, baseScenario, noTimeout, oneKey, slowFills } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/*
 * Readers fill the cache on a miss while writers update the store. The cache must never serve a value that is older
 * than a value some client has already seen.
 */

export const scenarios: readonly ScenarioInput[] = [
  {
    ...baseScenario,
    name: 'caching/happy-path',
    summary: 'Cache-aside with no faults: reads fill the cache, and each write invalidates its key.',
    teaches:
      'The application server writes to the store first and then deletes the cache entry. The next reader fetches ' +
      'the new value, and a lease lets only one reader do so at a time.',
  },
  {
    ...oneKey,
    name: 'caching/stale-fill',
    summary: 'Readers fetch a key while other clients write it. Values read before a write are kept out of the cache.',
    teaches:
      'On a miss, the reader gets a lease, which any write to the key revokes. With --bug fills-without-lease, the ' +
      'cache accepts a stale value anyway, and serves it until the next write or until the entry expires.',
    network: slowFills,
  },
  {
    ...oneKey,
    name: 'caching/without-leases',
    summary: 'Without leases, the cache accepts a value that was read before the last write and keeps serving it.',
    teaches:
      'A reader misses and reads 1 from the store. A writer changes the value to 2 and deletes the cache entry, ' +
      'which does not exist yet. Then the reader puts 1 into the cache. caching/stale-fill shows the fix.',
    options: { leases: false, ttlMs: 0 },
    network: slowFills,
    expects: { violation: 'linearizable' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'caching/two-writers',
    summary: 'Two application servers change the same key at the same time, and both delete the entry.',
    teaches:
      'The order of two deletes does not matter. With --bug updates-instead-of-deleting, each server puts its own ' +
      'value into the cache, and the older value arrives last.',
    nodes: CLUSTER,
    until: '1200ms',
    options: { ttlMs: 300 },
    // The server that writes first reaches the cache last.
    network: { links: [{ from: 'a', to: 'cache', types: ['Delete'], latency: '200ms' }] },
    script: [
      { at: '100ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 }, target: 'a' },
      { at: '150ms', client: 'c2', request: 'write', args: { key: 'x', value: 2 }, target: 'b' },
      { at: '400ms', client: 'c3', request: 'read', args: { key: 'x' }, target: 'c' },
      { at: '1s', client: 'c3', request: 'read', args: { key: 'x' }, target: 'c' },
    ],
    check: { consistency: 'linearizable', model: 'kv' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'caching/write-through',
    summary: 'Reads and writes go through the cache, which acknowledges a write after the store has applied it.',
    teaches:
      'The cache sees changes in the order in which the store applies them, so it needs no leases. The cost is that ' +
      'every write waits for the store.',
    options: { reads: 'through', writes: 'through' },
  },
  {
    ...baseScenario,
    name: 'caching/write-back',
    summary:
      'A small write-back cache acknowledges writes immediately and flushes them later, while other keys compete for ' +
      'space.',
    teaches:
      'A dirty entry must not be evicted. With --bug evicts-what-is-unsaved, the write is dropped and the old value ' +
      'reappears.',
    options: { reads: 'through', writes: 'back', capacity: 2 },
    clients: { ...clients, keys: 8 },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'caching/write-back-crash',
    summary: 'A write-back cache crashes and loses the acknowledged writes that it has not flushed yet.',
    teaches:
      'Write-back is fast because it acknowledges a write before the write is durable. A crash loses at most the ' +
      'writes since the last flush.',
    options: { reads: 'through', writes: 'back' },
    faults: [{ do: 'crash', target: 'cache', at: '1s', for: '50ms', times: 4, every: '900ms' }],
    expects: { violation: 'linearizable' },
  },
  {
    ...baseScenario,
    name: 'caching/write-around',
    summary: 'Writes bypass the cache, which keeps serving the old value until its entry expires.',
    teaches:
      'Only the time to live, half a second here, bounds how stale a read can be. A shorter time to live puts more ' +
      'load on the store.',
    options: { writes: 'around', ttlMs: 500 },
    expects: { violation: 'linearizable' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...baseScenario,
    name: 'caching/uncached',
    summary:
      'With the `reads` option set to `uncached`, requests go straight to the store and succeed while the cache is ' +
      'down.',
    teaches:
      'This is the baseline for the other designs: the history is linearizable, but every request puts load on the ' +
      'store.',
    until: '2s',
    options: { reads: 'uncached' },
    clients: { ...baseScenario.clients, count: 2, stop: '500ms' },
    faults: [{ do: 'crash', target: 'cache', at: '1ms' }],
    properties: noTimeout,
  },
];

import { caching } from '../../protocols/caching/protocol.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { clients, CLUSTER, baseScenario, noTimeout, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/* Scenarios for expiry, refresh and eviction. */

/** Returns a script in which one client reads each of these keys in turn, 100 ms apart. */
function readsOf(startMs: number, keys: string): NonNullable<ScenarioInput['script']> {
  return [...keys].map((key, i) => read(startMs + 100 * i, 'c1', 'a', key));
}

/** The store crashes at 2.7 s, so a later read succeeds only if its key is in the cache. */
const withoutStoreAtTheEnd = {
  protocol: caching,
  nodes: CLUSTER,
  until: '4s',
  faults: [{ do: 'crash', target: 'store', at: '2700ms' }] as ScenarioInput['faults'],
  properties: noTimeout,
};

export const scenarios: readonly ScenarioInput[] = [
  {
    ...withoutStoreAtTheEnd,
    name: 'caching/filled-without-leases',
    summary: 'Without leases, a miss still fills the cache, so the key can be served while the store is down.',
    teaches:
      'The cache can be filled without leases; it uses them only to decide which fetched values to reject. ' +
      'caching/without-leases shows why some values must be rejected.',
    options: { leases: false },
    script: [...readsOf(100, 'x'), ...readsOf(2_700, 'x')],
  },
  {
    ...baseScenario,
    name: 'caching/expiry',
    summary: 'With write-around, the time to live bounds how stale a read can be.',
    teaches: 'An entry expires at most 200 ms after it is fetched. Jitter may shorten that time but never extends it.',
    until: '2s',
    options: { writes: 'around', ttlMs: 200, ttlJitter: 0.5 },
    check: { consistency: 'bounded-staleness', model: 'kv', staleness: { time: '250ms' } },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...withoutStoreAtTheEnd,
    name: 'caching/jitter',
    summary: 'Eight keys are cached and read again within their time to live. With jitter, some of them have expired.',
    teaches:
      'Jitter spreads out the expiry of entries that were cached together. The store is down, so a read of an ' +
      'expired entry times out. With --set options.ttlJitter=0, no read times out.',
    options: { ttlMs: 1_000, ttlJitter: 1 },
    script: [1_900, 2_800].flatMap((atMs) => [...'abcdefgh'].map((key, i) => read(atMs, `c${i + 1}`, 'a', key))),
    until: '5s',
    properties: [{ property: 'eventually', name: 'an entry expires early', holds: { event: 'info' }, within: '2s' }],
  },
  {
    ...baseScenario,
    name: 'caching/refresh-ahead',
    summary: 'A popular entry is refreshed before it expires, so only the initial reads have to wait for the store.',
    teaches:
      'Clients time out after 80 ms, and the store takes 100 ms. With --set options.refreshAhead=0, reads time out ' +
      'whenever the entry expires.',
    until: '2s',
    options: { reads: 'through', ttlMs: 500, refreshAhead: 0.5, storeMs: 100, storeTimes: 'constant' },
    clients: { ...clients, count: 3, operations: [{ request: 'read' }], keys: 1, timeout: '80ms' },
    properties: [
      {
        property: 'eventuallyAlways',
        name: 'no later read times out',
        holds: { not: { event: 'info' } },
        within: '300ms',
      },
    ],
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'caching/refresh-unflushed',
    summary:
      'With write-back and refresh-ahead, a cache entry is due for a refresh before its new value has been flushed.',
    teaches: 'The store still has the old value, so the cache must not refresh the entry from the store.',
    nodes: CLUSTER,
    until: '1s',
    options: { reads: 'through', writes: 'back', ttlMs: 200, refreshAhead: 0.5, flushMs: 500 },
    script: [write(100, 'c1', 'a', 1), ...readsOf(250, 'xx')],
    check: baseScenario.check,
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...withoutStoreAtTheEnd,
    name: 'caching/least-recently-used',
    summary:
      'A cache with room for two keys keeps the two most recently read, and serves them while the store is down.',
    teaches:
      'LRU ignores how often a key is read: y is evicted despite its three reads, because x and z were read more ' +
      'recently.',
    options: { capacity: 2, ttlMs: 0 },
    script: [...readsOf(100, 'xyyyxz'), ...readsOf(2_700, 'xz')],
  },
  {
    ...withoutStoreAtTheEnd,
    name: 'caching/least-often-used',
    summary: 'A cache with room for two keys keeps the most frequently read key, and always admits a new key.',
    teaches:
      'Keys p and q were popular, but they have expired and are evicted first. Key z then replaces y, because y was ' +
      'read less often than x, even though it was read more recently.',
    options: { capacity: 2, eviction: 'lfu', ttlMs: 1_000 },
    script: [...readsOf(100, 'ppppqqqq'), ...readsOf(2_000, 'xxxyyz'), ...readsOf(2_700, 'xz')],
  },
];

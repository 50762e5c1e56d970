import { caching } from '../../../protocols/caching/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { clients, CLUSTER, course, noTimeout, oneKey, slowFills } from './workload.js';

/*
 * Readers fetch what the cache has not, writers change the store: what the cache holds must never be older than what a client has seen.
 */

export const happyPath: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/happy-path',
  summary: 'A cache aside of its store: reads fill it, and each write deletes the entry that it has made old.',
  teaches:
    'The application server writes to the store first and deletes the entry then. The next reader fetches the new value, and the cache lets ' +
    'only one at a time do so.',
};

export const staleFill: ScenarioDefinition = {
  ...oneKey,
  protocol: caching,
  name: 'caching/stale-fill',
  summary: 'Readers fetch a key while others change it: what was read before the change does not get into the cache.',
  teaches:
    'A reader gets a lease with its miss, and the change of the key ends that lease. With --bug fills-without-lease the cache takes the old ' +
    'value, and keeps it until the next write or until it expires.',
  network: slowFills,
};

export const withoutLeases: ScenarioDefinition = {
  ...oneKey,
  protocol: caching,
  name: 'caching/without-leases',
  summary: 'A cache that takes every value that it is given: one was read before the last write, and stays for good.',
  teaches:
    'A reader misses and reads 1 from the store. A writer changes it to 2 and deletes the entry, which is not there. Then the reader puts 1 ' +
    'into the cache. caching/stale-fill has the cure.',
  options: { leases: false, ttlMs: 0 },
  network: slowFills,
  expects: { violation: 'linearizable' },
};

export const twoWriters: ScenarioDefinition = {
  protocol: caching,
  name: 'caching/two-writers',
  summary: 'Two application servers change the same key at the same time, and both delete the entry.',
  teaches:
    'It does not matter which of two deletes comes last. With --bug updates-instead-of-deleting each puts its own value into the cache, and ' +
    'the older one comes last.',
  nodes: CLUSTER,
  until: '1200ms',
  options: { ttlMs: 300 },
  // The server that writes first is the last one to tell the cache.
  network: { links: [{ from: 'a', to: 'cache', types: ['Delete'], latency: '200ms' }] },
  script: [
    { at: '100ms', client: 'c1', request: 'write', args: { key: 'x', value: 1 }, target: 'a' },
    { at: '150ms', client: 'c2', request: 'write', args: { key: 'x', value: 2 }, target: 'b' },
    { at: '400ms', client: 'c3', request: 'read', args: { key: 'x' }, target: 'c' },
    { at: '1s', client: 'c3', request: 'read', args: { key: 'x' }, target: 'c' },
  ],
  check: { consistency: 'linearizable', model: 'kv' },
};

export const writeThrough: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/write-through',
  summary: 'Reads and writes go through the cache, which answers a write when the store has it.',
  teaches:
    'The cache hears of changes in the order in which the store makes them, so that it needs no leases. Each write waits for the store.',
  options: { reads: 'through', writes: 'through' },
};

export const writeBack: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/write-back',
  summary: 'The cache answers writes at once and tells the store later; it is small, and other keys take the room.',
  teaches:
    'An entry that the store does not have yet must stay. With --bug evicts-what-is-unsaved it is forgotten, and the old value comes back.',
  options: { reads: 'through', writes: 'back', capacity: 2 },
  clients: { ...clients, keys: 8 },
};

export const writeBackCrash: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/write-back-crash',
  summary: 'The same, and the cache crashes: answered writes are gone, as the store had not heard of them.',
  teaches:
    'Write-back is fast because it answers before anything is safe. What it loses is at most what came since the last flush.',
  options: { reads: 'through', writes: 'back' },
  faults: [{ do: 'crash', whom: 'cache', at: '1s', for: '50ms', times: 4, every: '900ms' }],
  expects: { violation: 'linearizable' },
};

export const writeAround: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/write-around',
  summary: 'Writes go to the store alone, and the cache answers with the old value until its entry expires.',
  teaches:
    'Only the time to live bounds how old an answer is: half a second here. A shorter one asks the store more often.',
  options: { writes: 'around', ttlMs: 500 },
  expects: { violation: 'linearizable' },
};

export const uncached: ScenarioDefinition = {
  ...course,
  protocol: caching,
  name: 'caching/uncached',
  summary: 'With reads: uncached, reads and writes go straight to the store, and work while the cache is down.',
  teaches:
    'This is the baseline for the other designs: the history is linearizable, and every request loads the store.',
  until: '2s',
  options: { reads: 'uncached' },
  clients: { ...course.clients, count: 2, stop: '500ms' },
  faults: [{ do: 'crash', whom: 'cache', at: '1ms' }],
  properties: noTimeout,
};

import { caching } from '../../protocols/caching/protocol.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { clients, baseScenario, noTimeout, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/* Scenarios in which the store is slow or overloaded. Every request must still get a response. */

/**
 * Each store call takes longer than the lease timeout, and keys x and y are each written every 100 ms for 4 s. Many
 * clients read x, and one client reads y.
 */
const contended = {
  ...baseScenario,
  protocol: caching,
  until: '7s',
  clients: { ...clients, count: 20, operations: [{ request: 'read' }], keys: 1, think: '200ms', timeout: '2500ms' },
  script: [
    read(1_100, 'c21', 'b', 'y'),
    ...Array.from({ length: 80 }, (_, i) => write(1_000 + 50 * i, `c${22 + (i % 8)}`, 'a', i, i % 2 === 0 ? 'x' : 'y')),
  ],
  options: { storeMs: 200, storeTimes: 'constant', threads: 20, leaseMs: 150 },
  properties: noTimeout,
} as const satisfies Partial<ScenarioInput> & { protocol: typeof caching };

export const slowStore: ScenarioInput = {
  ...contended,
  name: 'caching/slow-store',
  summary:
    'The store is slower than the lease timeout, and the key changes during every fetch. All reads still get a ' +
    'response.',
  teaches:
    'Every fetched value is already stale when it arrives, so the cache rejects it. To prevent starvation, a reader ' +
    'that has waited through five fetches or five writes is given a fetched value, which is not cached.',
  swarm: NO_ADDED_FAULTS,
};

export const slowStoreThrough: ScenarioInput = {
  ...contended,
  name: 'caching/slow-store-through',
  summary:
    'The same load as caching/slow-store, with read-through. A fetch overtaken by a write still serves readers that ' +
    'arrived before the write.',
  teaches:
    'A read that overlaps a write may return the old value. Readers that arrive after the write wait for the next ' +
    'fetch.',
  options: { ...contended.options, reads: 'through' },
  network: { links: [{ from: 'store', to: 'cache', latency: '150ms' }] },
  swarm: NO_ADDED_FAULTS,
};

export const overloadedStore: ScenarioInput = {
  ...baseScenario,
  name: 'caching/overloaded-store',
  summary: 'The store has one thread and no queue, so it rejects excess calls and clients fail fast.',
  teaches:
    'A refused request has no effect and fails quickly. A long queue would turn the same overload into timeouts.',
  until: '2s',
  options: { reads: 'through', writes: 'through', ttlMs: 20, threads: 1, waitingMax: 0, storeMs: 10, connections: 2 },
  properties: [
    ...noTimeout,
    { property: 'eventually', name: 'a request is refused', holds: { event: 'fail' }, within: '1s' },
  ],
  swarm: NO_ADDED_FAULTS,
};

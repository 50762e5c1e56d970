import { loadBalancer } from '../../protocols/load-balancer/protocol.js';
import { multiSite } from '../../protocols/multi-site/protocol.js';
import type { ScenarioDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { bothAreServed } from '../caching/workload.js';
import { succeedsIfSent } from '../shared/liveness-properties.js';
import { readsWrittenValues } from '../shared/reply-checks.js';

/** A swarm's faults end by 80% of the run, which leaves 1.2 s for eight rounds of digests. */
const until = '6s';
const settling = { digestMs: 150, settleMs: 1_200 };
const think = { exponential: { mean: '100ms' } } as const;

export const stormy: ScenarioDefinition = {
  protocol: multiSite,
  name: 'multi-site/stormy',
  summary: 'Random faults hit three active sites that share registers, two counters, a set and a sequence.',
  teaches:
    'Every site keeps serving requests, and sites that have received the same updates agree. Some seeds use version ' +
    'vectors or last writer wins instead of CRDTs. Last writer wins converges too, but only by discarding updates.',
  nodes: 3,
  options: {
    ...settling,
    conflicts: 'crdt',
    types: { likes: 'g-counter', stock: 'pn-counter', cart: 'set', list: 'sequence' },
  },
  // Updates from different sites overtake each other.
  network: { latency: { uniform: ['2ms', '80ms'] } },
  clients: {
    count: 6,
    keys: 1,
    target: 'random',
    think,
    timeout: '300ms',
    operations: [
      { request: 'read' },
      { request: 'write', weight: 3 },
      { request: 'get', then: [{ request: 'put' }] },
      { request: 'add', args: { key: 'likes', value: 1 }, weight: 0.5 },
      ...[3, -2].map((value) => ({ request: 'add', args: { key: 'stock', value }, weight: 0.5 })),
      ...['add', 'remove'].map((request) => ({ request, args: { key: 'cart', value: 'milk' }, weight: 2 })),
      { request: 'add', args: { key: 'cart', value: 'eggs' }, weight: 0.5 },
      // A sequence never forgets an item, so the number of insertions is limited.
      ...[0, 1].map((index) => ({
        request: 'insert',
        args: { key: 'list', index, value: '$unique' },
        weight: 3,
        times: 3,
      })),
      { request: 'delete', args: { key: 'list', index: 1 }, times: 1 },
    ],
  },
  progress: '1s',
  // Other updates may all fail with version vectors, because no client merges the siblings of their keys.
  properties: [succeedsIfSent('a write succeeds', 'write', '2s')],
  until,
  swarm: { options: { conflicts: ['crdt', 'crdt', 'crdt', 'version-vectors', 'last-writer-wins'] } },
  check: readsWrittenValues,
};

export const stormyFailover: SystemDefinition = {
  name: 'multi-site/stormy-failover',
  summary: 'Random faults hit an active site, two passive sites and the load balancer in front of them.',
  teaches:
    'After the faults, all sites follow one active site and hold its data. The history is not checked, because each ' +
    'failover may lose acknowledged writes.',
  parts: {
    edge: { protocol: loadBalancer, uses: { backends: 'site' }, options: { timeoutMs: 200, ejectMs: 300 } },
    site: { protocol: multiSite, nodes: 3, options: { ...settling, topology: 'active-passive', failoverMs: 400 } },
  },
  clients: { count: 3, keys: 2, think, timeout: '300ms', operations: [{ request: 'read' }, { request: 'write' }] },
  progress: '2s',
  properties: bothAreServed('2s'),
  until,
  swarm: {},
};

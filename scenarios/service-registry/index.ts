import { serviceRegistry } from '../../protocols/service-registry/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { discoverySystem } from '../shared/discovery-system.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** The resolver does not cache, so every request shows the registry's current list. */
const uncached = discoverySystem({ ttlMs: 0 });

const instanceCrash: SystemDefinition = {
  ...uncached,
  name: 'service-registry/instance-crash',
  summary: 'A server crashes, stays listed until its lease expires, and is listed again after it restarts.',
  teaches: 'A crashed instance cannot deregister. The lease bounds the time for which it still receives requests.',
  faults: [{ do: 'crash', target: 'app-2', at: '1100ms', for: '1500ms' }],
  until: '4s',
};

const partitioned: SystemDefinition = {
  ...uncached,
  name: 'service-registry/partitioned',
  summary:
    'The registry cannot reach the servers, so all leases expire and every request fails, though no server is down.',
  teaches: 'A registry cannot tell a dead instance from an unreachable one, so its own partition can cause an outage.',
  faults: [{ do: 'partition', shape: { groups: [['registry'], ['app']] }, at: '1100ms', for: '1500ms' }],
  until: '4s',
};

const instance = (address: string) => ({ service: 'web', address });

const selfRegistration: SystemDefinition = {
  name: 'service-registry/self-registration',
  summary: 'Three instances register themselves. One renews its lease, one deregisters and one falls silent.',
  teaches: 'Deregistering takes effect at once. Silence takes effect only when the lease expires.',
  parts: { registry: { protocol: serviceRegistry } },
  network: { latency: '1ms' },
  script: [
    { at: '100ms', client: 'c1', request: 'register', args: instance('renews') },
    { at: '100ms', client: 'c2', request: 'register', args: instance('leaves') },
    { at: '100ms', client: 'c3', request: 'register', args: instance('silent') },
    { at: '200ms', client: 'c4', request: 'lookup', args: { service: 'web' } },
    { at: '300ms', client: 'c2', request: 'deregister', args: instance('leaves') },
    { at: '400ms', client: 'c4', request: 'lookup', args: { service: 'web' } },
    { at: '500ms', client: 'c1', request: 'register', args: instance('renews') },
    { at: '800ms', client: 'c4', request: 'lookup', args: { service: 'web' } },
  ],
  until: '1s',
  swarm: NO_ADDED_FAULTS,
};

const stormy: SystemDefinition = {
  parts: { ...uncached.parts, registry: { ...uncached.parts.registry, nodes: 2 } },
  name: 'service-registry/stormy',
  summary: 'Random faults hit two registries, the servers that they probe, and a resolver without a cache.',
  teaches: 'Each registry lists exactly the instances that it has heard from recently, and recovers without any disk.',
  clients: { count: 2, think: { exponential: { mean: '100ms' } }, operations: [{ request: 'work', args: {} }] },
  progress: '2s',
  until: '7s',
  swarm: {
    requests: ['register', 'deregister'].map((request) => ({ request, args: { service: 'app', address: 'app-1' } })),
  },
};

export const scenarios = [instanceCrash, partitioned, selfRegistration, stormy];

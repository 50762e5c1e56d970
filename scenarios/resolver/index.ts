import { raft } from '../../protocols/raft/protocol.js';
import { resolver } from '../../protocols/resolver/protocol.js';
import { serviceRegistry } from '../../protocols/service-registry/protocol.js';
import { ttl } from './experiments/ttl.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { discoverySystem } from '../shared/discovery-system.js';
import { linearizableStore } from '../shared/key-value-workload.js';

const deadAddress: SystemDefinition = {
  ...discoverySystem({ ttlMs: 3_000 }),
  name: 'resolver/dead-address',
  summary: 'A server crashes at 0.5 s and its lease expires at 1 s, but it gets a third of the requests until 3 s.',
  teaches:
    'A registry cannot withdraw an answer that a resolver has cached. Failover takes up to the lease plus the TTL.',
  faults: [{ do: 'crash', target: 'app-2', at: '500ms' }],
};

const registryCrash: SystemDefinition['faults'] = [{ do: 'crash', target: 'registry', at: '1s', for: '2s' }];

const registryDown: SystemDefinition = {
  ...discoverySystem({ ttlMs: 500 }),
  name: 'resolver/registry-down',
  summary: 'The registry is down for 2 s. Once the cached addresses expire, every request fails.',
  teaches: 'A short TTL gives fast failover, but makes every request depend on the registry.',
  faults: registryCrash,
};

const serveStale: SystemDefinition = {
  ...discoverySystem({ ttlMs: 500, serveStale: true }),
  name: 'resolver/serve-stale',
  summary: 'The registry is down for 2 s. The resolver keeps using the expired addresses, and no request fails.',
  teaches: 'Addresses change rarely, so an expired answer is usually better than none.',
  faults: registryCrash,
  availability: 1,
};

const stormy: SystemDefinition = {
  name: 'resolver/stormy',
  summary: 'Random faults hit two resolvers, their registry and the Raft group whose leader they look up.',
  teaches: 'A stale address delays or fails a request, but the store behind it stays linearizable.',
  parts: {
    dns: {
      protocol: resolver,
      nodes: 2,
      options: { ttlMs: 400, timeoutMs: 300 },
      uses: { backend: 'db', registry: 'registry' },
    },
    registry: { protocol: serviceRegistry, options: { probeMs: 300, leaseMs: 700 }, uses: { instances: 'db' } },
    db: { protocol: raft, nodes: 3, options: { snapshotAfter: 20 } },
  },
  clients: {
    count: 2,
    keys: 2,
    target: 'random',
    retry: true,
    think: { exponential: { mean: '100ms' } },
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  check: linearizableStore,
  progress: '2500ms',
  until: '7s',
  swarm: {},
};

export const scenarios = [deadAddress, registryDown, serveStale, stormy, ttl];

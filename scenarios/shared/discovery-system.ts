import { appServer } from '../../protocols/app-server/protocol.js';
import { resolver, type Resolver } from '../../protocols/resolver/protocol.js';
import { serviceRegistry } from '../../protocols/service-registry/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';

/** Clients that reach three servers through a resolver. The registry probes every 200 ms, and a lease lasts 600 ms. */
export function discoverySystem(options: Partial<Resolver['options']>) {
  return {
    parts: {
      dns: {
        protocol: resolver,
        options: { timeoutMs: 100, ...options },
        uses: { backend: 'app', registry: 'registry' },
      },
      registry: { protocol: serviceRegistry, uses: { instances: 'app' } },
      app: { protocol: appServer, nodes: 3, options: { serviceMs: 1, serviceTimes: 'constant' } },
    },
    network: { latency: '1ms' },
    clients: { count: 5, rate: 40, start: '50ms', operations: [{ request: 'work', args: {} }] },
    until: '5s',
  } satisfies Partial<SystemDefinition>;
}

/** The parts and the workload of the generic scenarios of the registry and the resolver. */
export const genericDiscovery = {
  parts: {
    dns: { protocol: 'resolver', uses: { backend: 'app', registry: 'registry' } },
    registry: { protocol: 'service-registry', uses: { instances: 'app' } },
    app: { protocol: 'app-server', nodes: 3 },
  },
  clients: { count: 3, operations: [{ request: 'work', args: {} }] },
  progress: '3s',
  until: '10s',
};

import type { AnyProtocol } from '../../engine/index.js';
import { appServer } from '../../protocols/app-server/protocol.js';
import { resolver } from '../../protocols/resolver/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';

/** Clients that ask random members for their lists. The property also makes every run of a storm reach its end. */
export const lookups = {
  clients: {
    count: 1,
    target: 'random',
    timeout: '200ms',
    think: { uniform: ['200ms', '400ms'] },
    operations: [{ request: 'lookup', args: {} }],
  },
  properties: [
    { property: 'eventually', name: 'a lookup succeeds', holds: { event: 'ok', name: 'lookup' }, within: '5s' },
  ],
} satisfies Partial<ScenarioInput>;

/** A resolver finds four servers through the agents on their machines. The second machine fails at 1 s. */
export function discoveryThrough(membership: AnyProtocol) {
  return {
    parts: {
      dns: {
        protocol: resolver,
        options: { ttlMs: 300, timeoutMs: 100, lookupTimeoutMs: 50, serveStale: true },
        uses: { backend: 'app', registry: 'agent' },
      },
      agent: { protocol: membership, nodes: 4, uses: { instances: 'app' } },
      app: { protocol: appServer, nodes: 4 },
    },
    clients: { count: 3, rate: 20, operations: [{ request: 'work', args: {} }] },
    faults: [{ do: 'crash', target: ['agent-2', 'app-2'], at: '1s' }],
    properties: [
      {
        property: 'eventuallyAlways',
        name: 'requests stop timing out',
        holds: { not: { event: 'info' } },
        within: '4s',
      },
    ],
    until: '6s',
  } satisfies Partial<SystemDefinition>;
}

/** The generic scenario of a membership protocol. */
export const genericMembership = {
  nodes: 5,
  options: { repairedAfterMs: 24_000 },
  clients: { count: 3, target: 'random', operations: [{ request: 'lookup', args: {} }] },
  progress: '5s',
  until: '30s',
} satisfies Partial<ScenarioInput>;

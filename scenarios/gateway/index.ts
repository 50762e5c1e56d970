import { appServer } from '../../protocols/app-server/protocol.js';
import { gateway, type Route } from '../../protocols/gateway/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { tailAtScale } from './experiments/tail-at-scale.js';
import type { PartDefinition, SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';

const readWrite = [{ request: 'read' }, { request: 'write' }];

function api(services: readonly string[], routes: readonly Route[], nodes = 1): PartDefinition {
  return { protocol: gateway, nodes, uses: { services: [...services] }, options: { routes, timeoutMs: 500 } };
}

/** A script entry in which the administrator, c5, sends all requests along one route. */
function setRoute(at: string, version: number, route: Route): NonNullable<SystemDefinition['script']>[number] {
  return { at, client: 'c5', request: 'setRoutes', args: { version, routes: [route] } };
}

/** An old and a new implementation of one service. They share a store, so traffic can move without moving data. */
const migration = {
  parts: {
    api: api(['monolith', 'service'], [{ to: 'monolith' }], 2),
    monolith: { protocol: appServer, uses: { backend: 'db' } },
    service: { protocol: appServer, uses: { backend: 'db' } },
    db: { protocol: raft, nodes: 3 },
  },
  clients: { count: 4, keys: 20, start: '500ms', target: 'random', operations: readWrite },
  check: { ...linearizableStore, leaveOut: ['setRoutes'] },
} satisfies Partial<SystemDefinition>;

/** Every variant sends the same half of the keys to `db`, through either implementation, and the rest to `other`. */
const half = (service: string): Route[] => [{ split: { [service]: 50, other: 50 } }];

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    name: 'gateway/routing',
    summary: 'A gateway sends each request to a service by its name or key prefix, and fans searches out to three.',
    teaches:
      'Clients see one API, and the first route that matches decides which service answers. A fan-out waits for its ' +
      'slowest service, unless waitFor lets it answer with fewer results.',
    parts: {
      api: api(
        ['carts', 'users', 'search'],
        [
          { request: 'work', fanOut: 'search' },
          { prefix: 'cart/', to: 'carts' },
          { prefix: 'user/', to: 'users' },
        ],
      ),
      carts: { protocol: raft, nodes: 3 },
      users: { protocol: raft, nodes: 3 },
      search: { protocol: appServer, copies: 3 },
    },
    clients: {
      count: 3,
      start: '500ms',
      operations: [
        { request: 'work', args: {} },
        ...['cart/1', 'user/1'].flatMap((key) => [
          { request: 'read', args: { key } },
          { request: 'write', args: { key, value: '$unique' } },
        ]),
      ],
    },
    check: { ...linearizableStore, leaveOut: ['work'] },
    until: '3s',
  },
  {
    name: 'gateway/split-by-key',
    summary: 'Two gateway nodes divide the keys evenly between two independent stores.',
    teaches:
      'A percentage of the keys is not the same as a percentage of the requests. If each request were routed at ' +
      'random, a read would often miss the store that holds the latest write.',
    parts: {
      api: api(['old', 'new'], [{ split: { old: 50, new: 50 } }], 2),
      old: { protocol: raft, nodes: 3 },
      new: { protocol: raft, nodes: 3 },
    },
    clients: { count: 3, keys: 6, start: '500ms', target: 'random', operations: readWrite },
    check: linearizableStore,
    until: '3s',
  },
  {
    ...migration,
    name: 'gateway/strangler',
    summary: 'Traffic moves from a monolith to a new service, is rolled back when that service fails, and moves again.',
    teaches:
      'A strangler migration replaces a system one route at a time, while the old system keeps running. The bad ' +
      'release harms only the keys that have moved, and the rollback is one change of routes, because both sides ' +
      'share the data.',
    script: [
      setRoute('1s', 1, { split: { monolith: 75, service: 25 } }),
      setRoute('2s', 2, { split: { monolith: 50, service: 50 } }),
      setRoute('3s', 3, { to: 'monolith' }),
      setRoute('4s', 4, { split: { monolith: 50, service: 50 } }),
      setRoute('5s', 5, { to: 'service' }),
    ],
    faults: [
      { do: 'upgrade', target: 'service', options: { version: 'v2', errorFraction: 0.8 }, at: '2500ms' },
      { do: 'upgrade', target: 'service', options: { version: 'v3', errorFraction: 0 }, at: '3500ms' },
      { do: 'stop', target: 'monolith', at: '5500ms' },
    ],
    latencyWindow: '500ms',
    until: '6500ms',
  },
  {
    ...migration,
    name: 'gateway/restart-after-rollback',
    summary: 'An administrator routes traffic away from a broken service, and the gateway then restarts.',
    teaches:
      'A change of routes must be stored. Otherwise, the next restart sends the traffic back to the broken service.',
    parts: {
      ...migration.parts,
      api: api(['monolith', 'service'], [{ to: 'service' }]),
      service: { ...migration.parts.service, options: { errorFraction: 0.8 } },
    },
    script: [setRoute('1s', 1, { to: 'monolith' })],
    faults: [{ do: 'crash', target: 'api', at: '1500ms', for: '10ms' }],
    until: '3s',
  },
  {
    ...migration,
    name: 'gateway/stormy',
    summary: 'Random faults hit two gateway nodes and their services, while administrators change the routes.',
    teaches:
      'Gateway nodes may disagree about the routes for a while. That is safe if every version leads a key to its data.',
    parts: {
      ...migration.parts,
      api: api(['monolith', 'service', 'other'], half('monolith'), 2),
      db: { protocol: raft, nodes: 3, options: { snapshotAfter: 20 } },
      other: { protocol: raft, nodes: 1, options: { snapshotAfter: 20 } },
    },
    clients: {
      count: 3,
      keys: 4,
      think: { exponential: { mean: '150ms' } },
      target: 'random',
      retry: true,
      operations: readWrite,
    },
    progress: '2s',
    until: '6s',
    swarm: {
      requests: ['service', 'monolith'].map((to) => ({
        request: 'setRoutes',
        args: { version: '$unique', routes: half(to) },
      })),
    },
  },
  tailAtScale,
];

import { appServer } from '../../protocols/app-server/protocol.js';
import { loadBalancer, type LoadBalancer } from '../../protocols/load-balancer/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { slowBackend } from './experiments/slow-backend.js';
import { twoChoices } from './experiments/two-choices.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

type Options = Partial<LoadBalancer['options']>;

/** A load balancer in front of three application servers. */
function pool(options: Options) {
  return {
    parts: {
      edge: { protocol: loadBalancer, uses: { backends: 'app' }, options: { timeoutMs: 200, ...options } },
      app: { protocol: appServer, nodes: 3 },
    },
    clients: { count: 6, think: '80ms', operations: [{ request: 'work', args: {} }] },
    until: '4s',
  } satisfies Partial<SystemDefinition>;
}

/** Load balancers in front of application servers that share a Raft store. */
function beforeRaft(balancers: number, options: Options) {
  return {
    edge: { protocol: loadBalancer, nodes: balancers, uses: { backends: 'app' }, options },
    app: { protocol: appServer, nodes: 3, uses: { backend: 'db' }, options: { timeoutMs: 300 } },
    db: { protocol: raft, nodes: 3 },
  } satisfies SystemDefinition['parts'];
}

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...pool({ policy: 'weighted', weights: { 'app-1': 4 } }),
    name: 'load-balancer/weighted',
    summary: 'Without faults, a server with weight 4 receives four times as many requests as each of the other two.',
    teaches: 'Weighted round robin spreads the turns of the large server evenly, instead of sending them in a burst.',
    availability: 1,
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...pool({ healthIntervalMs: 200, healthTimeoutMs: 100, ejectAfter: 0 }),
    name: 'load-balancer/server-crash',
    summary: 'One of three servers crashes. Active health checks take it out of rotation until it has restarted.',
    teaches:
      'A third of the requests time out until two probes in a row have failed. Set ' +
      'parts.edge.options.healthIntervalMs to 0, and they time out for as long as the server is down.',
    faults: [{ do: 'crash', target: 'app-2', at: '1s', for: '2s' }],
    availability: 0.95,
  },
  {
    ...pool({}),
    name: 'load-balancer/black-hole',
    summary: 'A server that fails every request at once attracts most of the traffic, until passive checks eject it.',
    teaches:
      'The broken server passes its health probes, and always has the fewest open connections. Only the outcomes of ' +
      'real requests reveal it. Set parts.edge.options.ejectOn to timeouts, and most requests fail.',
    parts: {
      edge: {
        protocol: loadBalancer,
        uses: { backends: ['app', 'broken'] },
        options: { policy: 'least-connections', ejectOn: 'errors' },
      },
      app: { protocol: appServer, nodes: 3, options: { serviceMs: 100 } },
      broken: { protocol: appServer, options: { serviceMs: 0, errorFraction: 1 } },
    },
    network: { latency: '1ms' },
    clients: { count: 40, rate: 100, operations: [{ request: 'work', args: {} }] },
    availability: 0.9,
    until: '3s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...pool({ policy: 'sticky', ejectAfter: 2 }),
    name: 'load-balancer/sticky-failover',
    summary: 'Each client stays on one server. When that server crashes, its clients move to the others.',
    teaches:
      'Affinity must give way to the health checks. The clients stay where they have moved, so the restarted server ' +
      'remains idle.',
    faults: [{ do: 'crash', target: 'app-2', at: '1s', for: '1s' }],
  },
  {
    name: 'load-balancer/retried-write',
    summary: 'A write takes effect, but its reply is lost. The proxy retries reads, and must not retry this write.',
    teaches:
      'A timeout does not mean that nothing happened. If the proxy passed the write to the next server, it would ' +
      'undo a later write that another client has already read.',
    parts: beforeRaft(1, { timeoutMs: 600, retries: 1, healthIntervalMs: 0 }),
    clients: { count: 2, timeout: '2s', operations: [] },
    script: [
      { at: '1s', client: 'c1', request: 'write', args: { key: 'x', value: 1 } },
      { at: '1150ms', client: 'c2', request: 'read', args: { key: 'x' } },
      { at: '1300ms', client: 'c2', request: 'write', args: { key: 'x', value: 2 } },
      { at: '2s', client: 'c2', request: 'read', args: { key: 'x' } },
    ],
    faults: [{ do: 'link', from: 'app', to: 'edge', rule: { loss: 1 }, at: '1s', for: '140ms' }],
    check: linearizableStore,
    until: '3s',
  },
  {
    name: 'load-balancer/stormy',
    summary: 'Random faults hit two load balancers, three servers and their Raft store, under every policy.',
    teaches:
      'The clients have no idempotency keys, so the store stays linearizable only if the proxy never repeats a write ' +
      'that may have happened, and never reports such a write as failed.',
    parts: beforeRaft(2, { timeoutMs: 250 }),
    clients: {
      count: 3,
      keys: 2,
      think: '80ms',
      target: 'random',

      operations: [{ request: 'read' }, { request: 'write' }],
    },
    check: linearizableStore,
    progress: '2s',
    until: '8s',
    // Without idempotency keys, a request that the network duplicates would take effect twice behind any proxy.
    swarm: { duplicates: false, options: true },
  },
  slowBackend,
  twoChoices,
];

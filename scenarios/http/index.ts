import { appServer } from '../../protocols/app-server/protocol.js';
import { http, type Http } from '../../protocols/http/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { lossExperiment } from './experiments/loss.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { bothAreServed, read, write } from '../caching/workload.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

function site(options: Partial<Http['options']>): SystemDefinition['parts'] {
  return {
    web: { protocol: http, nodes: ['www', 'laptop', 'phone'], uses: { backend: 'db' }, options },
    db: { protocol: raft },
  };
}

const fetch = (atMs: number, client: string) => ({
  at: `${atMs}ms`,
  client,
  request: 'work',
  args: {},
  target: 'phone',
});

function losesRequests(options: Partial<Http['options']>, serviceMs = 0) {
  return {
    parts: {
      web: { protocol: http, nodes: ['www', 'phone'], uses: { backend: 'app' }, options },
      app: { protocol: appServer, options: { serviceMs, serviceTimes: 'constant' } },
    },
    network: { latency: '20ms' },
    availability: 1,
    expects: { violation: 'availability' },
    until: '3s',
  } satisfies Partial<SystemDefinition>;
}

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    name: 'http/head-of-line',
    summary:
      'One response is lost. HTTP/2 holds back three later responses that have arrived, until it is retransmitted.',
    teaches:
      'The streams of HTTP/2 share one ordered connection, so one loss delays them all. With --set ' +
      'parts.web.options.version=http3, or with http1, only the lost response is late.',
    parts: {
      web: { protocol: http, nodes: ['www', 'phone'], uses: { backend: 'app' } },
      app: { protocol: appServer, options: { serviceMs: 0 } },
    },
    network: { latency: '5ms' },
    script: [fetch(100, 'c1'), ...[0, 1, 2, 3].map((i) => fetch(300 + 20 * i, `c${i + 1}`))],
    faults: [{ do: 'link', from: 'www', to: 'phone', rule: { loss: 1 }, at: '315ms', for: '10ms' }],
    properties: [
      { property: 'always', name: 'no response waits for another', holds: { not: { mark: 'head-of-line-blocked' } } },
    ],
    expects: { violation: 'no response waits for another' },
    until: '700ms',
  },
  {
    name: 'http/late-response',
    summary: 'An HTTP/1.1 request times out. The device closes its connection, so the late response is discarded.',
    teaches:
      'An HTTP/1.1 response does not say which request it answers. With --bug reuses-after-timeout, the read of y is ' +
      'sent on the same connection, and returns the value of x.',
    parts: site({ version: 'http1', timeoutMs: 300 }),
    script: [write(500, 'c1', 'phone', 1), read(800, 'c1', 'phone'), read(1_150, 'c2', 'phone', 'y')],
    faults: [{ do: 'link', from: 'www', to: 'phone', rule: { hold: true }, at: '750ms', for: '450ms' }],
    check: linearizableStore,
    until: '2s',
  },
  {
    name: 'http/broken-connection',
    summary: 'A connection breaks after the server has executed a write. The device reports an unknown outcome.',
    teaches:
      'Retransmission is safe within a connection, because the receiver discards duplicates. A new connection has no ' +
      'such memory. With --bug resends-after-reset, the write of 2 is executed again, and overwrites the later 3.',
    parts: site({ retransmitMs: 500 }),
    script: [
      write(500, 'c1', 'phone', 1),
      write(800, 'c1', 'phone', 2),
      read(900, 'c2', 'laptop'),
      write(1_050, 'c2', 'laptop', 3),
      read(1_700, 'c2', 'phone'),
    ],
    faults: [
      { do: 'link', from: 'www', to: 'phone', rule: { loss: 1 }, at: '750ms', for: '500ms' },
      { do: 'crash', target: 'www', at: '1200ms', for: '20ms' },
    ],
    check: linearizableStore,
    until: '2s',
  },
  {
    name: 'http/keep-alive-race',
    summary: 'The server closes an idle connection while the next request is on its way, so that request is reset.',
    teaches:
      'An HTTP/1.1 client cannot tell whether the request was executed. With --set ' +
      'parts.web.options.deviceIdleMs=400, the device drops the connection first. With --set ' +
      'parts.web.options.version=http2, GOAWAY tells the device that it can safely send the request again.',
    ...losesRequests({ version: 'http1', gracefulClose: true, idleMs: 500, deviceIdleMs: 6_000 }),
    script: [fetch(100, 'c1'), fetch(735, 'c1')],
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'http/dead-connection',
    summary: 'A NAT forgets an idle HTTP/2 connection. The device keeps using it, and every request times out.',
    teaches:
      'A timeout abandons only its stream, so the connection stays in the pool until TCP gives up. HTTP/1.1 would ' +
      'lose one request. With --set parts.web.options.pingMs=300, pings keep the connection open and test it.',
    ...losesRequests({ natIdleMs: 500, timeoutMs: 300, retransmitsMax: 15 }),
    script: [100, 1_000, 1_400, 1_800, 2_200].map((atMs) => fetch(atMs, 'c1')),
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'http/pool-exhausted',
    summary: 'Six slow requests occupy all HTTP/1.1 connections, so two more time out although the server has room.',
    teaches:
      'The wait for a connection counts towards the timeout, and the server cannot see it. With --set ' +
      'parts.web.options.connectionsMax=8, or with --set parts.web.options.version=http2, no request waits.',
    ...losesRequests({ version: 'http1', timeoutMs: 800 }, 500),
    script: Array.from({ length: 8 }, (_, i) => fetch(100, `c${i + 1}`)),
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'http/stormy',
    summary: 'Random faults hit two devices, the server, a store and the network. The HTTP version varies by seed.',
    teaches:
      'The clients use no sessions, so the store cannot recognize a duplicate. The history stays linearizable only ' +
      'if the transport executes each request at most once, and returns each response to the right request.',
    parts: site({ retransmitMs: 30, retransmitsMax: 2, timeoutMs: 300, idleMs: 1_000 }),
    network: { loss: 0.02 },
    clients: {
      count: 4,
      keys: 2,
      target: { nodes: ['laptop', 'phone'] },
      timeout: '400ms',
      think: { exponential: { mean: '100ms' } },
      // A compare-and-set that is executed twice reports a failure although it took effect, so it exposes duplicates.
      operations: [{ request: 'read', weight: 2 }, { request: 'write' }, { request: 'cas', weight: 2 }],
    },
    check: linearizableStore,
    progress: '2s',
    properties: bothAreServed('2s'),
    until: '5s',
    swarm: {
      options: {
        'web/version': ['http1', 'http1', 'http2', 'http3'],
        'web/connectionsMax': [1, 2],
        'web/streamsMax': [2, 100],
      },
    },
  },
  lossExperiment,
];

import type { Experiment } from '../../harness/experiment/experiment.js';
import { appServer } from '../../protocols/app-server/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { rateLimiter, type RateLimiter } from '../../protocols/rate-limiter/protocol.js';
import { bursts } from './experiments/bursts.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

type Options = Partial<RateLimiter['options']>;

const app = { protocol: appServer, options: { serviceMs: 1, serviceTimes: 'constant' } };
const exact = { clocks: true, network: { latency: '1ms' } } as const;

function local(options: Options, nodes = 1): SystemDefinition['parts'] {
  return { limiter: { protocol: rateLimiter, nodes, options, uses: { backend: 'app' } }, app };
}

function shared(options: Options): SystemDefinition['parts'] {
  return {
    limiter: { protocol: rateLimiter, nodes: 2, options, uses: { backend: 'app', store: 'db' } },
    app,
    db: { protocol: raft, nodes: 1 },
  };
}

/** Sends one request at each time, in milliseconds, each from its own client and to the limiters in turn. */
function requestsAt(times: readonly number[], limiters = 1): NonNullable<SystemDefinition['script']> {
  return times.map((at, i) => ({
    at: `${at}ms`,
    client: `c${i + 1}`,
    request: 'work',
    args: {},
    target: `limiter-${(i % limiters) + 1}`,
  }));
}

function series(count: number, first: number, step: number): number[] {
  return Array.from({ length: count }, (_, i) => first + i * step);
}

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...exact,
    name: 'rate-limiter/window-boundary',
    summary: 'A fixed window with a limit of 5 per second admits 10 requests in 110 ms.',
    teaches:
      'The counter starts again at each window boundary, so a burst that straddles one gets the limit twice. A ' +
      'sliding log admits 5 of the same requests.',
    parts: local({ algorithm: 'fixed-window', limit: 5 }),
    script: requestsAt(series(14, 935, 10)),
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...exact,
    name: 'rate-limiter/smoothing',
    summary: 'A leaky bucket turns a burst of 8 requests into one request every 100 ms, and refuses 2 of them.',
    teaches: 'A leaky bucket protects its backend from bursts, and its callers pay with the time spent in its queue.',
    parts: local({ algorithm: 'leaky-bucket', limit: 10, queueMax: 5 }),
    script: requestsAt(series(8, 100, 1)),
    until: '1s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...exact,
    name: 'rate-limiter/local-limits',
    summary: 'Two limiters without a store each allow 3 requests per second, so together they admit 6.',
    teaches: 'A local limit costs no round trip, but the total grows with the number of limiters.',
    parts: local({ algorithm: 'sliding-log', limit: 3 }, 2),
    script: requestsAt(series(8, 1_000, 1), 2),
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...exact,
    name: 'rate-limiter/two-limiters',
    summary: 'Two limiters share a limit of 3 requests per second, and receive 8 requests at almost the same time.',
    teaches:
      'Both limiters read the same state. With compare-and-set, one update fails and is decided again, so 3 requests ' +
      'pass. With the bug read-then-write, the second write erases the first, and more pass.',
    parts: shared({ algorithm: 'sliding-log', limit: 3 }),
    script: requestsAt(series(8, 1_000, 1), 2),
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...exact,
    name: 'rate-limiter/skewed-clocks',
    summary: 'Two limiters share a token bucket, and the clock of one is 200 ms behind.',
    teaches:
      'The time in a shared state must never decrease. If the slow limiter stored its own time, the other would earn ' +
      'the tokens for the same 200 ms again on every request.',
    parts: shared({ limit: 10, burst: 3 }),
    clocks: { offsetMax: 0, driftPpmMax: 0, perNode: { 'limiter-2': { offset: -200_000 } } },
    script: requestsAt(series(20, 1_000, 20), 2),
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'rate-limiter/stormy',
    summary: 'Random faults hit two limiters and the Raft group that holds their shared limit and the clients’ data.',
    teaches: 'Faults make a shared limiter refuse more requests, but no algorithm admits more than its bound.',
    parts: {
      limiter: {
        protocol: rateLimiter,
        nodes: 2,
        options: { limit: 4, windowMs: 400, queueMax: 3, timeoutMs: 300 },
        uses: { backend: 'db', store: 'db' },
      },
      db: { protocol: raft, nodes: 3, options: { snapshotAfter: 20 } },
    },
    clients: {
      count: 3,
      keys: 2,
      target: 'random',
      retry: true,
      think: { exponential: { mean: '100ms' } },
      operations: [{ request: 'read' }, { request: 'write' }],
    },
    check: linearizableStore,
    progress: '2s',
    until: '6s',
    swarm: { options: true },
  },
  bursts,
];

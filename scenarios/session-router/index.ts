import { primaryBackup } from '../../protocols/primary-backup/protocol.js';
import { sessionRouter, type SessionRouter } from '../../protocols/session-router/protocol.js';
import { zab } from '../../protocols/zab/protocol.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import { readLatency } from './experiments/read-latency.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { bothAreServed, read, write } from '../caching/workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** A router in front of the primary db-1 and two asynchronous replicas, which are behind by the given times. */
function lagging(options: Partial<SessionRouter['options']>, lags: readonly [string, string]) {
  return {
    parts: {
      router: { protocol: sessionRouter, uses: { store: 'db' }, options: { replicas: ['db-2', 'db-3'], ...options } },
      db: {
        protocol: primaryBackup,
        nodes: 3,
        options: { primary: 'db-1', mode: 'asynchronous', failover: 'manual', fencing: 'none', readMode: 'replica' },
      },
    },
    network: { latency: '1ms', links: lags.map((latency, i) => ({ from: 'db-1', to: `db-${i + 2}`, latency })) },
    clients: { count: 2, retry: true, operations: [] },
    until: '3s',
  } satisfies Partial<SystemDefinition>;
}

/** A user posts at 1.5 s, and reloads the page 20 ms and 300 ms later. */
const postAndReload = {
  script: [write(1_500, 'c1', 'router', 1, 'post'), ...[1_520, 1_800].map((at) => read(at, 'c1', 'router', 'post'))],
  check: { consistency: 'read-your-writes', model: 'kv' },
} satisfies Partial<SystemDefinition>;

/** c1 reads the post of c2 at db-2, which then crashes. db-3 does not have the post yet. */
const replicaCrash = {
  script: [1_400, 1_600, 1_700]
    .map((at) => read(at, 'c1', 'router', 'post'))
    .concat(write(1_500, 'c2', 'router', 1, 'post')),
  faults: [{ do: 'crash', target: 'db-2', at: '1650ms' }],
  check: { consistency: 'monotonic-reads', model: 'kv' },
} satisfies Partial<SystemDefinition>;

const reload = { request: 'read', think: { exponential: { mean: '60ms' } } } as const;

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...lagging({ reads: 'random' }, ['100ms', '100ms']),
    ...postAndReload,
    name: 'session-router/missing-post',
    summary:
      'A user posts and reloads the page. The read goes to a replica that is 100 ms behind, so the post is missing.',
    teaches:
      'Asynchronous replicas do not give read-your-writes. With --set parts.router.options.reads=sticky, the post is ' +
      'still missing. With sticky-primary, token or primary, the user sees it.',
    expects: { violation: 'read-your-writes' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...lagging({ reads: 'sticky-primary', pinMs: 200 }, ['500ms', '500ms']),
    ...postAndReload,
    name: 'session-router/long-lag',
    summary: 'A session reads from the primary for 200 ms after a write, but the replicas are 500 ms behind.',
    teaches:
      'The user sees the post at first, and then it disappears. A fixed time gives read-your-writes only while the ' +
      'lag stays below it. session-router/version-token shows the fix.',
    expects: { violation: 'read-your-writes' },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...lagging({}, ['500ms', '500ms']),
    ...postAndReload,
    name: 'session-router/version-token',
    summary: 'The same lag as in session-router/long-lag, but the session has a version token. The user sees the post.',
    teaches:
      'Each read waits 50 ms for its replica to reach the token, and then goes to the primary. With --bug ' +
      'drops-token-after-wait, it goes to the replica anyway.',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...lagging({ reads: 'sticky' }, ['10ms', '600ms']),
    ...replicaCrash,
    name: 'session-router/sticky-failover',
    summary:
      'The replica of a sticky session crashes. The next one is further behind, so a post that the user saw vanishes.',
    teaches:
      'A sticky session has monotonic reads only as long as its replica stays up. session-router/token-failover ' +
      'shows the fix.',
    expects: { violation: 'monotonic-reads' },
  },
  {
    ...lagging({}, ['10ms', '600ms']),
    ...replicaCrash,
    name: 'session-router/token-failover',
    summary:
      'The same crash as in session-router/sticky-failover, but the token keeps the session off the stale replica.',
    teaches:
      'A token covers what the session has read, as well as what it has written. With --bug ' +
      'fails-over-without-token, the session loses its token when it moves.',
  },
  {
    name: 'session-router/stormy',
    summary: 'Random faults hit two routers with version tokens, a Zab store with local reads, and the network.',
    teaches:
      'All four session guarantees hold through replica failovers, new leaders, router restarts and evicted ' +
      'sessions. The history is not linearizable, because a session may miss the recent writes of other sessions.',
    parts: {
      router: {
        protocol: sessionRouter,
        nodes: 2,
        uses: { store: 'db' },
        options: { replicas: ['db-1', 'db-2'], pollMs: 40, replicaTimeoutMs: 50 },
      },
      db: { protocol: zab, nodes: 3, options: { reads: 'local', tickMs: 150, syncLimit: 3, initLimit: 4 } },
    },
    // db-2 applies writes late, and sessions keep failing over to it because some of the replicas' replies are lost.
    network: {
      links: [
        { from: 'db', to: 'db-2', types: ['COMMIT'], latency: { uniform: ['150ms', '300ms'] } },
        { from: ['db-1', 'db-2'], to: 'router', loss: 0.1 },
      ],
    },
    // The fuzzer would scale the disks to the slow link, and syncs of 400 ms keep Zab from electing a leader.
    disk: { syncLatency: '1ms', torn: 0.5 },
    clients: {
      count: 3,
      retry: true,
      think: { exponential: { mean: '100ms' } },
      operations: [{ request: 'write', then: [reload, reload, reload] }],
    },
    check: { consistency: 'session', model: 'kv' },
    progress: '2s',
    properties: bothAreServed('2s'),
    until: '4s',
    swarm: { options: { 'router/waitMs': [0, 50], 'router/sessionsMax': [1, 1_000] } },
  },
  readLatency,
];

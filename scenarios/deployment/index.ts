import { appServer, type AppServer } from '../../protocols/app-server/protocol.js';
import { deployment, type Deployment } from '../../protocols/deployment/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import { strategies } from './experiments/strategies.js';
import type { Experiment } from '../../harness/experiment/experiment.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

type Options = Partial<Deployment['options']>;
type ServerOptions = Partial<AppServer['options']>;

const uses = { old: 'stable', new: 'next' };
const work = [{ request: 'work', args: {} }];

/** Two versions with three instances each. `next` has the options of the new one, and `both` the shared ones. */
function versions(options: Options, next: ServerOptions = {}, both: ServerOptions = {}) {
  return {
    parts: {
      deploy: { protocol: deployment, uses, options },
      stable: { protocol: appServer, nodes: 3, options: both },
      next: { protocol: appServer, nodes: 3, options: { version: 'v2', ...both, ...next } },
    },
    clients: { count: 20, rate: 60, operations: work },
    until: '5s',
  } satisfies Partial<SystemDefinition>;
}

/** Two versions that share a Raft store. */
function beforeRaft(instances: number, options: Options) {
  const server = { protocol: appServer, nodes: instances, uses: { backend: 'db' } };
  return {
    deploy: { protocol: deployment, uses, options },
    stable: { ...server, options: { timeoutMs: 300 } },
    next: { ...server, options: { timeoutMs: 300, version: 'v2' } },
    db: { protocol: raft, nodes: 3 },
  } satisfies SystemDefinition['parts'];
}

const losesRequests = { availability: 1, expects: { violation: 'availability' } };

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  {
    ...versions({ strategy: 'rolling' }),
    name: 'deployment/rolling',
    summary: 'A rolling update replaces three instances one at a time, and no request fails.',
    teaches:
      'An old instance stops only when the previous replacement is ready. The update needs no spare machines, but a ' +
      'third of the capacity is missing while it runs.',
    availability: 1,
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...versions({ strategy: 'recreate' }),
    name: 'deployment/recreate',
    summary: 'All old instances stop before the new ones start, so every request fails for half a second.',
    teaches: 'Recreate is the only strategy under which two versions never run together. The price is downtime.',
    availability: 0.75,
    until: '3s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...versions({ strategy: 'canary', canarySteps: [0.25] }, { errorFraction: 0.6 }),
    name: 'deployment/bad-canary',
    summary: 'A new version that fails 60% of its requests gets a quarter of the traffic, and is rolled back.',
    teaches:
      'The bad version passes its readiness probe, so only real requests reveal it. Set ' +
      'parts.deploy.options.strategy to blue-green or rolling to see the same version harm several times as many ' +
      'requests.',
    availability: 0.9,
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...versions({ strategy: 'canary', canarySteps: [0.05] }, { errorFraction: 1 }),
    name: 'deployment/quiet-canary',
    summary: 'A broken canary gets so few requests that the analysis cannot decide, and the rollout waits.',
    teaches:
      'A canary that nobody calls has no errors. An analysis must demand a minimum number of answers, or it promotes ' +
      'any version that is released at night.',
    clients: { count: 5, rate: 5, operations: work },
    until: '8s',
  },
  {
    name: 'deployment/shadow-writes',
    summary: 'Shadow traffic reaches a new version that shares the store, so one append takes effect twice.',
    teaches:
      'Discarding the answer to a mirrored request does not discard its effect. Set ' +
      'parts.deploy.options.mirroredRequests to ["read"], or give the new version a store of its own.',
    parts: beforeRaft(1, { strategy: 'shadow', startAfterMs: 0 }),
    clients: { count: 1, operations: [] },
    script: [
      { at: '1s', client: 'c1', request: 'append', args: { key: 'cart', value: 1 } },
      { at: '1500ms', client: 'c1', request: 'read', args: { key: 'cart' } },
    ],
    check: linearizableStore,
    expects: { violation: 'linearizable' },
    until: '2s',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...versions({ endpointDelayMs: 200 }),
    ...losesRequests,
    name: 'deployment/termination-race',
    summary:
      'Each old instance closes its listener 200 ms before the router removes it, so a good rollout drops requests.',
    teaches:
      'Kubernetes signals a pod and updates the routers at the same time, so a graceful shutdown is not enough. With ' +
      '--set parts.deploy.options.preStopMs=300, the instance keeps accepting requests until none is sent to it.',
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...versions(
      { endpointDelayMs: 200, preStopMs: 250, gracePeriodMs: 300 },
      {},
      { serviceMs: 250, serviceTimes: 'constant', threads: 50 },
    ),
    ...losesRequests,
    name: 'deployment/grace-period',
    summary: 'The preStop hook uses most of the grace period, so old instances are killed with requests in progress.',
    teaches:
      'The grace period includes the hook, and must cover the slowest request as well. With --set ' +
      'parts.deploy.options.gracePeriodMs=600, every request is completed.',
    clients: { count: 50, rate: 60, operations: work },
    swarm: NO_ADDED_FAULTS,
  },
  {
    ...versions(
      { autoRollback: false, readyTimeoutMs: 500 },
      {},
      { serviceMs: 44, serviceTimes: 'constant', threads: 1, queueMax: 10 },
    ),
    ...losesRequests,
    name: 'deployment/stalled',
    summary: 'The new version never becomes ready. The rollout stalls, and the two remaining instances are overloaded.',
    teaches:
      'Kubernetes reports a stalled rollout, but does not undo it. With --set parts.deploy.options.maxUnavailable=0 ' +
      '--set parts.deploy.options.maxSurge=1, no old instance stops before a new one is ready.',
    clients: { count: 50, rate: 60, operations: work },
    faults: [{ do: 'crash', target: 'next', at: 0 }],
    until: '7s',
  },
  {
    name: 'deployment/stormy',
    summary: 'Random faults hit a rollout, its two versions and their Raft store.',
    teaches:
      'The controller resumes its rollout or rollback after a crash. It always keeps enough instances ready, ' +
      'promotes only on evidence, and leaves the store linearizable.',
    parts: beforeRaft(3, { startAfterMs: 200, startupMs: 150, analysisMs: 300, samplesMin: 2, timeoutMs: 400 }),
    clients: { count: 3, keys: 2, think: '80ms', retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
    check: linearizableStore,
    progress: '2s',
    until: '8s',
    swarm: { options: true },
  },
  strategies,
];

import type { Experiment } from '../../harness/experiment/experiment.js';
import { oscillation } from './experiments/oscillation.js';
import { recovery } from './experiments/recovery.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { cluster, work, WORKERS } from './cluster.js';
import { eachReply } from '../shared/reply-checks.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

const namesItsPod = eachReply('a pod answers from one worker', ['work'], ({ node, output }, all) => {
  if (output.worker !== node) return `but ${node} answered`;
  const { worker } = all.find((other) => other.output?.pod === output.pod)!.output;
  return worker === node ? null : `but that pod has answered from ${worker}`;
});

type Property = NonNullable<SystemDefinition['properties']>[number];

function converges(within: string): Property {
  return { property: 'eventually', name: 'all replicas are ready', holds: { mark: 'converged' }, within };
}

const workerCrash: SystemDefinition = {
  name: 'orchestrator/worker-crash',
  summary: 'A worker dies. The controller replaces its pod, the scheduler places it, and another worker starts it.',
  teaches:
    'No node is told about the crash, and no node sends a message to another. Each notices a difference between the ' +
    'desired and the observed state in the store, and removes it. orchestrator/recovery measures how long that takes.',
  parts: cluster({}, 3),
  clients: { count: 2, target: 'random', retry: true, start: '1200ms', think: '200ms', operations: work },
  faults: [{ do: 'crash', target: 'w1', at: '1500ms' }],
  properties: [
    {
      property: 'eventually',
      name: 'a replacement is ready',
      holds: { mark: 'pod-ready', detail: { pod: 'p4' } },
      within: '2100ms',
    },
  ],
  until: '3700ms',
};

const staleCache: SystemDefinition = {
  name: 'orchestrator/stale-cache',
  summary: 'The controller does not yet see the three pods that it has created, so it creates three more.',
  teaches:
    'A level-triggered controller acts on the difference between the desired state and its cache. Until the cache ' +
    'shows its writes, it sees the same difference again. orchestrator/expectations shows the fix.',
  parts: cluster({ cacheDelayMs: 900, expectations: false }),
  expects: { violation: 'No Surplus Pods' },
  until: '4s',
  swarm: NO_ADDED_FAULTS,
};

const expectations: SystemDefinition = {
  name: 'orchestrator/expectations',
  summary: 'The same slow cache as in orchestrator/stale-cache, but the controller waits until it sees its own writes.',
  teaches:
    'The controller remembers what it expects to see, and does nothing until its cache shows it. With --bug ' +
    'expectations-expire, it gives up waiting too soon, and the surplus pods are back.',
  parts: cluster({ cacheDelayMs: 900 }),
  properties: [converges('4s')],
  until: '4s',
  swarm: NO_ADDED_FAULTS,
};

const partitionedWorker: SystemDefinition = {
  name: 'orchestrator/partitioned-worker',
  summary: 'A worker is cut off from the store. Its pod is replaced but keeps running, so one replica runs twice.',
  teaches:
    'The controller cannot tell a dead worker from an unreachable one. The replica count is therefore a goal, not a ' +
    'limit. A service that must have only one active instance needs a lease and fencing tokens as well.',
  parts: cluster({ replicas: 1 }),
  faults: [{ do: 'partition', shape: { groups: [['w1'], ['store']] }, at: '1500ms', for: '2s' }],
  properties: [
    {
      property: 'mutual exclusion',
      name: 'at most one replica runs',
      enter: { mark: 'pod-ready' },
      leave: { mark: 'pod-stopped' },
    },
  ],
  expects: { violation: 'at most one replica runs' },
  until: '4500ms',
};

const autoscalerRestart: SystemDefinition = {
  name: 'orchestrator/autoscaler-restart',
  summary: 'Load raises the replica count. The autoscaler restarts as the load ends, and still waits to scale down.',
  teaches:
    'The stabilisation window is kept in memory, so a restarted autoscaler begins it with the current size. With ' +
    '--bug forgets-recommendations, the first low reading removes the pods at once.',
  parts: cluster({ replicas: 1, syncMs: 330, autoscale: true, scaleMs: 1_000, stabilisationMs: 2_000, serviceMs: 100 }),
  clients: { count: 4, target: 'random', start: '1s', stop: '3s', think: '100ms', operations: work },
  faults: [{ do: 'crash', target: 'autoscaler', at: '3100ms', for: '700ms' }],
  properties: [{ property: 'eventually', name: 'it scales down', holds: { mark: 'scaled-down' }, within: '3200ms' }],
  until: '7100ms',
};

const crashLoop: SystemDefinition = {
  name: 'orchestrator/crash-loop',
  summary: 'A pod needs 500 ms to start, but its liveness probe kills it after 300 ms. It never becomes ready.',
  teaches:
    'A liveness probe cannot tell a slow start from a deadlock, and each restart waits twice as long as the last. ' +
    'With --set parts.cluster.options.startupThreshold=10, a startup probe gives the pod a second.',
  parts: cluster({ replicas: 1, startMs: 500, probeMs: 100 }),
  properties: [converges('3s')],
  expects: { violation: 'all replicas are ready' },
  until: '4s',
  swarm: NO_ADDED_FAULTS,
};

const livenessCascade: SystemDefinition = {
  name: 'orchestrator/liveness-cascade',
  summary: 'Busy pods answer their liveness probes late and are killed. Their load then brings down the others.',
  teaches:
    'A restart does not cure overload: it removes capacity, and a pod that returns alone gets all the requests. With ' +
    '--set parts.cluster.options.probeTimeoutMs=1000, the same pods serve every request.',
  parts: cluster({ serviceMs: 50, probeMs: 100, probeTimeoutMs: 150 }),
  clients: { count: 12, target: 'random', start: '1500ms', think: '50ms', operations: work },
  availability: 0.9,
  expects: { violation: 'availability' },
  until: '4s',
  swarm: NO_ADDED_FAULTS,
};

const outOfMemory: SystemDefinition = {
  name: 'orchestrator/out-of-memory',
  summary: 'A burst of ten requests exceeds the memory limit of a pod, which is killed and loses all of them.',
  teaches:
    'A memory limit does not slow a pod down, so the pod must limit its own queue. With --set ' +
    'parts.cluster.options.queueMax=7, it rejects two requests and serves eight.',
  parts: cluster({ replicas: 1, serviceMs: 50, memoryLimitMb: 256, requestMb: 32 }),
  script: Array.from({ length: 10 }, (_, i) => ({ ...work[0]!, at: '1500ms', client: `c${i + 1}`, target: 'w1' })),
  availability: 0.8,
  expects: { violation: 'availability' },
  until: '2500ms',
  swarm: NO_ADDED_FAULTS,
};

const stormy: SystemDefinition = {
  name: 'orchestrator/stormy',
  summary: 'Random faults hit the control plane, the workers and the Raft store while the autoscaler follows the load.',
  teaches:
    'Whatever is lost or late, the controller creates no surplus pod and the scheduler overfills no worker. Once the ' +
    'faults end, all replicas become ready.',
  parts: cluster(
    {
      autoscale: true,
      replicasMax: 4,
      podsPerWorker: 2,
      syncMs: 400,
      missedHeartbeats: 2,
      startMs: 50,
      serviceMs: 250,
      scaleMs: 600,
      stabilisationMs: 2_400,
    },
    3,
  ),
  clients: {
    count: 2,
    target: { nodes: WORKERS },
    start: '800ms',
    think: { exponential: { mean: '100ms' } },
    operations: [...work, { request: 'scale', args: { replicas: 4 }, times: 1 }],
  },
  progress: '3s',
  // With the slow cache, a restart and each change of the replica count take about 1.5 s. Allow for two changes.
  properties: [converges('4500ms')],
  until: '7s',
  swarm: {
    options: { 'cluster/cacheDelayMs': [0, 450], 'cluster/metricDelayMs': [0, 600] },
  },
  check: namesItsPod,
};

export const scenarios: readonly (SystemDefinition | Experiment)[] = [
  workerCrash,
  staleCache,
  expectations,
  partitionedWorker,
  autoscalerRestart,
  crashLoop,
  livenessCascade,
  outOfMemory,
  stormy,
  recovery,
  oscillation,
];

import { invariant, type Invariant } from '../../engine/index.js';
import { podsOn } from './cluster-state.js';
import { CONTROL_PLANE, windowLength, type Orchestrator } from './shape.js';

// Every cached state was once the value in the store, so the first two invariants check each version that a node sees.

const noSurplusPods: Invariant<Orchestrator> = invariant({
  name: 'No Surplus Pods',
  says: 'The controller creates a pod only if the store has fewer pods than the controller wants.',
  source: 'Kubernetes, ControllerExpectations in pkg/controller/controller_utils.go',
  memory: () => ({ version: 0, sawPod: false }),
  vacuous: ({ sawPod }) => (sawPod ? null : 'no pod was created'),
  afterStep(memory, { volatile: { cache } }) {
    if (cache === null || cache.version <= memory.version) return null;
    memory.version = cache.version;
    memory.sawPod ||= cache.pods.length > 0;
    const surplus = cache.pods.find(({ createdFor }, older) => older >= createdFor);
    if (surplus === undefined) return null;
    const { name, createdFor } = surplus;
    return `the store has ${cache.pods.length} pods: ${name} was created when only ${createdFor} were wanted`;
  },
});

const podsFit: Invariant<Orchestrator> = invariant({
  name: 'Pods Fit',
  says: 'No more than podsPerWorker pods are bound to a worker.',
  source: 'Kubernetes documentation, Kubernetes Scheduler: filtering',
  memory: () => ({ version: 0, sawBinding: false }),
  vacuous: ({ sawBinding }) => (sawBinding ? null : 'no pod was bound'),
  afterStep(memory, { options, volatile: { cache } }) {
    if (cache === null || cache.version <= memory.version) return null;
    memory.version = cache.version;
    for (const { worker } of cache.pods) {
      if (worker === null) continue;
      memory.sawBinding = true;
      const { length } = podsOn(cache, worker);
      if (length > options.podsPerWorker)
        return `${length} pods are bound to ${worker}, which has room for ${options.podsPerWorker}`;
    }
    return null;
  },
});

const noMassEviction: Invariant<Orchestrator> = invariant({
  name: 'No Mass Eviction',
  says: 'While the heartbeats of all workers are missing, the controller deletes pods only to scale down.',
  source: 'Kubernetes documentation, Nodes: rate limits on eviction',
  memory: () => ({ deleting: [] as string[], sawOutage: false }),
  vacuous: ({ sawOutage }) => (sawOutage ? null : 'the workers were never all lost at once'),
  afterStep(memory, { id, members, options, volatile: { role, cache, writes, heartbeats } }) {
    if (role !== 'controller' || cache === null) return null;
    const deleting = writes.flatMap(({ changes }) =>
      changes.flatMap((one) => (one.kind === 'delete' ? [one.pod] : [])),
    );
    const added = deleting.filter((pod) => !memory.deleting.includes(pod));
    memory.deleting = deleting;
    const silent = [...heartbeats.values()].filter(({ misses }) => misses >= options.missedHeartbeats).length;
    if (silent < members.length - CONTROL_PLANE.length) return null;
    memory.sawOutage = true;
    if (added.length <= Math.max(0, cache.pods.length - cache.replicas)) return null;
    return `${id} evicts ${added.join(' and ')}, although all ${silent} workers look lost`;
  },
});

const stableScaleDown: Invariant<Orchestrator> = invariant({
  name: 'Stable Scale-Down',
  says: 'The autoscaler never scales down below a recommendation in its window, even one from before a restart.',
  source: 'Kubernetes documentation, Horizontal Pod Autoscaling: stabilization window',
  memory: () => ({ round: 0, window: [] as number[], wasAsked: false }),
  disabled: ({ autoscale }) => (autoscale ? null : 'options.autoscale is false'),
  vacuous: ({ wasAsked }) => (wasAsked ? null : 'the autoscaler never recommended fewer replicas'),
  afterStep(memory, { id, options, volatile: { role, decision } }) {
    if (role !== 'autoscaler' || (decision?.round ?? 0) === memory.round) return null;
    memory.round = decision?.round ?? 0;
    if (decision === null) return null;
    const { recommended, from, to } = decision;
    memory.window = [...memory.window, recommended].slice(-windowLength(options));
    memory.wasAsked ||= recommended < from;
    const highest = Math.max(...memory.window);
    if (to >= from || to >= highest) return null;
    return `${id} scaled down from ${from} to ${to} replicas, although it recommended ${highest} within its window`;
  },
});

export const invariants: readonly Invariant<Orchestrator>[] = [noSurplusPods, podsFit, noMassEviction, stableScaleDown];

import { ms } from '../../engine/index.js';
import { sameValue } from '../parts/values.js';
import type { Change, ClusterState, Pod } from './cluster-state.js';
import { lostWorkers, workerToEvict } from './node-lifecycle.js';
import type { Member } from './shape.js';
import { expectationsAreMet, submit } from './store-client.js';

/** The time after which the planted bug gives up an expectation. It is five minutes in Kubernetes. */
const EXPECTATION_EXPIRY = ms(300);
/** The progress of a ready pod. A pending pod has 0, and one that is starting or is on a lost worker has 1. */
const READY = 2;

/**
 * The node controller and the ReplicaSet controller. Both are level-triggered: they compare the desired state with the
 * observed one, whichever events led to it, so a missed poll or a restart only delays them.
 */
export function reconcile(node: Member, state: ClusterState): void {
  if (!mayAct(node)) return;
  const changes: Change[] = [];
  const lost = lostWorkers(node, state);
  if (!sameValue(lost, state.lost)) changes.push({ kind: 'lost', workers: lost });
  for (const worker of lost) if (!state.lost.includes(worker)) node.mark('worker-lost', { worker });

  const evicted = workerToEvict(node, state, lost);
  const remaining = state.pods.filter(({ worker }) => worker !== evicted);
  // Like Kubernetes, keep ready pods in preference to starting and pending ones, and old pods in preference to new.
  const kept = remaining.sort((a, b) => progressOf(b, lost) - progressOf(a, lost)).slice(0, state.replicas);
  for (const { name: pod } of state.pods.filter((one) => !kept.includes(one))) {
    changes.push({ kind: 'delete', pod });
    node.mark('pod-deleted', { pod });
  }
  for (let count = kept.length; count < state.replicas; count++) {
    const pod = `p${++node.durable.podsCreated}`;
    changes.push({ kind: 'create', pod, createdFor: state.replicas });
    node.mark('pod-created', { pod });
  }
  if (changes.length > 0) submit(node, changes);
  else if (kept.every((pod) => progressOf(pod, lost) === READY)) node.mark('converged', { replicas: state.replicas });
}

/**
 * Expectations. Suppose that the controller wants three pods, sees none and creates three. Its next snapshot may have
 * been read before that write, and would make it create three more. So it waits until the cache shows its own write.
 */
function mayAct(node: Member): boolean {
  const { writes, written } = node.volatile;
  if (expectationsAreMet(node)) return true;
  if (writes.length > 0) return false;
  if (!node.options.expectations) return true;
  if (node.bug('expectations-expire') && node.monotonic() - written.at > EXPECTATION_EXPIRY) return true;
  node.mark('awaiting-cache', { version: written.version });
  return false;
}

function progressOf({ worker, isReady }: Pod, lost: readonly string[]): number {
  if (worker === null) return 0;
  return isReady && !lost.includes(worker) ? READY : 1;
}

/** The record of one replica. */
export type Pod = {
  readonly name: string;
  /** The worker to which the scheduler has bound the pod, or null while the pod is pending. */
  readonly worker: string | null;
  readonly isReady: boolean;
  /** The number of replicas that the controller was aiming at when it created the pod. Only an invariant reads it. */
  readonly createdFor: number;
};

/** The desired and the observed state of the cluster. The store holds it under one key. */
export type ClusterState = {
  /** Every write increments the version, so a late compare-and-set can never match again. */
  readonly version: number;
  readonly replicas: number;
  /** The pods, in order of creation. */
  readonly pods: readonly Pod[];
  /** The workers whose heartbeats have stopped. */
  readonly lost: readonly string[];
};

/** An operation of the API. Each is idempotent, so it can be repeated after an unknown outcome. */
export type Change =
  | { readonly kind: 'create'; readonly pod: string; readonly createdFor: number }
  | { readonly kind: 'delete'; readonly pod: string }
  | { readonly kind: 'bind'; readonly pod: string; readonly worker: string }
  | { readonly kind: 'status'; readonly worker: string; readonly ready: readonly string[] }
  | { readonly kind: 'lost'; readonly workers: readonly string[] }
  /** If `from` is not null, the change applies only while that is the number of replicas. */
  | { readonly kind: 'scale'; readonly from: number | null; readonly to: number };

/** Returns the state after a change. As in Kubernetes, `create` does not depend on what else has changed. */
export function applyChange(state: ClusterState, change: Change): ClusterState {
  const { pods } = state;
  switch (change.kind) {
    case 'create': {
      const { pod: name, createdFor } = change;
      if (pods.some((pod) => pod.name === name)) return state;
      return { ...state, pods: [...pods, { name, worker: null, isReady: false, createdFor }] };
    }
    case 'delete':
      return { ...state, pods: pods.filter(({ name }) => name !== change.pod) };
    case 'bind': {
      const bound = (pod: Pod): Pod => ({ ...pod, worker: pod.worker ?? change.worker });
      return { ...state, pods: pods.map((pod) => (pod.name === change.pod ? bound(pod) : pod)) };
    }
    case 'status': {
      const reported = (pod: Pod): Pod => ({ ...pod, isReady: change.ready.includes(pod.name) });
      return { ...state, pods: pods.map((pod) => (pod.worker === change.worker ? reported(pod) : pod)) };
    }
    case 'lost':
      return { ...state, lost: change.workers };
    case 'scale':
      return change.from === null || change.from === state.replicas ? { ...state, replicas: change.to } : state;
  }
}

export function podsOn({ pods }: ClusterState, worker: string): Pod[] {
  return pods.filter((pod) => pod.worker === worker);
}

/** A lost worker cannot update the status of its pods, so they do not count as ready. */
export function readyPods({ pods, lost }: ClusterState): Pod[] {
  return pods.filter(({ isReady, worker }) => isReady && !lost.includes(worker!));
}

import { ms } from '../../engine/index.js';
import { podsOn, type ClusterState } from './cluster-state.js';
import { workersOf, type Member } from './shape.js';

/* The node lifecycle controller. See the Kubernetes documentation, Nodes: "Rate limits on eviction". */

/** A cluster is unhealthy only if at least this many workers are lost. */
const UNHEALTHY_WORKERS_MIN = 3;
/** `--large-cluster-size-threshold`: an unhealthy cluster of up to this many workers evicts nothing. */
const SMALL_CLUSTER_MAX = 50;
/** The ratio of `--node-eviction-rate` to `--secondary-node-eviction-rate`, which a large unhealthy cluster uses. */
const SLOWDOWN = 10;

/** A restarted controller keeps the stored verdict on a worker until it has evidence of its own. */
export function lostWorkers(node: Member, state: ClusterState): string[] {
  return workersOf(node).filter((worker) => {
    const { misses = 0, hasChanged = false } = node.volatile.heartbeats.get(worker) ?? {};
    return misses >= node.options.missedHeartbeats || (!hasChanged && state.lost.includes(worker));
  });
}

/**
 * Returns the lost worker whose pods are to be evicted now, if there is one.
 *
 * Workers that are cut off together look lost, and later return, up to a period apart. The toleration therefore covers
 * the start of such an outage, and the count of misses begins again at its end.
 */
export function workerToEvict(node: Member, state: ClusterState, lost: readonly string[]): string | undefined {
  const { volatile, options } = node;
  const intervalMs = evictionIntervalMs(node, lost.length);
  if (intervalMs === null) {
    for (const heartbeat of volatile.heartbeats.values()) heartbeat.excused = heartbeat.misses;
    return undefined;
  }
  if (volatile.evictedAt !== null && node.monotonic() - volatile.evictedAt < ms(intervalMs)) return undefined;
  const due = lost.find((worker) => {
    const { misses = 0, excused = 0 } = volatile.heartbeats.get(worker) ?? {};
    return (
      misses - excused >= options.missedHeartbeats + options.toleratedHeartbeats && podsOn(state, worker).length > 0
    );
  });
  if (due !== undefined) volatile.evictedAt = node.monotonic();
  return due;
}

/**
 * Returns the least time between the evictions of two workers, or null if evictions are stopped. If most workers look
 * lost, the likely cause is their connection to the control plane, and their pods are still serving.
 */
function evictionIntervalMs(node: Member, lost: number): number | null {
  const { evictionMs, unhealthyFraction } = node.options;
  const workers = workersOf(node).length;
  if (lost === workers) return null;
  if (lost < UNHEALTHY_WORKERS_MIN || lost / workers < unhealthyFraction) return evictionMs;
  return workers > SMALL_CLUSTER_MAX ? SLOWDOWN * evictionMs : null;
}

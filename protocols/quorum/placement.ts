import { hashRing, nodesFrom, positionOf, type HashRing } from '../parts/hash-ring.js';
import type { NodeId } from '../../engine/index.js';
import { getOrInsert } from '../parts/maps.js';
import type { Membership, QuorumNode, QuorumOptions } from './shape.js';

/** Dynamo, 4.3: returns the N replicas of a key, followed by the fallback nodes in clockwise order. */
export function preferenceList({ volatile, durable }: Pick<QuorumNode, 'volatile' | 'durable'>, key: string): NodeId[] {
  return nodesFrom(volatile.ring, positionOf(key), durable.membership?.members.length ?? 0);
}

export function ownersOf(node: Pick<QuorumNode, 'volatile' | 'durable' | 'options'>, key: string): NodeId[] {
  return nodesFrom(node.volatile.ring, positionOf(key), node.options.n);
}

/** Returns the nodes that can answer for a key before any join or leave. In a sloppy quorum, any node can stand in. */
export function initialReplicas(key: string, nodes: readonly NodeId[], options: QuorumOptions): readonly NodeId[] {
  const members = nodes.filter((id) => options.ring.length === 0 || options.ring.includes(id));
  return options.sloppy ? members : nodesFrom(ringOf({ members }, options.virtualNodes), positionOf(key), options.n);
}

const RINGS_MAX = 32;
/**
 * Recently built rings. Building a ring takes most of the time of a restart. A ring is immutable and depends only on
 * its key in this map, so nodes and runs can share it without affecting each other.
 */
const rings = new Map<string, HashRing>();

export function ringOf({ members }: Pick<Membership, 'members'>, virtualNodes: number): HashRing {
  const key = JSON.stringify([virtualNodes, ...members]);
  return getOrInsert(rings, key, () => hashRing(members, virtualNodes), RINGS_MAX);
}

/**
 * Returns true if a request to `other` has recently timed out, in which case that node is skipped as if it were down.
 */
export function isSuspect(node: QuorumNode, other: NodeId): boolean {
  const until = node.volatile.suspects.get(other);
  return until !== undefined && node.monotonic() < until;
}

import type { DeepReadonly, Message, NodeId } from '../../engine/index.js';
import type { Replica, ViewstampedReplication, ViewstampedReplicationVolatile } from './shape.js';

type Volatile = DeepReadonly<ViewstampedReplicationVolatile>;

/** Returns the quorum size: f + 1 out of 2f + 1 replicas. Any two quorums intersect. */
export function quorum(configuration: readonly NodeId[]): number {
  return Math.floor(configuration.length / 2) + 1;
}

/** Section 4: the primary is chosen round-robin by view-number, starting with replica 1. */
export function primaryOf({ configuration }: Pick<Volatile, 'configuration'>, viewNumber: number): NodeId {
  return configuration[viewNumber % configuration.length]!;
}

export function isPrimary({ id, volatile }: { readonly id: NodeId; readonly volatile: Volatile }): boolean {
  return volatile.status === 'normal' && primaryOf(volatile, volatile.viewNumber) === id;
}

/** True if the replica is the primary and has not heard of a later view. */
export function leads(replica: { readonly id: NodeId; readonly volatile: Volatile }): boolean {
  return isPrimary(replica) && replica.volatile.behind === null;
}

/** Sends a message to all other replicas in the configuration. */
export function sendToOthers(replica: Replica, message: Message<ViewstampedReplication>): void {
  for (const other of replica.volatile.configuration) if (other !== replica.id) replica.send(other, message);
}

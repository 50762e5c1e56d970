import type { NodeId } from '../../engine/index.js';
import type { Replica } from './shape.js';

/*
 * Michael, Ports, Sharma, Szekeres, Recovering Shared Objects Without Stable Storage, DISC 2017. A recovering replica
 * has forgotten the promises it made before the crash, in particular the promise in DOVIEWCHANGE to stop participating
 * in older views. Messages sent before the crash must therefore not count after it.
 *
 * Each replica keeps a vector of how often every replica has crashed, and attaches it to all messages that count
 * towards a quorum. A completed recovery is known to f + 1 replicas, so every quorum includes one whose vector exposes
 * the stale message.
 */

/** The reason recorded in the trace when a stale message is rejected. */
export const STALE = 'its sender has crashed since';

type CrashVector = ReadonlyMap<NodeId, number>;

/** True if the message was sent by an earlier incarnation of `sender`. */
export function isStale({ options, volatile }: Replica, sender: NodeId, crashVector: CrashVector): boolean {
  return options.crashVectors && crashes(crashVector, sender) < crashes(volatile.crashVector, sender);
}

function crashes(crashVector: CrashVector, replica: NodeId): number {
  return crashVector.get(replica) ?? 0;
}

export function mergeCrashVector({ volatile }: Replica, crashVector: CrashVector): void {
  for (const [replica, count] of crashVector) {
    if (count > crashes(volatile.crashVector, replica)) volatile.crashVector.set(replica, count);
  }
}

/** Drops collected messages that a newer crash vector has shown to be stale. */
export function forgetStale(replica: Replica, collected: Map<NodeId, { readonly crashVector: CrashVector }>): void {
  for (const [sender, { crashVector }] of [...collected]) {
    if (!isStale(replica, sender, crashVector)) continue;
    replica.mark('refused-stale-message', { from: sender }, STALE);
    collected.delete(sender);
  }
}

/** Gives this incarnation a number higher than any reported by the f + 1 replicas that responded. */
export function assignIncarnation({ id, volatile }: Replica): void {
  volatile.crashVector.set(id, crashes(volatile.crashVector, id) + 1);
}

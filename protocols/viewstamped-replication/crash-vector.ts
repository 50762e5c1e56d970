import type { NodeId } from '../../engine/index.js';
import type { Replica } from './shape.js';

/*
 * Crash vectors (Michael, Ports, Sharma, Szekeres, Recovering Shared Objects Without Stable Storage, DISC 2017). A
 * recovering replica has forgotten the promises that it made before the crash, in particular the promise in
 * DOVIEWCHANGE to stop participating in older views. Messages that it sent before the crash must therefore be ignored
 * afterwards.
 *
 * Each replica keeps a vector that records how many times every replica has crashed, and attaches this vector to all
 * messages that count towards a quorum. By the time a recovery completes, f + 1 replicas know about the crash. Every
 * quorum therefore includes a replica whose vector shows that the old message is stale.
 */

/** The reason recorded in the trace when a stale message is rejected. */
export const STALE = 'the sender has crashed since sending the message';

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

/** Sets this replica's incarnation number above every number reported for it by the f + 1 responding replicas. */
export function assignIncarnation({ id, volatile }: Replica): void {
  volatile.crashVector.set(id, crashes(volatile.crashVector, id) + 1);
}

import { ms, type Micros, type NodeId } from '../../engine/index.js';
import { quorum } from './group.js';
import type { Replica } from './shape.js';

/*
 * Section 6.3.1, reads at the primary. A backup that grants a lease does not join a view change until the lease
 * expires, so f leases plus the primary itself block any new view. The primary measures a lease from the send time of
 * the heartbeat that it answers, and shortens it to allow for clock drift. The bound `leaseDriftMax` is an assumption
 * and is not checked.
 */

export function grantLease(replica: Replica, v: number, sentAt: Micros, primary: NodeId): void {
  const { volatile, options } = replica;
  volatile.leaseUntil = replica.monotonic() + ms(options.leaseMs);
  replica.send(primary, { type: 'LeaseGranted', e: volatile.epochNumber, v, sentAt });
}

export function noteLease({ volatile }: Replica, backup: NodeId, sentAt: Micros): void {
  volatile.leases.set(backup, Math.max(sentAt, volatile.leases.get(backup) ?? 0));
}

/** True if the primary holds f unexpired leases and has executed everything committed in earlier views. */
export function holdsLease(replica: Replica): boolean {
  const { volatile, options } = replica;
  if (volatile.commitNumber < volatile.viewStart) return false;
  const length = (ms(options.leaseMs) * (1 - options.leaseDriftMax)) / (1 + options.leaseDriftMax);
  const since = replica.monotonic() - length;
  let valid = 1;
  for (const sentAt of volatile.leases.values()) if (sentAt > since) valid += 1;
  return valid >= quorum(volatile.configuration);
}

/** A lease granted before a crash is forgotten but still binding, so assume that one was granted just now. */
export function assumeLeaseGranted(replica: Replica): void {
  const { volatile, options } = replica;
  if (options.fastReads && !replica.bug('forgets-lease'))
    volatile.leaseUntil = replica.monotonic() + ms(options.leaseMs);
}

/** Returns the time for which this replica must still stay out of view changes. */
export function leaseLeft(replica: Replica): Micros {
  return replica.options.fastReads ? Math.max(0, replica.volatile.leaseUntil - replica.monotonic()) : 0;
}

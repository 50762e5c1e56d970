import { ms, type Micros, type NodeId } from '../../engine/index.js';
import { quorum } from './group.js';
import type { Replica } from './shape.js';

/*
 * Section 6.3.1, reads at the primary. A backup that grants a lease does not join a view change until the lease
 * expires, so no new view can start while the primary holds f leases. The primary measures each lease from the time at
 * which it sent the corresponding heartbeat, and shortens the lease to allow for clock drift. The bound `leaseDriftMax`
 * is assumed, not checked.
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

/**
 * A replica that crashes forgets the leases that it has granted, but must still honour them. After a restart, it
 * therefore acts as if it had just granted a lease.
 */
export function assumeLeaseGranted(replica: Replica): void {
  const { volatile, options } = replica;
  if (options.fastReads && !replica.bug('forgets-lease'))
    volatile.leaseUntil = replica.monotonic() + ms(options.leaseMs);
}

/** Returns the time until this replica's last granted lease expires and it may join a view change. */
export function leaseLeft(replica: Replica): Micros {
  return replica.options.fastReads ? Math.max(0, replica.volatile.leaseUntil - replica.monotonic()) : 0;
}

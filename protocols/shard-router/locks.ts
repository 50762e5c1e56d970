import { ms, type Micros } from '../../engine/index.js';
import { remember } from '../parts/maps.js';
import { locate, update, type Located } from './records.js';
import type { CommitAttempt, Lock, Router, Task } from './shape.js';
import { pause } from './storage.js';

/** True if both locks belong to the same attempt of the same transaction. */
export function isSameAttempt(lock: CommitAttempt | null, other: CommitAttempt): boolean {
  return lock !== null && lock.owner === other.owner && lock.primaryVersion === other.primaryVersion;
}

/**
 * Takes one step towards removing a lock that is in the task's way (Percolator, section 2.2). The primary's lock tells
 * the fate of the transaction. Its coordinator commits with a compare-and-set on that lock, and other routers abort it
 * in the same way, so at most one of them succeeds.
 */
export function resolveLock(node: Router, task: Task, blocked: Located, lock: Lock): undefined {
  const primary = locate(node, task, lock.primary, lock.primaryVersion);
  if (primary === undefined) return;
  const decisive = primary.record.lock;
  // A committed transaction releases its primary last, so a lock that outlives the primary's was never committed.
  if (!isSameAttempt(decisive, lock)) {
    node.mark('rolling-back', { key: blocked.key });
    return update(node, task, blocked, { lock: null });
  }
  if (decisive!.committed !== null && !node.bug('rolls-back-committed')) {
    node.mark('rolling-forward', { key: blocked.key });
    return releaseCommitted(node, task, primary);
  }
  if (ageOf(node, lock) >= ms(node.options.lockTimeoutMs)) {
    node.mark('lock-expired', { key: primary.key }, `the transaction ${lock.owner} has held its locks for too long`);
    return update(node, task, primary, { lock: null });
  }
  task.seen.delete(blocked.address.storageKey);
  task.seen.delete(primary.address.storageKey);
  pause(node, task);
}

/**
 * Returns the time since this router first met the lock's transaction. The tasks share this time. If each one started
 * from zero, they could all reach their deadlines first, and an abandoned lock would never expire.
 */
function ageOf(node: Router, { primary, owner, primaryVersion }: Lock): Micros {
  const { locksMet } = node.volatile;
  const met = locksMet.get(primary);
  if (met !== undefined && isSameAttempt(met, { owner, primaryVersion })) return node.monotonic() - met.since;
  remember(locksMet, primary, { owner, primaryVersion, since: node.monotonic() }, node.options.tasksMax);
  return 0;
}

/**
 * Phase 2: applies the next value of a committed transaction, and releases its lock.
 *
 * Deviation: Percolator releases the primary first and leaves a write record behind. The stores cannot delete such
 * records, so here the primary's lock serves as the commit record until no other lock needs it.
 */
export function releaseCommitted(node: Router, task: Task, primary: Located): undefined {
  const decisive = primary.record.lock!;
  for (const { key, version } of decisive.committed!) {
    const secondary = locate(node, task, key, version);
    if (secondary === undefined) return;
    const { lock } = secondary.record;
    if (isSameAttempt(lock, decisive)) return update(node, task, secondary, { value: lock!.value, lock: null });
  }
  update(node, task, primary, { value: decisive.value, lock: null });
}

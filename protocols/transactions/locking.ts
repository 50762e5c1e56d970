import { keysOf, type Running, type TransactionStep } from './shape.js';
import { blockersOf, claim, deadlockThrough, release } from './lock-table.js';
import { newest, undo, writeInPlace, type Store } from './versions.js';

/**
 * Returns the duration of a read lock (Berenson et al. 1995, Table 2): no lock (`none`), one action (`short`), or until
 * the transaction ends (`long`). Write locks are long at every level. An item that does not exist cannot be locked, so
 * a read that finds nothing counts as a predicate read. Predicate locks are short at REPEATABLE READ.
 */
function readLock(node: Store, key: string): 'none' | 'short' | 'long' {
  switch (node.options.level) {
    case 'read-uncommitted':
      return 'none';
    case 'read-committed':
      return 'short';
    case 'repeatable-read':
      return newest(node, key).value === null ? 'short' : 'long';
    case 'serializable':
      return node.bug('releases-read-locks-early') ? 'short' : 'long';
  }
}

/** Executes one step under its lock. Returns the completed step, or null if it must wait for the lock. */
export function stepLocked(node: Store, running: Running, step: TransactionStep): TransactionStep | null {
  const [f, key] = step;
  const { locks } = node.volatile;
  const duration = f === 'r' ? readLock(node, key) : 'long';
  if (duration !== 'none') {
    const granted = claim(locks, key, running.id, f === 'r' ? 'S' : 'X', node.bug('upgrades-beside-readers'));
    if (!granted) {
      running.waitsFor = key;
      const others = blockersOf(locks, key, running.id).map((id) => `T${id}`);
      node.mark('waits', { id: running.id, key }, `waiting for ${others.join(', ')} to finish`);
      return null;
    }
  }
  let done = step;
  if (f === 'r') done = [f, key, newest(node, key).value];
  else writeInPlace(node, running, step);
  const shared = locks.get(key)?.holders.some(({ id, mode }) => id === running.id && mode === 'S') ?? false;
  const early = f !== 'r' && node.bug('releases-write-locks-early');
  if (early || (shared && f === 'r' && isShort(node, running, key, duration))) releaseAndResume(node, running, key);
  return done;
}

/** True if the lock can be released after this read. A long lock taken by an earlier read must be kept. */
function isShort(node: Store, running: Running, key: string, duration: 'none' | 'short' | 'long'): boolean {
  if (duration !== 'short') return false;
  if (node.options.level !== 'repeatable-read') return true;
  return !running.done.some(([f, at, value]) => f === 'r' && at === key && value !== null);
}

/**
 * If this transaction is part of a deadlock, returns the transaction to abort; otherwise returns null. The victim is
 * the youngest transaction in the cycle, because it has the least work to lose.
 */
export function deadlockVictim(node: Store, running: Running): number | null {
  const { locks, running: all } = node.volatile;
  const cycle = deadlockThrough(locks, all, running.id);
  if (cycle === null || (cycle.length > 2 && node.bug('sees-direct-deadlocks-only'))) return null;
  node.mark('deadlock', { circle: cycle });
  return cycle.reduce((youngest, id) => Math.max(youngest, id));
}

export function undoLocked(node: Store, running: Running, isVictim: boolean): void {
  if (!isVictim || !node.bug('keeps-writes-of-victims')) undo(node, running);
}

/** Strict two-phase locking: all remaining locks are released together when the transaction ends. */
export function releaseAll(node: Store, running: Running): void {
  const waiting = running.waitsFor === null ? [] : [running.waitsFor];
  for (const key of new Set([...keysOf(running.done), ...waiting])) releaseAndResume(node, running, key);
}

/** Releases one lock and immediately resumes the transactions that acquire it. */
function releaseAndResume(node: Store, { id }: Running, key: string): void {
  for (const next of release(node.volatile.locks, key, id)) {
    const woken = node.volatile.running.get(next);
    if (woken === undefined) continue;
    woken.waitsFor = null;
    node.setTimer('step', 0, { id: next }, `${next}`);
  }
}

import type { Inode } from '../../system/fs/inodes.js';
import { noteLimit } from '../process/limits.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

/** Two reads do not conflict, and neither do two appends, which are atomic. */
const ACCESSES = ['read', 'append', 'write'] as const;
type Access = (typeof ACCESSES)[number];

/** Use it as `process.main.local(fileUses)`. */
export function fileUses() {
  return {
    newestThread: 0,
    /** The id of the newest thread at the time of each thread's latest access of each kind. */
    bySubject: new Map<Inode | string, Map<SimulatedProcess, Partial<Record<Access, number>>>>(),
  };
}

/**
 * Notes a limit if an access conflicts with one of another thread. A worker does not race with what happened before it
 * was started, and the main thread does not race with a worker that has ended.
 *
 * @param subject an inode for the content of a file, or a path for its existence
 */
export function trackAccess(thread: SimulatedProcess, subject: Inode | string, access: Access): void {
  if (thread.threads === null) return;
  const { newestThread, bySubject } = thread.main.local(fileUses);
  if (!bySubject.has(subject)) bySubject.set(subject, new Map());
  const uses = bySubject.get(subject)!;
  for (const [other, latest] of uses) {
    if (other === thread || (thread === thread.main && other.end !== null)) continue;
    if (ACCESSES.some((kind) => (kind !== access || kind === 'write') && (latest[kind] ?? -1) >= thread.threadId))
      noteLimit(thread, 'file races');
  }
  uses.set(thread, { ...uses.get(thread), [access]: newestThread });
}

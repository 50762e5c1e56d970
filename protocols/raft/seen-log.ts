import type { DeepReadonly } from '../../engine/index.js';
import type { Entry, RaftDurable } from './shape.js';

/*
 * Log accessors for the invariants. They are independent of log.ts, so that a bug in log.ts cannot also mislead the
 * invariants. They also make fuzzing 5% faster, because the invariants read plain arrays, whereas log.ts is written for
 * the change-tracking proxies that handlers receive.
 */

type Durable = DeepReadonly<RaftDurable>;

/** Returns the last index that the snapshot covers, or 0 if there is no snapshot. */
export function snapshotEnd({ snapshot }: Durable): number {
  return snapshot === null ? 0 : snapshot.lastIncludedIndex;
}

/** The index of the first entry in the log, or of the next entry if the log is empty. */
export function logStart(durable: Durable): number {
  return durable.log[0]?.index ?? snapshotEnd(durable) + 1;
}

/** The last index in the log or the snapshot. */
export function logEnd(durable: Durable): number {
  return Math.max(snapshotEnd(durable), lastOf(durable.log)?.index ?? 0);
}

export function entryIn(durable: Durable, index: number): Entry | undefined {
  const offset = index - logStart(durable);
  return offset < 0 ? undefined : durable.log[offset];
}

/** Returns the entry's term. Within the snapshot, only the last entry's term is known. Index 0 has term 0. */
export function termIn(durable: Durable, index: number): number | undefined {
  const covered = snapshotEnd(durable);
  if (index > covered) return entryIn(durable, index)?.term;
  return index === covered ? (durable.snapshot?.lastIncludedTerm ?? 0) : undefined;
}

export function lastOf<T>(list: readonly T[]): T | undefined {
  return list.length === 0 ? undefined : list[list.length - 1];
}

import type { History, Micros, Value } from '../../../engine/index.js';

interface Write {
  readonly begun: Micros;
  readonly answered: Micros;
}

/**
 * Counts the reads that returned a value although a newer write was acknowledged before the read started. Write 2
 * counts as newer than write 1 only if it started after write 1 was acknowledged, so a read is stale only if no
 * ordering of the operations explains it.
 */
export function staleReads(history: History): { readonly reads: number; readonly stale: number } {
  const writes = new Map<Value, Write>();
  const begun = new Map<unknown, { readonly at: Micros; readonly newest: Micros }>();
  /** For each key, the latest start time of any acknowledged write. */
  const newest = new Map<unknown, Micros>();
  let reads = 0;
  let stale = 0;
  for (const { type, f, process, key, value, time } of history) {
    if (type === 'invoke') {
      begun.set(process, { at: time, newest: newest.get(key) ?? -1 });
      continue;
    }
    const { at, newest: newestThen } = begun.get(process)!;
    if (type !== 'ok') continue;
    if (f === 'write') {
      writes.set(value, { begun: at, answered: time });
      newest.set(key, Math.max(newest.get(key) ?? -1, at));
      continue;
    }
    reads += 1;
    // A value that no acknowledged write produced is either the initial value or from a write still in progress.
    const answered = value === null ? -1 : (writes.get(value)?.answered ?? Infinity);
    if (newestThen > answered) stale += 1;
  }
  return { reads, stale };
}

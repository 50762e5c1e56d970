import type { History, Micros, Value } from '../../../engine/index.js';

interface Write {
  readonly begun: Micros;
  readonly answered: Micros;
}

/**
 * Counts stale reads: reads that returned an old value even though a newer write had been acknowledged before they
 * started. One write counts as newer than another only if it started after the other was acknowledged. A read is
 * therefore stale only if no ordering of the operations can explain its result.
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
    // If no acknowledged write produced the value, it is either the initial value or comes from a write that is still
    // in progress.
    const answered = value === null ? -1 : (writes.get(value)?.answered ?? Infinity);
    if (newestThen > answered) stale += 1;
  }
  return { reads, stale };
}

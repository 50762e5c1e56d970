import { type Availability, isTotal } from './availability.js';

/**
 * The measured behaviour of a store under partitions. Other protocols have their own service in place of answers, and
 * may have invariants in place of linearizability.
 *
 * - `AP`: every request is answered, and linearizability was violated.
 * - `CP`: some requests are not answered, and no violation was found.
 * - `read-only`: every read is answered, but some writes are not.
 * - `neither`: some requests are not answered, and linearizability was still violated.
 * - `inadequate`: every request is answered and no violation was found. The CAP theorem rules this out, so the workload
 *   was too weak.
 * - `depends on the bound`: the class changes when the time bound is doubled or quadrupled.
 * - `undecided`: the runs of a scenario support no class.
 */
export type CapClass = 'AP' | 'CP' | 'read-only' | 'neither' | 'inadequate' | 'depends on the bound' | 'undecided';

export interface Observed {
  /** The availability over all nodes, for each time bound. */
  readonly all: readonly Availability[];
  readonly refuted: boolean;
}

/**
 * Classifies a store for one time bound. It counts as available only if it answered every request under every
 * partition.
 */
export function classAt(
  observed: readonly Observed[],
  bound: number,
  hasReads: boolean,
): Exclude<CapClass, 'depends on the bound'> {
  const writes = observed.every(({ all }) => isTotal(all[bound]!.writes));
  const reads = hasReads ? observed.every(({ all }) => isTotal(all[bound]!.reads)) : writes;
  const refuted = observed.some((one) => one.refuted);
  if (reads && writes) return refuted ? 'AP' : 'inadequate';
  if (reads) return 'read-only';
  return refuted ? 'neither' : 'CP';
}

/** @param hasReads false for a protocol that is no store, whose only service counts as `writes` */
export function classOf(observed: readonly Observed[], hasReads = true): CapClass {
  const bounds = observed[0]?.all.length ?? 0;
  const classes = new Set(Array.from({ length: bounds }, (_, bound) => classAt(observed, bound, hasReads)));
  const [first] = classes;
  return classes.size === 1 ? first! : 'depends on the bound';
}

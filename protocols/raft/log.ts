import type { DeepReadonly } from '../../engine/index.js';
import { noteAppended, noteTruncated } from './configuration.js';
import type { Entry, RaftDurable, RaftNode } from './shape.js';

/*
 * The log, whose prefix may have been replaced by a snapshot. If one step wrote both the snapshot and the log, a crash
 * could persist one and lose the other. The snapshot is therefore written in one step, and the entries that it covers
 * are discarded in a later step. In between, the log overlaps the snapshot; these functions give the same results
 * either way.
 */

type Durable = DeepReadonly<RaftDurable>;

/** Without a snapshot, the log starts at index 1. */
const NO_SNAPSHOT = { lastIncludedIndex: 0, lastIncludedTerm: 0 };

// -- Reading --

/** Returns the last index that the snapshot covers, or 0 if there is no snapshot. */
export function lastIncludedIndex(durable: Durable): number {
  return durable.snapshot?.lastIncludedIndex ?? 0;
}

/** The index before the first entry in `durable.log`. */
export function indexBeforeLog(durable: Durable): number {
  const first = durable.log.at(0);
  return first === undefined ? lastIncludedIndex(durable) : first.index - 1;
}

export function lastLogIndex(durable: Durable): number {
  return Math.max(lastIncludedIndex(durable), durable.log.at(-1)?.index ?? 0);
}

export function lastLogTerm(durable: Durable): number {
  return termAt(durable, lastLogIndex(durable)) ?? 0;
}

/** Returns undefined if the entry has been compacted or is beyond the end of the log. */
export function entryAt({ log }: Durable, index: number): Entry | undefined {
  const first = log.at(0)?.index;
  return first === undefined || index < first ? undefined : log.at(index - first);
}

/**
 * Returns the term of the entry at `index`, or 0 for index 0. Returns undefined if the index is before the snapshot's
 * last entry or after the end of the log.
 */
export function termAt(durable: Durable, index: number): number | undefined {
  const { lastIncludedIndex: included, lastIncludedTerm } = durable.snapshot ?? NO_SNAPSHOT;
  if (index === included) return lastIncludedTerm;
  return index < included ? undefined : entryAt(durable, index)?.term;
}

/** Returns up to `entriesMax` entries starting at `index`, which must be after the snapshot. */
export function entriesFrom(durable: Durable, index: number, entriesMax: number): readonly Entry[] {
  const first = index - indexBeforeLog(durable) - 1;
  return durable.log.slice(first, first + entriesMax);
}

/**
 * Binary-searches for the first index whose term is at least `term`. If there is no such entry, returns the index after
 * the last entry.
 */
export function firstIndexOfTerm(durable: Durable, term: number): number {
  const { log } = durable;
  let low = 0;
  let high = log.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((log[middle]?.term ?? 0) < term) low = middle + 1;
    else high = middle;
  }
  return indexBeforeLog(durable) + 1 + low;
}

/** The last index in the log with exactly this term; undefined if there is none. */
export function lastIndexOfTerm(durable: Durable, term: number): number | undefined {
  const index = firstIndexOfTerm(durable, term + 1) - 1;
  return termAt(durable, index) === term ? index : undefined;
}

// -- Writing --

export function appendEntry(node: RaftNode, entry: Entry): void {
  node.durable.log.push(entry);
  noteAppended(node, entry);
}

/** Deletes the entry at this index and all that follow it. */
export function truncateFrom(node: RaftNode, index: number): void {
  const { durable } = node;
  const keep = Math.max(0, index - indexBeforeLog(durable) - 1);
  if (keep >= durable.log.length) return;
  node.mark('truncated-log', { from: index, to: lastLogIndex(durable) });
  durable.log.length = keep;
  noteTruncated(node, index);
}

/**
 * Discards the entries covered by the snapshot (section 7). Never call this in a step that has taken or installed a
 * snapshot: a crash could persist the compacted log but not the snapshot, which would lose committed entries.
 *
 * The function is therefore called after a restart, and at the start of steps that append to the log: when a follower
 * receives entries, and when a leader accepts a command or starts its term. It is not called when a leader appends a
 * configuration, because the same step may have committed the previous configuration and taken a snapshot.
 */
export function discardCovered(durable: RaftDurable): void {
  const included = lastIncludedIndex(durable);
  const before = indexBeforeLog(durable);
  if (before < included) durable.log = durable.log.slice(included - before);
}

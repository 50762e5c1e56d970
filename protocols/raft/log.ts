import type { DeepReadonly } from '../../engine/index.js';
import { noteAppended, noteTruncated } from './configuration.js';
import type { Entry, RaftDurable, RaftNode } from './shape.js';

/*
 * The log, whose first entries a snapshot may have replaced. If one step writes both the snapshot and the log, a crash
 * may keep one and lose the other. So a snapshot is written in one step, and the entries that it covers are discarded
 * in a later one. In between, the log overlaps the snapshot. The functions here give the same answers either way.
 */

type Durable = DeepReadonly<RaftDurable>;

/** The log then begins with index 1. */
const NO_SNAPSHOT = { lastIncludedIndex: 0, lastIncludedTerm: 0 };

// -- Reading --

/** The last index that the snapshot covers; 0 without a snapshot. */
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

/** Undefined if the entry has been discarded after a snapshot, or the log ends before it. */
export function entryAt({ log }: Durable, index: number): Entry | undefined {
  const first = log.at(0)?.index;
  return first === undefined || index < first ? undefined : log.at(index - first);
}

/** The entry's term: 0 at index 0, undefined before the snapshot's last entry and after the end of the log. */
export function termAt(durable: Durable, index: number): number | undefined {
  const { lastIncludedIndex: included, lastIncludedTerm } = durable.snapshot ?? NO_SNAPSHOT;
  if (index === included) return lastIncludedTerm;
  return index < included ? undefined : entryAt(durable, index)?.term;
}

/** At most `entriesMax` entries from this index on, which must be after the snapshot. */
export function entriesFrom(durable: Durable, index: number, entriesMax: number): readonly Entry[] {
  const first = index - indexBeforeLog(durable) - 1;
  return durable.log.slice(first, first + entriesMax);
}

/** The first index with this term or a later one, found by binary search; the index after the log if there is none. */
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

// -- Changing --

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
 * Discards the entries that the snapshot covers (section 7). Call it only in a step that has not taken or installed a
 * snapshot: a crash could keep the shorter log and lose the snapshot, and committed entries with it. So it comes first
 * where a step appends to the log: when a follower takes entries, when a leader takes a command or begins its term, and
 * after a restart. A leader that appends a configuration does not discard anything, as the same step may have committed
 * the last configuration and taken a snapshot.
 */
export function discardCovered(durable: RaftDurable): void {
  const included = lastIncludedIndex(durable);
  const before = indexBeforeLog(durable);
  if (before < included) durable.log = durable.log.slice(included - before);
}

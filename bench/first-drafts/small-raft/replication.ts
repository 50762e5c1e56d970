// The log, its compaction, and the leader's flow control.
import { clone, type NodeId } from 'splitbrain';
import type { Entry, Follower, Server, Snapshot } from './shape.js';

const INFLIGHT_MAX = 8;
const SNAPSHOT_AFTER = 10;

export function last({ durable }: Server): { index: number; term: number } {
  return durable.log.at(-1) ?? durable.snapshot;
}

function entryAt(node: Server, index: number): Entry | undefined {
  return node.durable.log.find((entry) => entry.index === index);
}

export function termAt(node: Server, index: number): number | null {
  const { snapshot } = node.durable;
  return entryAt(node, index)?.term ?? (index === snapshot.index ? snapshot.term : null);
}

function entriesFrom(node: Server, index: number): Entry[] {
  return clone(node.durable.log.filter((entry) => entry.index >= index));
}

export function followerOf(leader: Server, peer: NodeId): Follower {
  return leader.volatile.followers[peer]!;
}

export function replicate(node: Server, peer: NodeId): void {
  const { term, log, snapshot } = node.durable;
  const follower = followerOf(node, peer);
  const isPaused = follower.sendingSnapshot || follower.inflight >= INFLIGHT_MAX;
  if (isPaused || follower.next > last(node).index) return;
  if (follower.next <= snapshot.index) {
    if (log.length === 0 && node.bug('idle-purged')) return;
    follower.sendingSnapshot = true;
    return node.send(peer, { type: 'Snapshot', term, snapshot });
  }
  const entries = entriesFrom(node, follower.next).slice(0, INFLIGHT_MAX - follower.inflight);
  const prevIndex = follower.next - 1;
  const prevTerm = termAt(node, prevIndex);
  node.send(peer, { type: 'Append', term, prevIndex, prevTerm, entries, commit: node.volatile.commit });
  follower.next += entries.length;
  follower.inflight += entries.length;
}

export function propose(node: Server, command: Entry['command']): void {
  node.durable.log.push({ index: last(node).index + 1, term: node.durable.term, command });
  for (const peer of node.peers) replicate(node, peer);
}

/** Gives up on everything in flight to a follower, and sends the log again from `next`. */
export function rewind(node: Server, peer: NodeId, next: number, cause: 'rejection' | 'timeout'): void {
  const follower = followerOf(node, peer);
  follower.next = next;
  follower.waitedTicks = 0;
  if (cause === 'rejection' || !node.bug('leaks-window')) follower.inflight = 0;
  if (!node.bug('waits-for-snapshot')) follower.sendingSnapshot = false;
  replicate(node, peer);
}

export function commitUpTo(node: Server, index: number): void {
  const { durable, volatile } = node;
  while (volatile.commit < index) {
    volatile.commit += 1;
    const { command } = entryAt(node, volatile.commit)!;
    if (command !== null) volatile.data[command.key] = command.value;
    const ref = volatile.writes.get(volatile.commit);
    if (ref !== undefined) node.reply(ref, null);
    volatile.writes.delete(volatile.commit);
  }
  if (volatile.commit - durable.snapshot.index < SNAPSHOT_AFTER) return;
  durable.snapshot = { index: volatile.commit, term: termAt(node, volatile.commit)!, data: clone(volatile.data) };
  durable.log = entriesFrom(node, volatile.commit + 1);
}

export function loadSnapshot({ durable, volatile }: Server): void {
  volatile.commit = durable.snapshot.index;
  volatile.data = clone(durable.snapshot.data);
}

/** Figure 13, receiver rules 6 to 8. */
export function installSnapshot(node: Server, snapshot: Snapshot): void {
  const { durable } = node;
  if (termAt(node, snapshot.index) === snapshot.term) durable.log = entriesFrom(node, snapshot.index + 1);
  else durable.log = node.bug('keeps-conflict') ? entriesFrom(node, snapshot.index) : [];
  durable.snapshot = snapshot;
  loadSnapshot(node);
}

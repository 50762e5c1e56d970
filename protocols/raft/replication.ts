import {
  ms,
  type MessageOfType,
  type DeepReadonly,
  type Micros,
  type NodeId,
  type Session,
} from '../../engine/index.js';
import { advanceCommitIndex } from './commitment.js';
import { appendEntry, discardCovered, entriesFrom, lastIncludedIndex, lastLogIndex, termAt } from './log.js';
import { isAlone } from './quorum.js';
import type { Entry, Progress, Raft, RaftNode } from './shape.js';
import { sendSnapshot } from './snapshot.js';

/*
 * The leader's side of log replication (section 5.3). See append-entries.ts for the follower's side and leader.ts for
 * the handling of replies.
 */

type AppendEntries = MessageOfType<Raft, 'AppendEntries'>;

// -- The leader's log --

/** Figure 2, Leaders: append the entry to the local log. The caller then replicates it. */
export function appendToOwnLog(node: RaftNode, command: Entry['command'], session: Session | null): void {
  const { durable } = node;
  if (node.bug('cuts-log-with-snapshot')) discardCovered(durable);
  const entry: Entry = { index: lastLogIndex(durable) + 1, term: durable.currentTerm, command, session };
  appendEntry(node, entry);
  if (command.op === 'configuration') trackFollowers(node);
  // In a single-node cluster the leader is a majority by itself, so it must commit here: no follower reply will arrive
  // to trigger the commit. `continueAfterCommit` is not needed, because a sole voter has already committed its latest
  // configuration.
  if (isAlone(node)) advanceCommitIndex(node);
}

// -- The followers --

/** Creates progress records for new servers in `others`, and drops the records of servers that have left. */
export function trackFollowers(node: RaftNode): void {
  const { progress } = node.volatile;
  const others = new Set(node.volatile.others);
  for (const other of others) if (!Object.hasOwn(progress, other)) progress[other] = freshProgress(node);
  for (const follower of Object.keys(progress) as NodeId[]) if (!others.has(follower)) delete progress[follower];
}

/** Figure 2, State, leaders: nextIndex begins after the leader's last entry, matchIndex at 0. */
function freshProgress(node: RaftNode): Progress {
  const now = node.monotonic();
  return {
    nextIndex: lastLogIndex(node.durable) + 1,
    matchIndex: 0,
    inFlight: [],
    round: 0,
    // Start with a time so far in the past that the leader cannot derive a lease from it.
    answeredAt: -ms(node.options.electionTimeoutMsMin),
    heardAt: now,
    // The initial time is far enough in the past that a heartbeat is due immediately.
    sentAt: now - heartbeatInterval(node),
  };
}

export function heartbeatInterval(node: RaftNode): Micros {
  return ms(node.options.heartbeatMs);
}

// -- Sending entries --

/** Thesis, 10.2.2, batching: sends a new entry immediately, or after `batchMs` together with any later entries. */
export function replicateNewEntries(node: RaftNode): void {
  const { volatile, options } = node;
  if (options.batchMs === 0) return replicateToAll(node);
  if (volatile.gathering) return;
  volatile.gathering = true;
  node.setTimer('batch', ms(options.batchMs));
}

export function onBatchTimer(node: RaftNode): void {
  node.volatile.gathering = false;
  if (node.volatile.role === 'leader') replicateToAll(node);
}

export function replicateToAll(node: RaftNode): void {
  let latest: AppendEntries | undefined;
  for (const follower of node.volatile.others) latest = replicateTo(node, follower, latest);
}

/**
 * Figure 2, Leaders: if last log index ≥ nextIndex for a follower, send the entries starting at nextIndex, or a
 * snapshot if some of those entries have been compacted (section 7). At most `pipelineMax` messages are in flight
 * (thesis, 10.2.2). Until the follower has acknowledged an entry, only one message is in flight, because if the
 * follower rejects the first message, it will reject all later ones too.
 *
 * @param latest The last AppendEntries built in this step, if any. It is reused if this follower needs the same
 *   entries.
 * @returns the value of `latest` for the next follower.
 */
export function replicateTo(
  node: RaftNode,
  follower: NodeId,
  latest?: AppendEntries,
  pipelineMax: number = node.options.pipelineMax,
): AppendEntries | undefined {
  const { durable, volatile, options } = node;
  const progress = volatile.progress[follower];
  if (progress === undefined) return latest;
  const last = lastLogIndex(durable);
  if (progress.nextIndex > last && progress.inFlight.length === 0) return latest;
  const now = node.monotonic();
  resendOverdue(node, progress, now);
  const inFlightMax = progress.matchIndex === 0 ? 1 : pipelineMax;
  const included = lastIncludedIndex(durable);
  let sent = latest;
  while (progress.nextIndex <= last && progress.inFlight.length < inFlightMax) {
    const first = progress.nextIndex;
    if (first <= included) {
      progress.inFlight.push({ first, last: included, sentAt: now });
      progress.nextIndex = included + 1;
      progress.sentAt = now;
      sendSnapshot(node, follower);
    } else {
      sent = sendAppendEntries(node, follower, progress, first - 1, options.entriesPerAppendMax, sent);
      progress.nextIndex = first + sent.entries.length;
      progress.inFlight.push({ first, last: progress.nextIndex - 1, sentAt: now });
    }
  }
  return sent;
}

/**
 * Treats a message as lost if it has gone unanswered for a heartbeat interval, and rewinds nextIndex to the message's
 * first entry.
 */
function resendOverdue(node: RaftNode, progress: Progress, now: Micros): void {
  const oldest = progress.inFlight[0];
  if (oldest === undefined || now - oldest.sentAt < heartbeatInterval(node)) return;
  progress.nextIndex = firstUnanswered(progress) ?? progress.nextIndex;
  progress.inFlight = [];
}

/** Returns the first in-flight index that the follower has not acknowledged, or undefined if nothing is in flight. */
export function firstUnanswered({ inFlight, matchIndex }: DeepReadonly<Progress>): number | undefined {
  const oldest = inFlight[0];
  return oldest === undefined ? undefined : Math.max(oldest.first, matchIndex + 1);
}

// -- Heartbeats --

/**
 * Figure 2, Leaders: send heartbeats "during idle periods to prevent election timeouts", that is, to followers that
 * have been sent nothing for a heartbeat interval.
 *
 * @returns the time until the next heartbeat is due.
 */
export function sendDueHeartbeats(node: RaftNode): Micros {
  const interval = heartbeatInterval(node);
  const now = node.monotonic();
  let next = interval;
  let latest: AppendEntries | undefined;
  for (const follower of node.volatile.others) {
    const progress = node.volatile.progress[follower];
    if (progress === undefined) continue;
    const left = progress.sentAt + interval - now;
    if (left > 0) next = Math.min(next, left);
    else latest = sendHeartbeat(node, follower, progress, latest);
  }
  return next;
}

/**
 * Thesis, 6.4: sends a heartbeat to all followers to confirm that this server is still the leader. Replies echo the
 * round number, which distinguishes them from replies to earlier heartbeats. The heartbeat timer is not reset:
 * otherwise a partitioned leader that keeps receiving reads would never check its quorum.
 */
export function beginRound(node: RaftNode): void {
  const { volatile } = node;
  volatile.round += 1;
  let latest: AppendEntries | undefined;
  for (const follower of volatile.others) {
    const progress = volatile.progress[follower];
    if (progress !== undefined) latest = sendHeartbeat(node, follower, progress, latest);
  }
}

function sendHeartbeat(
  node: RaftNode,
  follower: NodeId,
  progress: Progress,
  latest: AppendEntries | undefined,
): AppendEntries {
  // A heartbeat may overtake entries that are in flight. Its prevLogIndex must precede those entries, or the follower
  // would reject the heartbeat.
  const next = firstUnanswered(progress) ?? progress.nextIndex;
  // The terms of compacted entries are unknown. A follower that lacks the snapshot's last entry rejects the heartbeat
  // and is then sent the snapshot.
  const prevLogIndex = Math.max(next - 1, lastIncludedIndex(node.durable));
  return sendAppendEntries(node, follower, progress, prevLogIndex, 0, latest);
}

/** @param latest See `replicateTo`. It must have been built with the same `entriesMax`. */
function sendAppendEntries(
  node: RaftNode,
  follower: NodeId,
  progress: Progress,
  prevLogIndex: number,
  entriesMax: number,
  latest: AppendEntries | undefined,
): AppendEntries {
  const { durable, volatile } = node;
  if (node.bug('credits-wrong-follower')) volatile.lastSentTo = follower;
  const now = node.monotonic();
  progress.sentAt = now;
  const message: AppendEntries =
    latest?.prevLogIndex === prevLogIndex
      ? latest
      : {
          type: 'AppendEntries',
          term: durable.currentTerm,
          prevLogIndex,
          prevLogTerm: termAt(durable, prevLogIndex) ?? 0,
          entries: entriesMax === 0 ? [] : entriesFrom(durable, prevLogIndex + 1, entriesMax),
          leaderCommit: volatile.commitIndex,
          round: volatile.round,
          sentAt: now,
        };
  node.send(follower, message);
  return message;
}

import type { MessageOfType, NodeId } from '../../engine/index.js';
import { followCommitIndex } from './commitment.js';
import {
  appendEntry,
  discardCovered,
  entryAt,
  firstIndexOfTerm,
  lastIncludedIndex,
  lastLogIndex,
  termAt,
  truncateFrom,
} from './log.js';
import { followLeader } from './roles.js';
import type { Raft, RaftNode } from './shape.js';

type AppendEntries = MessageOfType<Raft, 'AppendEntries'>;

/** Figure 2, AppendEntries RPC, receiver. */
export function onAppendEntries(node: RaftNode, message: AppendEntries, from: NodeId): void {
  const { durable } = node;
  // 1. Reject a request from an older term.
  if (message.term < durable.currentTerm)
    return refuse(node, message, from, 0, null, 'the request is from an older term');
  followLeader(node, message.term, from);
  // 2. Reject if the log has no entry at prevLogIndex whose term is prevLogTerm.
  const { prevLogIndex, prevLogTerm } = message;
  const last = lastLogIndex(durable);
  if (prevLogIndex > last) return refuse(node, message, from, last + 1, null, `its log ends at ${last}`);
  const kept = node.bug('keeps-conflicting-entry') ? entryAt(durable, prevLogIndex)?.term : undefined;
  const found = kept ?? termAt(durable, prevLogIndex);
  // `found` is undefined if the entry has been compacted. Such an entry is committed, so it matches the leader's entry.
  if (found !== undefined && found !== prevLogTerm) {
    const why = `its entry ${prevLogIndex} is from term ${found}`;
    return refuse(node, message, from, firstIndexOfTerm(durable, found), found, why);
  }
  appendNewEntries(node, message);
  followCommitIndex(node, message);
  node.send(from, {
    type: 'AppendEntriesReply',
    term: durable.currentTerm,
    success: true,
    matchIndex: prevLogIndex + message.entries.length,
    conflictIndex: 0,
    conflictTerm: null,
    round: message.round,
    sentAt: message.sentAt,
  });
}

/**
 * The optimisation at the end of section 5.3: a rejection includes the term of the conflicting entry and the first
 * index of that term, so that the leader can skip the whole term instead of backing up one entry at a time.
 *
 * @param conflictIndex 0 if the request was from an older term.
 */
function refuse(
  node: RaftNode,
  message: AppendEntries,
  from: NodeId,
  conflictIndex: number,
  conflictTerm: number | null,
  why: string,
): void {
  node.mark('refused-append', { from, prevLogIndex: message.prevLogIndex, conflictIndex }, why);
  node.send(from, {
    type: 'AppendEntriesReply',
    term: node.durable.currentTerm,
    success: false,
    matchIndex: 0,
    conflictIndex,
    conflictTerm,
    round: message.round,
    sentAt: message.sentAt,
  });
}

function appendNewEntries(node: RaftNode, message: AppendEntries): void {
  const { durable } = node;
  if (message.entries.length > 0) discardCovered(durable);
  if (node.bug('truncates-unconditionally')) truncateFrom(node, message.prevLogIndex + 1);
  for (const entry of message.entries) {
    const existing = termAt(durable, entry.index);
    // Do not truncate at a matching entry: this message may have been overtaken by a later one that appended more
    // entries.
    if (existing === entry.term || entry.index <= lastIncludedIndex(durable)) continue;
    // 3. If an existing entry conflicts with the new one, delete it and all that follow it.
    if (existing !== undefined) truncateFrom(node, entry.index);
    // 4. Append entries that are not in the log yet.
    appendEntry(node, entry);
  }
}

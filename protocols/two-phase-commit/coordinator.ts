import type { MessageOfType, NodeId } from '../../engine/index.js';
import { whyNoTransaction } from '../parts/atomic-commitment.js';
import { armTimeout, isAcknowledged, sendDecision, votesYes } from './both-roles.js';
import { findRecord, forget, logDecision, noteKey, writeRecord } from './log.js';
import type { CommitNode, Decision, LogRecord, Transaction, TwoPhaseCommit } from './shape.js';

/* The coordinator (section 7.4), from the request for votes to the last acknowledgement. */

// -- Phase 1: collecting votes --

/**
 * Step 1: send VOTE-REQ to all participants.
 *
 * @param no The nodes that must vote No, or null if votes are random.
 */
export function begin(node: CommitNode, txn: Transaction, no: readonly NodeId[] | null, key?: string): void {
  const refusal = whyNoTransaction(node.members, no);
  if (refusal !== null) return node.fail(txn, refusal);
  // The coordinator votes first, so no other node is involved yet.
  if (!votesYes(node, no)) return node.reply(txn, 'abort');
  // Under presumed abort, an unknown transaction counts as aborted, so the start record need not be forced.
  const isForced = node.options.presume !== 'abort';
  writeRecord(node, txn, { state: 'start', coordinator: node.id }, isForced);
  node.volatile.awaited.set(txn, [...node.peers]);
  noteKey(node, txn, key);
  node.broadcast({ type: 'VoteReq', txn, no, ...(key !== undefined && { key }) });
  armTimeout(node, txn);
}

/** Step 3: if all participants have voted Yes, decide Commit. */
export function onYes(node: CommitNode, { txn }: MessageOfType<TwoPhaseCommit, 'Yes'>, from: NodeId): void {
  if (!isCollectingVotes(node, txn)) return;
  const votesMissing = removeAwaited(node, txn, from);
  if (votesMissing === 0) decide(node, txn, 'commit', node.peers);
}

/** Step 3: if any participant votes No, decide Abort. */
export function onNo(node: CommitNode, { txn }: MessageOfType<TwoPhaseCommit, 'No'>, from: NodeId): void {
  if (isCollectingVotes(node, txn)) {
    const others = node.peers.filter((peer) => peer !== from);
    decide(node, txn, 'abort', others, `${from} voted No`);
  } else {
    // A node that votes No has decided, so the vote counts as an acknowledgement.
    removeAwaited(node, txn, from);
  }
}

/** The timeout of step 3: no node can have decided Commit yet, so the coordinator may abort. */
export function abortForMissingVotes(node: CommitNode, txn: Transaction): void {
  const missing = node.volatile.awaited.get(txn) ?? [];
  decide(node, txn, 'abort', node.peers, `timed out waiting for votes from ${missing.join(', ')}`);
}

function isCollectingVotes(node: CommitNode, txn: Transaction): boolean {
  return findRecord(node, txn)?.state === 'start';
}

/** Removes a node from the awaited list and returns the number of nodes still awaited. */
function removeAwaited(node: CommitNode, txn: Transaction, participant: NodeId): number {
  const awaited = (node.volatile.awaited.get(txn) ?? []).filter((peer) => peer !== participant);
  if (node.volatile.awaited.has(txn)) node.volatile.awaited.set(txn, awaited);
  return awaited.length;
}

// -- Phase 2: announcing the decision --

/** Makes the decision, or repeats it after a crash. */
function decide(
  node: CommitNode,
  txn: Transaction,
  decision: Decision,
  targets: readonly NodeId[],
  why?: string,
): void {
  // An abort record need not be forced to disk under presumed abort or presumed commit. Under presumed abort, recovery
  // treats a missing record as an abort. Under presumed commit, it does the same for a `start` record with no decision.
  const isForced = decision === 'commit' || node.options.presume === 'nothing';
  logDecision(node, txn, decision, node.id, isForced && !node.bug('forgets-decision'), why);
  const awaitsAcks = isAcknowledged(node, decision) && !node.bug('forgets-before-acknowledged');
  node.volatile.awaited.set(txn, awaitsAcks ? [...targets] : []);
  for (const peer of targets) sendDecision(node, peer, txn, decision);
  node.reply(txn, decision);
  armTimeout(node, txn);
}

/** With cooperative termination, participants keep the decision for each other until all have acknowledged it. */
export function onAck(node: CommitNode, { txn }: MessageOfType<TwoPhaseCommit, 'Ack'>, from: NodeId): void {
  // The sender may have learned of a No vote before this coordinator did. Its Ack must not count as a vote.
  if (isCollectingVotes(node, txn)) return;
  const acksMissing = removeAwaited(node, txn, from);
  if (acksMissing === 0 && node.options.cooperative) node.send(from, { type: 'Forget', txn });
}

/** The timeout after the decision: resend it until all have acknowledged it, and then forget the transaction. */
export function repeatDecision(node: CommitNode, txn: Transaction, decision: Decision): void {
  const awaited = node.volatile.awaited.get(txn) ?? [];
  if (awaited.length === 0) return forget(node, txn);
  for (const peer of awaited) sendDecision(node, peer, txn, decision);
  armTimeout(node, txn);
}

// -- After failures --

/** Answers an uncertain participant with the decision, or with the presumed outcome if there is no record. */
export function answerAsCoordinator(node: CommitNode, txn: Transaction, from: NodeId): void {
  const { presume } = node.options;
  const state = findRecord(node, txn)?.state;
  if (state === 'commit' || state === 'abort') sendDecision(node, from, txn, state);
  else if (state === undefined && presume !== 'nothing') sendDecision(node, from, txn, presume);
}

/** Recovery: abort an undecided transaction, and resend the decision of a decided one. */
export function recoverAsCoordinator(node: CommitNode, txn: Transaction, { state }: LogRecord): void {
  decide(node, txn, state === 'commit' ? 'commit' : 'abort', node.peers);
}

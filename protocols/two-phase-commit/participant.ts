import type { MessageOfType, NodeId } from '../../engine/index.js';
import { armTimeout, isAcknowledged, sendDecision, votesYes } from './both-roles.js';
import { findRecord, forget, logDecision, noteKey, writeRecord } from './log.js';
import type { CommitNode, Decision, LogRecord, Transaction, TwoPhaseCommit } from './shape.js';

/* A participant (section 7.4), from its vote to its acknowledgement of the decision. */

// -- Phase 1: voting --

/** Step 2: vote. A node that votes Yes becomes uncertain, and a node that votes No aborts at once. */
export function onVoteReq(
  node: CommitNode,
  { txn, no, key }: MessageOfType<TwoPhaseCommit, 'VoteReq'>,
  coordinator: NodeId,
): void {
  noteKey(node, txn, key);
  // Another participant's DecisionReq may have arrived first, and made this node abort.
  const hasAborted = findRecord(node, txn) !== undefined;
  if (hasAborted) {
    node.send(coordinator, { type: 'No', txn });
  } else if (votesYes(node, no)) {
    writeRecord(node, txn, { state: 'yes', coordinator }, true);
    node.send(coordinator, { type: 'Yes', txn });
  } else {
    logDecision(node, txn, 'abort', coordinator, isAcknowledged(node, 'abort'), 'it voted No');
    node.send(coordinator, { type: 'No', txn });
  }
  armTimeout(node, txn);
}

// -- Phase 2: learning the decision --

/** Step 4: adopt the decision, which comes from the coordinator or from another participant. */
export function learn(node: CommitNode, txn: Transaction, decision: Decision, from: NodeId): void {
  const record = findRecord(node, txn);
  const needsAck = isAcknowledged(node, decision);
  if (record?.state === 'yes') {
    const hasQueriedPeers = node.options.cooperative && node.volatile.asked.has(txn);
    if (hasQueriedPeers) flush(node, txn);
    // Force the record if it will be acknowledged, because the acknowledgement promises that the record is durable.
    logDecision(node, txn, decision, record.coordinator, needsAck);
    armTimeout(node, txn);
  }
  if (needsAck) acknowledge(node, txn, record?.coordinator ?? from);
}

function acknowledge(node: CommitNode, txn: Transaction, coordinator: NodeId): void {
  if (!node.volatile.unflushed.has(txn)) node.send(coordinator, { type: 'Ack', txn });
}

/** The timeout after the decision: acknowledge it again, until the coordinator answers with Forget. */
export function repeatAck(node: CommitNode, txn: Transaction, coordinator: NodeId): void {
  // Without cooperative termination only the coordinator is ever queried, so a participant may forget its decision.
  if (!node.options.cooperative) return forget(node, txn);
  for (const peer of node.volatile.unflushed.get(txn) ?? []) node.send(peer, { type: 'Flush', txn });
  acknowledge(node, txn, coordinator);
  armTimeout(node, txn);
}

// -- After failures --

/** The termination protocol. A participant that gets no answer is blocked and can only keep asking. */
export function askForDecision(node: CommitNode, txn: Transaction, coordinator: NodeId): void {
  if (node.bug('presumes-abort-after-yes')) return logDecision(node, txn, 'abort', coordinator, true);
  const times = (node.volatile.asked.get(txn) ?? 0) + 1;
  node.volatile.asked.set(txn, times);
  if (times === 2) node.mark('blocked', { txn });
  const targets = node.options.cooperative ? node.peers : [coordinator];
  const request = { type: 'DecisionReq', txn, coordinator } as const;
  for (const target of targets) node.send(target, request);
  armTimeout(node, txn);
}

/** Cooperative termination: answers another participant, unless this one is uncertain too. */
export function answerAsParticipant(node: CommitNode, txn: Transaction, coordinator: NodeId, from: NodeId): void {
  const state = findRecord(node, txn)?.state;
  if (state === 'commit' || state === 'abort') {
    sendDecision(node, from, txn, state);
  } else if (state === undefined) {
    // This node has not voted, so it may abort unilaterally. Force the record so that it can never vote Yes later.
    logDecision(node, txn, 'abort', coordinator, true, 'it was queried for the decision before it had voted');
    armTimeout(node, txn);
    sendDecision(node, from, txn, 'abort');
  }
}

/** Recovery: an uncertain participant runs the termination protocol. */
export function recoverAsParticipant(node: CommitNode, txn: Transaction, { state, coordinator }: LogRecord): void {
  if (state === 'yes') askForDecision(node, txn, coordinator);
  else armTimeout(node, txn);
}

// -- Flushing queries (cooperative termination only) --

/**
 * Before acknowledging a decision, a participant that has queried its peers must ensure that none of its queries is
 * still in flight. A late query could reach a peer that has forgotten the transaction. That peer would conclude that it
 * had never voted, and would abort. Connections are FIFO, so a Flush round trip proves that the query has been
 * delivered.
 */
function flush(node: CommitNode, txn: Transaction): void {
  if (node.bug('acknowledges-with-question-open')) return;
  node.volatile.unflushed.set(txn, [...node.peers]);
  node.broadcast({ type: 'Flush', txn });
}

/** Records that no query to a peer is in flight. After the last peer, the participant acknowledges the decision. */
export function flushed(node: CommitNode, txn: Transaction, peer: NodeId): void {
  const { unflushed } = node.volatile;
  const left = unflushed.get(txn)?.filter((other) => other !== peer);
  if (left === undefined) return;
  if (left.length > 0) {
    unflushed.set(txn, left);
    return;
  }
  unflushed.delete(txn);
  const record = findRecord(node, txn);
  if (record !== undefined) acknowledge(node, txn, record.coordinator);
}

/** A reset drops all messages in flight, including any DecisionReq. */
export function onConnectionReset(node: CommitNode, peer: NodeId): void {
  for (const txn of [...node.volatile.unflushed.keys()]) flushed(node, txn, peer);
}

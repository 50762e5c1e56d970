import { ms, type NodeId } from '../../engine/index.js';
import type { CommitNode, Decision, Transaction } from './shape.js';

/* The rules that the coordinator and the participants have in common. */

/** @param no The nodes that must vote No, or null if votes are random. */
export function votesYes(node: CommitNode, no: readonly NodeId[] | null): boolean {
  if (no !== null) return !no.includes(node.id);
  return !node.random.chance('vote-no', 1 - node.options.yesProbability);
}

/**
 * Returns true if participants must acknowledge the decision. A decision that matches the presumed outcome normally
 * needs no acknowledgement. With cooperative termination every decision needs one, because the coordinator must tell
 * the participants when they may forget the transaction.
 */
export function isAcknowledged(node: CommitNode, decision: Decision): boolean {
  return node.options.presume !== decision || node.options.cooperative;
}

export function sendDecision(node: CommitNode, to: NodeId, txn: Transaction, decision: Decision): void {
  node.send(to, { type: decision === 'commit' ? 'Commit' : 'Abort', txn });
}

/** Restarts the transaction's timeout timer. */
export function armTimeout(node: CommitNode, txn: Transaction): void {
  node.setTimer('timeout', ms(node.options.timeoutMs), { txn }, txn);
}

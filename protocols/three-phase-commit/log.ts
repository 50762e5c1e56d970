import { ms, type Node, type NodeId } from '../../engine/index.js';
import type { Decision } from '../parts/atomic-commitment.js';
import type { Live, State, ThreePhaseCommit, Transaction } from './shape.js';

export type Site = Node<ThreePhaseCommit>;

export function stateOf(node: Site, txn: Transaction): State | undefined {
  return node.durable.log.get(txn)?.state;
}

export function isDecided(state: State | undefined): state is Decision {
  return state === 'commit' || state === 'abort';
}

export function write(node: Site, txn: Transaction, state: State, decider: NodeId | null = null): void {
  node.durable.log.set(txn, { state, decider });
}

export function enter(node: Site, txn: Transaction, live: Omit<Live, 'states'>): Live {
  const entered = { ...live, states: new Map<NodeId, State>() };
  node.volatile.live.set(txn, entered);
  return entered;
}

/**
 * Sets the transaction's timer. A coordinator waits one timeout for a response. A participant waits two, so that the
 * coordinator has time to detect another node's failure first.
 */
export function armTimeout(node: Site, txn: Transaction, times: 1 | 2): void {
  node.setTimer('timeout', ms(times * node.options.timeoutMs), { txn }, txn);
}

/**
 * Records the decision and sends it to all peers until each has acknowledged it.
 *
 * @param why The rule that caused an abort.
 */
export function decide(node: Site, txn: Transaction, decision: Decision, why?: string): void {
  conclude(node, txn, decision, node.id, why);
  node.reply(txn, decision);
  resendDecision(node, txn, [...node.peers]);
}

export function resendDecision(node: Site, txn: Transaction, targets: NodeId[]): void {
  node.volatile.unacknowledged.set(txn, targets);
  const state = stateOf(node, txn);
  if (!isDecided(state)) return;
  for (const peer of targets) sendDecision(node, peer, txn, state);
  armTimeout(node, txn, 1);
}

export function sendDecision(node: Site, to: NodeId, txn: Transaction, decision: Decision): void {
  node.send(to, { type: decision === 'commit' ? 'Commit' : 'Abort', txn });
}

/**
 * Handles a decision received from the coordinator or from another node. If this node is the coordinator, or was the
 * coordinator before it crashed, it must still collect acknowledgements of the decision. A participant that voted No
 * relies on the coordinator for this, even if the coordinator learned the decision from that participant.
 */
export function learn(node: Site, txn: Transaction, decision: Decision, from: NodeId): void {
  const state = stateOf(node, txn);
  if (state !== undefined && !isDecided(state)) {
    if (node.volatile.live.get(txn)?.coordinator === node.id) decide(node, txn, decision);
    else conclude(node, txn, decision, from);
  }
  node.send(from, { type: 'Done', txn });
  if (state !== undefined) armTimeout(node, txn, 2);
}

function conclude(node: Site, txn: Transaction, decision: Decision, decider: NodeId, why?: string): void {
  write(node, txn, decision, decider);
  node.volatile.live.delete(txn);
  node.mark(decision, { txn }, why);
}

/**
 * Handles an acknowledgement of the decision. No node forgets a decision until all nodes have acknowledged it. If this
 * node has no record of the transaction, the sender can therefore safely forget the transaction too.
 */
export function onDone(node: Site, txn: Transaction, from: NodeId): void {
  const missing = node.volatile.unacknowledged.get(txn)?.filter((peer) => peer !== from);
  if (missing !== undefined) node.volatile.unacknowledged.set(txn, missing);
  if (missing?.length === 0 || stateOf(node, txn) === undefined) node.send(from, { type: 'Forget', txn });
}

/**
 * Deletes the transaction's record after a delay, because a query about the transaction may still be in flight for up
 * to one timeout.
 */
export function forgetLater(node: Site, txn: Transaction): void {
  node.cancelTimer('timeout', txn);
  node.setTimer('forget', ms(2 * node.options.timeoutMs), { txn }, txn);
}

export function forget(node: Site, txn: Transaction): void {
  node.durable.log.delete(txn);
  node.volatile.unacknowledged.delete(txn);
}

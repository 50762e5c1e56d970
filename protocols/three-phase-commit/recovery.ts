import type { NodeId } from '../../engine/index.js';
import {
  decide,
  enter,
  isDecided,
  learn,
  stateOf,
  sendDecision,
  resendDecision,
  armTimeout,
  type Site,
} from './log.js';
import type { State, Transaction } from './shape.js';

/**
 * Recovers from the log. A node that crashed while undecided must ask for the decision, even if it was in the
 * pre-commit state, because the other nodes may have decided without it.
 */
export function recover(node: Site): void {
  for (const [txn, { state, decider }] of [...node.durable.log]) {
    if (isDecided(state)) {
      if (decider === node.id) resendDecision(node, txn, [...node.peers]);
      else armTimeout(node, txn, 2);
    } else if (node.bug('aborts-on-recovery')) {
      decide(node, txn, 'abort');
    } else {
      enter(node, txn, { coordinator: node.id, up: [], phase: 'recover', awaited: [] });
      ask(node, txn);
    }
  }
}

export function ask(node: Site, txn: Transaction): void {
  node.broadcast({ type: 'DecisionReq', txn });
  armTimeout(node, txn, 2);
}

export function onDecisionReq(node: Site, txn: Transaction, from: NodeId): void {
  const state = stateOf(node, txn);
  if (isDecided(state)) return sendDecision(node, from, txn, state);
  if (state === undefined) return decide(node, txn, 'abort', 'it has not voted, so no node can have committed');
  if (node.volatile.live.get(txn)?.phase === 'recover') node.send(from, { type: 'Recovering', txn, state });
}

/**
 * Handles a reply from another node that is also recovering. After all nodes have failed, recovery can complete only
 * when all of them have restarted. They then include the last node to fail, so every state is known and each node
 * independently reaches the same decision.
 */
export function onRecovering(node: Site, txn: Transaction, state: State, from: NodeId): void {
  const live = node.volatile.live.get(txn);
  if (live?.phase !== 'recover') return;
  live.states.set(from, state);
  if (live.states.size < node.peers.length) return;
  const states = [stateOf(node, txn), ...live.states.values()];
  node.mark('total-failure', { txn });
  decide(node, txn, states.includes('pre-commit') ? 'commit' : 'abort');
}

/**
 * Resends this node's acknowledgement to the node that made the decision. This repeats until that node replies with
 * Forget.
 */
export function remind(node: Site, txn: Transaction, decider: NodeId): void {
  learn(node, txn, stateOf(node, txn) === 'commit' ? 'commit' : 'abort', decider);
}

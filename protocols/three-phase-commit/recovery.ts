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
 * Recovers from the log. A node that failed while undecided cannot know what the others have done since, whatever its
 * own state.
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
  if (state === undefined) return decide(node, txn, 'abort', 'it has not voted, so nobody has committed');
  if (node.volatile.live.get(txn)?.phase === 'recover') node.send(from, { type: 'Recovering', txn, state });
}

/**
 * Recovery from a total failure completes when all nodes are back. The last node to fail is then among them, so all
 * states are known and every node independently reaches the same decision.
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

/** Acknowledges the decision to the decider again. This repeats until the decider reports that all nodes have it. */
export function remind(node: Site, txn: Transaction, decider: NodeId): void {
  learn(node, txn, stateOf(node, txn) === 'commit' ? 'commit' : 'abort', decider);
}

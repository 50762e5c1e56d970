import type { NodeId } from '../../engine/index.js';
import { end, wait, type Site } from './calls.js';
import { above, below } from './election.js';
import { timeoutMsMin } from './shape.js';

// The textbook version (Coulouris, Dollimore, Kindberg; Tanenbaum). It has no Halt step, so Assertion 1 does not hold.

/** Sends ELECTION to all higher nodes. Each live recipient answers and starts its own election. */
export function electionByTextbook(node: Site): void {
  if (isElecting(node)) return;
  node.mark('election');
  for (const peer of above(node)) node.send(peer, { type: 'Election' });
  Object.assign(node.volatile, { s: 'Election', c: null });
  if (above(node).length === 0) announce(node);
  else wait(node, 'Election', node.options.callMs);
}

export function challenged(node: Site, from: NodeId): void {
  if (node.bug('answers-nobody')) return;
  node.send(from, { type: 'Answer' });
  electionByTextbook(node);
}

/** A higher node is alive, so wait for its announcement. If none arrives, the election restarts. */
export function answered(node: Site): void {
  if (node.volatile.calls?.phase === 'Election') wait(node, 'Announcement', timeoutMsMin(node));
}

function isElecting({ volatile: { calls } }: Site): boolean {
  return calls?.phase === 'Election' || calls?.phase === 'Announcement';
}

export function announce(node: Site): void {
  Object.assign(node.volatile, { s: 'Normal', c: node.id });
  node.mark('became-coordinator');
  for (const peer of below(node)) node.send(peer, { type: 'Coordinator' });
}

/**
 * Handles COORDINATOR. If the sender has a lower priority, it does not know that this node is alive, so this node
 * starts an election.
 */
export function announced(node: Site, from: NodeId): void {
  if (above(node).includes(from)) {
    end(node);
    Object.assign(node.volatile, { s: 'Normal', c: from });
  } else electionByTextbook(node);
}

import { ms, type Node, type NodeId } from '../../engine/index.js';
import type { Bully, Calls, Phase } from './shape.js';

export type Site = Node<Bully>;

/** An upper bound on the number of calls that a node makes in one incarnation. */
const CALLS_PER_INCARNATION = 1_000_000_000;

type Called = 'AreYouThere' | 'AreYouNormal' | 'Halt' | 'NewCoordinator' | 'Ready';

/**
 * The paper's `CALL proc(j, …), ONTIMEOUT …`, sent to several nodes in parallel. The call completes when all targets
 * have responded, or after `callMs`. A node has only one call in progress, so a new call replaces the previous one.
 */
export function call(node: Site, phase: Phase, type: Called, targets: readonly NodeId[]): void {
  const number = begin(node, phase, targets, targets.length === 0 ? 0 : node.options.callMs);
  for (const peer of targets) node.send(peer, { type, call: number });
}

/** Waits for `forMs` milliseconds without expecting a `Response`. */
export function wait(node: Site, phase: Phase, forMs: number): void {
  begin(node, phase, [], forMs);
}

function begin(node: Site, phase: Phase, targets: readonly NodeId[], forMs: number): number {
  const number = node.durable.lives * CALLS_PER_INCARNATION + ++node.volatile.callsMade;
  node.volatile.calls = { phase, number, awaited: [...targets], yes: [], no: [] };
  node.setTimer('onTimeout', ms(forMs), { number });
  return number;
}

export function respond(node: Site, to: NodeId, number: number, yes: boolean): void {
  if (node.bug('answers-nobody')) return;
  node.send(to, { type: 'Response', call: number, yes });
}

/** Records a response. Returns the call if this was the last outstanding response, and null otherwise. */
export function answer(node: Site, from: NodeId, number: number, yes: boolean): Calls | null {
  const { calls } = node.volatile;
  if (calls?.number !== number || !calls.awaited.includes(from)) return null; // A late or duplicated response.
  calls.awaited = calls.awaited.filter((peer) => peer !== from);
  (yes ? calls.yes : calls.no).push(from);
  return calls.awaited.length > 0 ? null : end(node);
}

/** Handles a call timeout. Returns the call, or null if it had already completed. */
export function timedOut(node: Site, number: number): Calls | null {
  return node.volatile.calls?.number === number ? end(node) : null;
}

/** Ends the call in progress and returns it. Later responses are ignored. */
export function end(node: Site): Calls | null {
  const { calls } = node.volatile;
  node.volatile.calls = null;
  node.cancelTimer('onTimeout');
  return calls;
}

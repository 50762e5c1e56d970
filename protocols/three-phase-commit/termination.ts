import type { NodeId } from '../../engine/index.js';
import { decide, isDecided, stateOf, sendDecision, armTimeout, write, type Site } from './log.js';
import type { Live, State, Transaction } from './shape.js';

/** The coordinator has failed, so elect the first node that is believed to be operational. */
export function elect(node: Site, txn: Transaction, live: Live): void {
  live.up = live.up.filter((id) => id !== live.coordinator);
  const elected = live.up[0] ?? node.id;
  if (elected === node.id) return coordinate(node, txn, live);
  live.coordinator = elected;
  node.send(elected, { type: 'UrElected', txn });
  armTimeout(node, txn, 2);
}

export function onUrElected(node: Site, txn: Transaction, from: NodeId): void {
  const state = stateOf(node, txn);
  if (isDecided(state)) return sendDecision(node, from, txn, state);
  if (state === undefined) return decide(node, txn, 'abort', 'the coordinator failed before asking it to vote');
  const live = node.volatile.live.get(txn);
  if (live?.phase === 'follow') coordinate(node, txn, live);
}

/** Phase 1 of the termination protocol: collect the state of every operational node. */
function coordinate(node: Site, txn: Transaction, live: Live): void {
  followOnly(live, node.id);
  live.phase = 'states';
  live.states = new Map([[node.id, stateOf(node, txn)!]]);
  live.awaited = live.up.filter((id) => id !== node.id);
  node.mark('new-coordinator', { txn });
  for (const peer of live.awaited) node.send(peer, { type: 'StateReq', txn });
  if (live.awaited.length === 0) return terminate(node, txn, live);
  armTimeout(node, txn, 1);
}

/**
 * Follows `coordinator`, and removes the nodes that precede it from the set of nodes believed to be operational (the UP
 * set). Those nodes must have failed, or one of them would have been elected instead.
 */
function followOnly(live: Live, coordinator: NodeId): void {
  const index = live.up.indexOf(coordinator);
  if (index > 0) live.up = live.up.slice(index);
  live.coordinator = coordinator;
}

export function onStateReq(node: Site, txn: Transaction, from: NodeId): void {
  let state = stateOf(node, txn);
  const live = node.volatile.live.get(txn);
  if (state === undefined) {
    state = 'abort'; // The node has not voted yet, and must never vote Yes after reporting this state.
    write(node, txn, 'abort', from);
    node.mark('abort', { txn }, 'the coordinator failed before asking it to vote');
  } else if (!isDecided(state)) {
    // Do not respond if this node has restarted, because it no longer counts as operational for this transaction. Also
    // ignore a coordinator that this node already presumes to have failed.
    if (live === undefined || live.phase === 'recover' || !live.up.includes(from)) return;
    followOnly(live, from);
    live.phase = 'follow';
  }
  node.send(from, { type: 'State', txn, state });
  armTimeout(node, txn, 2);
}

export function onState(node: Site, txn: Transaction, state: State, from: NodeId): void {
  const live = node.volatile.live.get(txn);
  if (live?.phase !== 'states') return;
  live.states.set(from, state);
  live.awaited = live.awaited.filter((peer) => peer !== from);
  if (live.awaited.length === 0) terminate(node, txn, live);
}

/** Applies the termination rules to the states of all operational nodes. */
export function terminate(node: Site, txn: Transaction, live: Live): void {
  const states = [...live.states];
  const known = (wanted: State): boolean => states.some(([, state]) => state === wanted);
  if (known('abort')) return decide(node, txn, 'abort', 'termination rule TR1: at least one node has aborted');
  if (known('commit')) return decide(node, txn, 'commit'); // TR2
  if (!known('pre-commit'))
    return decide(node, txn, 'abort', 'termination rule TR3: all operational nodes are uncertain');
  // Termination rule TR4: first send PreCommit to the uncertain nodes, so that none of them can later abort under rule
  // TR3.
  const uncertain = states.filter(([id, state]) => id !== node.id && state !== 'pre-commit').map(([id]) => id);
  write(node, txn, 'pre-commit');
  if (node.bug('commits-over-uncertain')) return decide(node, txn, 'commit');
  preCommit(node, txn, live, uncertain);
}

export function preCommit(node: Site, txn: Transaction, live: Live, targets: readonly NodeId[]): void {
  if (targets.length === 0) return decide(node, txn, 'commit');
  live.phase = 'acks';
  live.awaited = [...targets];
  for (const peer of targets) node.send(peer, { type: 'PreCommit', txn });
  armTimeout(node, txn, 1);
}

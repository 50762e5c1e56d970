import { ms, type NodeId } from '../../engine/index.js';
import type { PaxosNode } from './shape.js';

/*
 * Section 2.4: progress requires a distinguished proposer. Safety does not depend on which node is selected, so the
 * nodes need not agree on the choice. Each node considers itself and the peers that it has heard from recently, and
 * selects the one with the lowest name.
 */

const SILENT_HEARTBEATS = 3;

export function watchPeers(node: PaxosNode): void {
  if (node.options.cure !== 'distinguished') return;
  for (const peer of node.peers) node.volatile.heardAt.set(peer, node.monotonic());
  onAliveTimer(node);
}

export function onAliveTimer(node: PaxosNode): void {
  node.broadcast({ type: 'Alive' });
  node.setTimer('alive', ms(node.options.heartbeatMs));
}

export function onAlive(node: PaxosNode, from: NodeId): void {
  node.volatile.heardAt.set(from, node.monotonic());
}

/** Returns the distinguished proposer as seen by this node, or null if every node proposes for itself. */
export function distinguishedProposer(node: PaxosNode): NodeId | null {
  if (node.options.cure !== 'distinguished') return null;
  const since = node.monotonic() - SILENT_HEARTBEATS * ms(node.options.heartbeatMs);
  let first = node.id;
  for (const peer of node.peers) {
    if (peer < first && (node.volatile.heardAt.get(peer) ?? since) > since) first = peer;
  }
  return first;
}

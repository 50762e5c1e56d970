import type { NodeId } from '../../engine/index.js';
import { dismiss, sendCEpoch } from './discovery.js';
import { lookForLeader, notify } from './looking.js';
import type { ZabNode } from './shape.js';

/**
 * Handles a connection reset. Election messages and leader traffic share one connection, so a new connection does not
 * imply a new leader.
 */
export function onReset(node: ZabNode, peer: NodeId): void {
  const { volatile } = node;
  dismiss(node, peer);
  volatile.outofelection.delete(peer);
  if (volatile.state !== 'following' || volatile.leader !== peer) return;
  node.mark('lost-leader');
  lookForLeader(node);
}

export function onOpen(node: ZabNode, peer: NodeId): void {
  const { state, phase, leader } = node.volatile;
  if (state === 'looking') notify(node, peer);
  else if (leader === peer && phase === 'discovery') sendCEpoch(node);
}

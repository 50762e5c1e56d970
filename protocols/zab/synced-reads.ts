import type { MessageOfType, NodeId } from '../../engine/index.js';
import { readKey } from '../parts/key-value.js';
import { hearsLeader } from './liveness.js';
import type { Proposal, Zab, ZabNode } from './shape.js';

// ZooKeeper's sync operation: a follower contacts the leader, and serves the read once it has delivered every
// transaction that was proposed before the request.

export function onSync(node: ZabNode, { id }: MessageOfType<Zab, 'SYNC'>, from: NodeId): void {
  const { volatile } = node;
  if (volatile.state === 'leading') onSyncAsked(node, from, id);
  else if (hearsLeader(node, from, ['broadcast'])) readSynced(node, id);
}

/**
 * The leader replies once all current proposals are committed. It does not confirm its leadership first, so it also
 * replies if it has been deposed without noticing (ZOOKEEPER-2136).
 */
export function onSyncAsked(node: ZabNode, to: NodeId, id: number): void {
  const { volatile } = node;
  const last = volatile.proposals.get(volatile.counter);
  if (last === undefined) answerSync(node, to, id);
  else last.syncs.push({ to, id });
}

export function answerSyncs(node: ZabNode, { syncs }: Proposal): void {
  for (const { to, id } of syncs) answerSync(node, to, id);
}

function answerSync(node: ZabNode, to: NodeId, id: number): void {
  if (to === node.id) readSynced(node, id);
  else node.send(to, { type: 'SYNC', id });
}

function readSynced(node: ZabNode, id: number): void {
  const { volatile } = node;
  const read = volatile.syncing.get(id);
  if (read === undefined) return;
  volatile.syncing.delete(id);
  node.reply(read.ref, readKey(volatile.machine.data, read.key));
}

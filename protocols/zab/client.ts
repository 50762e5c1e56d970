import type { NodeId, RequestRef, Session } from '../../engine/index.js';
import { readKey, type KeyValueCommand } from '../parts/key-value.js';
import { propose } from './broadcast.js';
import type { Zab, ZabNode } from './shape.js';
import { onSyncAsked } from './synced-reads.js';

/** The primary broadcasts client commands. Other nodes redirect clients to it. */
export function onCommand(
  node: ZabNode,
  ref: RequestRef<Zab>,
  command: KeyValueCommand,
  session: Session | null,
): void {
  const { volatile, options } = node;
  if (volatile.phase !== 'broadcast' || volatile.state !== 'leading') return node.redirect(ref, redirectTarget(node));
  if (volatile.proposals.size >= options.outstandingMax) return node.fail(ref, 'overloaded');
  propose(node, ref, command, session);
}

function redirectTarget({ id, volatile }: ZabNode): NodeId | null {
  return volatile.leader === id ? null : volatile.leader;
}

export function onRead(node: ZabNode, ref: RequestRef<Zab, 'read'>, key: string, session: Session | null): void {
  const { volatile, options } = node;
  if (options.reads === 'broadcast') return onCommand(node, ref, { op: 'read', key }, session);
  if (volatile.phase !== 'broadcast') return node.redirect(ref, redirectTarget(node));
  if (options.reads === 'local') return node.reply(ref, readKey(volatile.machine.data, key));
  volatile.syncs += 1;
  volatile.syncing.set(volatile.syncs, { ref, key });
  if (volatile.state === 'leading') onSyncAsked(node, node.id, volatile.syncs);
  else if (volatile.leader !== null) node.send(volatile.leader, { type: 'SYNC', id: volatile.syncs });
}

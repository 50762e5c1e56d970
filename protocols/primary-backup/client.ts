import type { RequestRef, Session } from '../../engine/index.js';
import { applyOnce, readKey, type KeyValueCommand } from '../parts/key-value.js';
import { copyValue } from '../parts/values.js';
import { copyUpdate, serve } from './copying.js';
import { isData } from './epochs.js';
import type { PrimaryBackup, PrimaryBackupNode } from './shape.js';
import { sendHeartbeat } from './take-over.js';

/**
 * Applies an update on the primary and replicates it. The client gets its reply once the update has reached as many
 * replicas as the replication mode requires.
 */
export function onUpdate(
  node: PrimaryBackupNode,
  ref: RequestRef<PrimaryBackup>,
  command: KeyValueCommand,
  session: Session | null,
): void {
  const { durable, volatile, options } = node;
  if (volatile.role !== 'primary') return node.redirect(ref, volatile.primary);
  if (volatile.waiting.length >= options.windowMax) return node.fail(ref, 'overloaded');
  const { replica } = durable;
  replica.seq += 1;
  const { result } = applyOnce(replica.machine, command, session, replica.seq, options.sessionsMax);
  volatile.waiting.push({ ref, isRead: false, result: copyValue(result), seq: replica.seq, round: 0 });
  copyUpdate(node, { seq: replica.seq, command, session });
  serve(node);
}

/**
 * Reads the current state, but delays the reply until that state is replicated. Otherwise, a client could read an
 * update that is then lost when the primary crashes. With `readMode: confirmed`, the primary also sends a heartbeat and
 * waits for acknowledgements from the same nodes that a write would need. Their acknowledgements show that they know of
 * no later primary.
 */
export function onRead(node: PrimaryBackupNode, ref: RequestRef<PrimaryBackup, 'read'>, key: string): void {
  const { durable, volatile, options } = node;
  const result = copyValue(readKey(durable.replica.machine.data, key));
  if (options.readMode === 'replica' && isData(node, node.id)) return node.reply(ref, result);
  if (volatile.role !== 'primary') return node.redirect(ref, volatile.primary);
  if (node.bug('reads-local')) return node.reply(ref, result);
  if (volatile.waiting.length >= options.windowMax) return node.fail(ref, 'overloaded');
  const confirmed = options.readMode !== 'local';
  if (confirmed) volatile.round += 1;
  volatile.waiting.push({ ref, isRead: true, result, seq: durable.replica.seq, round: confirmed ? volatile.round : 0 });
  serve(node);
  if (confirmed && volatile.waiting.length > 0) sendHeartbeat(node);
}

import type { NodeId } from '../../engine/index.js';
import { armElectionTimer } from '../parts/election-timer.js';
import type { PrimaryBackupNode } from './shape.js';

/** True if this node stores data. Witnesses only vote. */
export function isData(node: Pick<PrimaryBackupNode, 'options'>, id: NodeId): boolean {
  return !node.options.witnesses.includes(id);
}

export function dataPeers(node: PrimaryBackupNode): NodeId[] {
  return node.peers.filter((peer) => isData(node, peer));
}

/** Returns the epoch that this node uses in its messages as primary. */
export function ownEpoch(node: PrimaryBackupNode): number {
  return node.options.fencing === 'none' ? node.durable.replica.epoch : node.durable.vote.epoch;
}

/**
 * Applies fencing to an incoming message, and returns true if the message should be processed. A message from an older
 * epoch is rejected with `Refuse`. A newer epoch makes a primary or candidate step down.
 */
export function acceptsEpoch(node: PrimaryBackupNode, epoch: number, from: NodeId): boolean {
  if (node.options.fencing === 'none') return true;
  const known = node.durable.vote.epoch;
  if (epoch < known) {
    node.mark('refused-epoch', { epoch, known }, 'the receiver knows a newer epoch');
    node.send(from, { type: 'Refuse', epoch: known });
    return false;
  }
  if (epoch > known) adoptEpoch(node, epoch);
  return true;
}

export function adoptEpoch(node: PrimaryBackupNode, epoch: number): void {
  node.durable.vote = { epoch, votedFor: null };
  node.volatile.early = new Map();
  if (node.volatile.role === 'primary' || node.volatile.role === 'candidate') stepDown(node);
}

/**
 * Turns a primary or candidate into a backup. Pending writes get no reply, because the next primary may or may not have
 * them.
 */
export function stepDown(node: PrimaryBackupNode): void {
  const { volatile, options } = node;
  node.mark('gave-way', { from: volatile.role });
  for (const { ref, isRead } of volatile.waiting) if (isRead) node.redirect(ref, null);
  volatile.role = 'backup';
  volatile.primary = null;
  volatile.grants = [];
  volatile.found = null;
  volatile.proposed = null;
  volatile.waiting = [];
  volatile.updates = new Map();
  volatile.joining = new Map();
  volatile.progress = new Map();
  node.cancelTimer('heartbeat');
  node.cancelTimer('copy');
  if (options.failover === 'automatic' || isDesignatedPrimary(node)) armElectionTimer(node);
}

/**
 * Returns true if the operator designated this node as primary and the node should keep trying to be elected. With
 * witnesses, it keeps trying until it hears from another primary. This is necessary because the candidate that deposed
 * it may turn out to be out of sync, in which case no other node would start an election.
 */
function isDesignatedPrimary({ id, options }: PrimaryBackupNode): boolean {
  return options.fencing === 'witnesses' && options.primary === id;
}

/**
 * Handles any message from a primary, and returns true if it should be processed. Two primaries in the same epoch
 * (impossible with witnesses) ignore each other.
 */
export function followPrimary(node: PrimaryBackupNode, epoch: number, from: NodeId): boolean {
  if (!node.bug('ignores-epochs') && !acceptsEpoch(node, epoch, from)) return false;
  const { volatile } = node;
  if (volatile.role === 'primary') return node.bug('ignores-epochs');
  if (volatile.role === 'candidate') stepDown(node);
  const now = node.monotonic();
  volatile.primary = from;
  volatile.letsPass = 0;
  volatile.heardPrimaryAt = now;
  volatile.timerResetAt = now;
  return true;
}

import type { MessageOfType, NodeId } from '../../engine/index.js';
import { mergeCrashVector, assignIncarnation } from './crash-vector.js';
import { quorum, sendToOthers } from './group.js';
import { assumeLeaseGranted } from './lease.js';
import type { Replica, ViewstampedReplication } from './shape.js';

/*
 * Section 4.3, diskless recovery: a replica that has crashed requests its state from the others, and does not
 * participate in the protocol until it has recovered. A nonce distinguishes responses to this recovery from responses
 * to an earlier one.
 *
 * Deviation: with crash vectors, a preliminary round tells the replica how often it has crashed.
 */

export function beginRecovery(replica: Replica): void {
  const { volatile, options } = replica;
  volatile.status = 'recovering';
  volatile.recoverAfter = null;
  // The paper suggests using the clock as the nonce. Add a random part, because a clock can be set back.
  volatile.nonce = `${replica.wall()}.${replica.random.integer('nonce', 0, 0xffff_ffff)}`;
  volatile.numbering = options.crashVectors ? [] : null;
  volatile.recoveryResponses = new Map();
  assumeLeaseGranted(replica);
  retryRecovery(replica);
}

export function retryRecovery(replica: Replica): void {
  const { epochNumber: e, nonce: x, numbering, crashVector } = replica.volatile;
  if (numbering !== null) sendToOthers(replica, { type: 'CrashVectorRequest', e, x });
  else sendToOthers(replica, { type: 'Recovery', e, x, crashVector });
}

// -- The preliminary round: crash vectors --

export function onCrashVectorRequest(
  replica: Replica,
  { x }: MessageOfType<ViewstampedReplication, 'CrashVectorRequest'>,
  from: NodeId,
): void {
  const { epochNumber: e, crashVector } = replica.volatile;
  replica.send(from, { type: 'CrashVectorReply', e, x, crashVector });
}

export function onCrashVectorReply(
  replica: Replica,
  { x, crashVector }: MessageOfType<ViewstampedReplication, 'CrashVectorReply'>,
  from: NodeId,
): void {
  const { volatile } = replica;
  if (volatile.status !== 'recovering' || x !== volatile.nonce || volatile.numbering === null) return;
  mergeCrashVector(replica, crashVector);
  if (!volatile.numbering.includes(from)) volatile.numbering.push(from);
  if (volatile.numbering.length < quorum(volatile.configuration)) return;
  volatile.numbering = null;
  assignIncarnation(replica);
  retryRecovery(replica);
}

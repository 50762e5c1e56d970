import { ms, type MessageOfType, type NodeId, type Request } from '../../engine/index.js';
import { configuration, isVoter, mayCampaign } from './configuration.js';
import { answerWhenConfirmed } from './confirmed-answers.js';
import { startElection } from './election.js';
import { lastLogIndex } from './log.js';
import { replicateTo } from './replication.js';
import { observeTerm } from './roles.js';
import type { PendingTransfer, Raft, RaftNode } from './shape.js';

/*
 * Leadership transfer (thesis, 3.10): the leader stops accepting commands, brings the target's log up to date, and
 * tells the target to start an election immediately. `answerTransfer` replies to the request once the next leader is
 * known.
 */

export function onTransferLeadership(node: RaftNode, { ref, args }: Request<Raft, 'transferLeadership'>): void {
  const { volatile } = node;
  const { to } = args;
  if (!node.isNode(to)) return node.fail(ref, `there is no server ${to}`);
  if (volatile.role !== 'leader') return node.redirect(ref, volatile.leader);
  if (to === node.id) return answerWhenConfirmed(node, { ref, result: true });
  if (volatile.transfer !== null) return joinTransfer(node, ref, to);
  if (!isVoter(configuration(node), to)) return answerWhenConfirmed(node, { ref, refusal: `${to} is no voter` });
  node.mark('began-transfer', { to });
  volatile.transfer = { refs: [ref], to, beganAt: node.monotonic(), told: false };
  replicateTo(node, to);
  continueTransfer(node);
}

/**
 * Handles a request that arrives while a transfer is in progress. A request for the same target receives the same reply
 * as the original request. Any other request is rejected.
 */
function joinTransfer(node: RaftNode, ref: PendingTransfer['refs'][number], to: NodeId): void {
  const { transfer } = node.volatile;
  if (transfer?.to === to) transfer.refs.push(ref);
  else node.fail(ref, 'another transfer is under way');
}

/** Sends TimeoutNow as soon as the target has the whole log. */
export function continueTransfer(node: RaftNode): void {
  const { durable, volatile } = node;
  const { transfer } = volatile;
  if (transfer === null || transfer.told || volatile.role !== 'leader') return;
  if ((volatile.progress[transfer.to]?.matchIndex ?? 0) < lastLogIndex(durable)) return;
  transfer.told = true;
  // Thesis, 6.4.1: followers may now vote for the target even if they have recently heard from this leader, so the
  // lease is void. It stays void for the rest of the term, even if the transfer is aborted, because TimeoutNow may
  // arrive late.
  volatile.leaseGivenUp = true;
  node.send(transfer.to, { type: 'TimeoutNow', term: durable.currentTerm });
}

/**
 * The target acts as if its election timer had fired. It skips the pre-vote, which the other servers would deny because
 * they still have a leader.
 */
export function onTimeoutNow(node: RaftNode, { term }: MessageOfType<Raft, 'TimeoutNow'>): void {
  observeTerm(node, term);
  if (term !== node.durable.currentTerm || !mayCampaign(node)) return;
  node.mark('told-to-stand', { term });
  startElection(node, { mayDepose: true });
}

/**
 * Aborts the transfer if no new leader has emerged within an election timeout. The leader then accepts commands again.
 */
export function giveUpStalledTransfer(node: RaftNode): void {
  const { volatile, options } = node;
  const { transfer } = volatile;
  if (transfer === null || node.monotonic() - transfer.beganAt < ms(options.electionTimeoutMsMax)) return;
  node.mark('gave-up-transfer', { to: transfer.to });
  volatile.transfer = null;
  for (const ref of transfer.refs) node.reply(ref, false);
}

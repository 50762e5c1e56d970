import type { NodeId } from '../../engine/index.js';
import { armElectionTimer } from '../parts/election-timer.js';
import { updateOthers } from './configuration.js';
import type { RaftNode } from './shape.js';

/* Terms and the transition to follower (section 5.1). See election.ts for the transitions to candidate and leader. */

/** Figure 2, All servers: on seeing a higher term, adopt it and convert to follower. */
export function observeTerm(node: RaftNode, term: number): void {
  const { durable, volatile } = node;
  if (term <= durable.currentTerm) return;
  durable.currentTerm = term;
  volatile.leader = null;
  becomeFollower(node);
}

/**
 * Figure 2, Candidates, and section 5.2: follow the leader of `term`. The caller must have checked that the term is not
 * stale.
 */
export function followLeader(node: RaftNode, term: number, leader: NodeId): void {
  const { durable, volatile } = node;
  observeTerm(node, term);
  if (node.bug('clears-vote-on-step-down') && volatile.role === 'candidate') durable.votedFor = null;
  becomeFollower(node);
  volatile.timerResetAt = node.monotonic();
  volatile.leaderHeardAt = volatile.timerResetAt;
  if (volatile.leader === leader) return;
  volatile.leader = leader;
  answerTransfer(node, leader);
  if (node.bug('clears-vote-on-leader')) durable.votedFor = null;
  armElectionTimer(node);
}

/**
 * Converts to follower. A candidate's election timer keeps running, because the timer may be reset only when the server
 * hears from the leader or grants a vote (Figure 2, Followers).
 */
export function becomeFollower(node: RaftNode): void {
  const { durable, volatile } = node;
  const before = volatile.role;
  if (before === 'follower') return;
  volatile.role = 'follower';
  volatile.votes = [];
  node.mark('stepped-down', { from: before, term: durable.currentTerm });
  if (before === 'leader') stopLeading(node);
}

/**
 * Redirects the requests that have had no effect: reads, unconfirmed answers, and membership changes that are not in the
 * log yet. Updates stay pending, because the next leader may still commit them. A leadership transfer stays pending
 * until the next leader is known.
 */
function stopLeading(node: RaftNode): void {
  const { volatile } = node;
  volatile.leader = null;
  volatile.progress = {};
  dropChange(node);
  node.cancelTimer('heartbeat');
  armElectionTimer(node);
  for (const { ref } of volatile.reads) node.redirect(ref, null);
  volatile.reads = [];
  for (const { answer } of volatile.answers?.splice(0) ?? []) node.redirect(answer.ref, null);
}

/**
 * Abandons the pending membership change and redirects its clients. If C_old,new is already in the log, the next leader
 * may finish the change, so the clients get no reply.
 */
function dropChange(node: RaftNode): void {
  const { volatile } = node;
  const { change } = volatile;
  if (change === null) return;
  volatile.change = null;
  updateOthers(node);
  if (change.stage === 'catching-up') for (const ref of change.refs) node.redirect(ref, null);
}

/**
 * Thesis, 3.10: replies to a pending transfer once the next leader is known. The transfer succeeded if that leader is
 * the target. The next leader may also be this server again.
 */
export function answerTransfer(node: RaftNode, leader: NodeId): void {
  const { volatile } = node;
  const { transfer } = volatile;
  if (transfer === null) return;
  volatile.transfer = null;
  for (const ref of transfer.refs) node.reply(ref, leader === transfer.to);
}

import type { MessageOfType, NodeId } from '../../engine/index.js';
import { compareBallots, laterBallot, sameBallot, showBallot, type Ballot } from '../parts/ballot.js';
import { armElectionTimer } from '../parts/election-timer.js';
import type { MultiPaxos, MultiPaxosNode } from './shape.js';

// A node that has promised a ballot rejects lower ballots and yields to higher ones.

/** Sends a Nack and returns true if this node has promised a higher ballot. The caller must then ignore the message. */
export function refusesOlder(node: MultiPaxosNode, bal: Ballot, to: NodeId): boolean {
  const { maxBal } = node.durable;
  if (maxBal === null || compareBallots(bal, maxBal) >= 0) return false;
  node.mark('refused-ballot', undefined, `it has promised the higher ballot ${showBallot(maxBal)}`);
  node.send(to, { type: 'Nack', bal, maxBal });
  return true;
}

export function promise(node: MultiPaxosNode, bal: Ballot): void {
  const { durable } = node;
  if (!sameBallot(durable.maxBal, bal)) durable.maxBal = bal;
  yieldTo(node, bal);
}

export function onNack(node: MultiPaxosNode, { bal, maxBal }: MessageOfType<MultiPaxos, 'Nack'>): void {
  if (!sameBallot(bal, node.volatile.ballot)) return;
  // This node's next ballot must be higher than `maxBal`, so record `maxBal` as promised. It is always safe to make a
  // promise that no proposer asked for.
  node.durable.maxBal = laterBallot(node.durable.maxBal, maxBal);
  yieldTo(node, maxBal);
}

/** Follows the leader of `bal`. The ballot must not be lower than the promised ballot. */
export function followLeader(node: MultiPaxosNode, bal: Ballot): void {
  const { volatile } = node;
  if (bal.node === node.id) return;
  yieldTo(node, bal);
  volatile.timerResetAt = node.monotonic();
  if (compareBallots(bal, volatile.following) > 0) volatile.following = bal;
}

/** Steps down as leader or candidate if `bal` is higher than the node's own ballot. */
function yieldTo(node: MultiPaxosNode, bal: Ballot): void {
  const { ballot } = node.volatile;
  if (ballot !== null && compareBallots(bal, ballot) > 0) stepDown(node);
}

export function stepDown(node: MultiPaxosNode): void {
  const { volatile } = node;
  node.mark('stepped-down', { from: volatile.role });
  if (volatile.role === 'leader') {
    volatile.following = null;
    node.cancelTimer('heartbeat');
    armElectionTimer(node);
  }
  volatile.role = 'follower';
  volatile.ballot = null;
  volatile.promises = [];
  volatile.reported = new Map();
  volatile.proposals = new Map();
}

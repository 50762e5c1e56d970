import type { MessageOfType, NodeId } from '../../engine/index.js';
import { sameBallot } from '../parts/ballot.js';
import { followLeader, promise, refusesOlder } from './ballots.js';
import { discardCoveredVotes, snapshotSlot } from './compaction.js';
import { configurationOf } from './configuration.js';
import { executeChosen, learnUpTo } from './learning.js';
import { phase2Quorum } from './quorums.js';
import type { MultiPaxos, MultiPaxosNode } from './shape.js';

// Phase 2: for each slot, acceptors vote and the leader counts the votes.

/** Phase 2 (b). */
export function onPhase2a(node: MultiPaxosNode, message: MessageOfType<MultiPaxos, 'Phase2a'>, from: NodeId): void {
  const { durable, volatile } = node;
  const { bal, slot, entry, executed } = message;
  if (refusesOlder(node, bal, from)) return;
  promise(node, bal);
  followLeader(node, bal);
  discardCoveredVotes(durable);
  // If the snapshot covers this slot, a command has already been chosen for it. The proposal must be for that same
  // command, so there is no need to store the vote.
  if (slot > snapshotSlot(durable)) {
    durable.votes.set(slot, { slot, bal, entry });
    volatile.lastVoted = slot;
  }
  node.send(from, { type: 'Phase2b', bal, slot });
  learnUpTo(node, bal, executed);
}

/**
 * The leader is the distinguished learner. A command is chosen when a quorum has voted for it in the leader's ballot.
 */
export function onPhase2b(
  node: MultiPaxosNode,
  { bal, slot }: MessageOfType<MultiPaxos, 'Phase2b'>,
  from: NodeId,
): void {
  const { volatile } = node;
  if (volatile.role !== 'leader' || !sameBallot(bal, volatile.ballot)) return;
  volatile.heardAt.set(from, node.monotonic());
  const proposal = volatile.proposals.get(slot);
  if (proposal === undefined) return;
  const { members } = configurationOf(volatile, slot);
  if (!members.includes(from)) return;
  if (!proposal.voters.includes(from) || node.bug('counts-votes-not-voters')) proposal.voters.push(from);
  if (proposal.voters.length < phase2Quorum(members, node.options)) return;
  volatile.proposals.delete(slot);
  volatile.chosen.set(slot, proposal.entry);
  if (slot > volatile.executed + 1) node.mark('chosen-out-of-order');
  executeChosen(node);
}

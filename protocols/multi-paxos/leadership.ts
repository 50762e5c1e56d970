import type { DeepReadonly, MessageOfType, NodeId } from '../../engine/index.js';
import { compareBallots, sameBallot, type Ballot } from '../parts/ballot.js';
import { armElectionTimer, electionTimedOut } from '../parts/election-timer.js';
import { promise, refusesOlder, stepDown } from './ballots.js';
import { installSnapshot, snapshotSlot } from './compaction.js';
import {
  configurationOf,
  currentConfiguration,
  hasPromises,
  isWithinWindow,
  mayPropose,
  mayCampaign,
} from './configuration.js';
import { propose, sendHeartbeats } from './proposing.js';
import { NOOP, type Entry, type MultiPaxos, type MultiPaxosNode, type Snapshot, type Vote } from './shape.js';

export function onElectionTimer(node: MultiPaxosNode): void {
  if (node.volatile.role === 'leader' || !electionTimedOut(node)) return;
  if (mayCampaign(node)) beginBallot(node);
  else armElectionTimer(node);
}

// -- Phase 1, once for all slots --

/** Paxos Made Simple, section 3: a new leader executes phase 1 for all instances above those it knows to be chosen. */
function beginBallot(node: MultiPaxosNode): void {
  const { durable, volatile } = node;
  const bal: Ballot = { number: (durable.maxBal?.number ?? 0) + 1, node: node.id };
  // The node promises its own ballot. The promise is synced to disk before any message is sent, so the ballot number is
  // never reused after a crash.
  durable.maxBal = bal;
  volatile.role = 'candidate';
  volatile.ballot = bal;
  volatile.following = null;
  volatile.promises = [];
  volatile.reported = new Map();
  node.mark('became-candidate', { number: bal.number });
  askPromises(node);
  armElectionTimer(node);
}

/** Phase 1 (a). Sends the request to the acceptors of every known configuration that lacks a quorum of promises. */
export function askPromises(node: MultiPaxosNode): void {
  const { ballot, promises, configurations, executed } = node.volatile;
  if (ballot === null) return;
  const { from: first } = currentConfiguration(node.volatile);
  const asked: NodeId[] = [];
  for (const configuration of configurations) {
    if (configuration.from < first || hasPromises(node, configuration)) continue;
    for (const acceptor of configuration.members) {
      if (asked.includes(acceptor) || promises.includes(acceptor)) continue;
      asked.push(acceptor);
      node.send(acceptor, { type: 'Phase1a', bal: ballot, from: executed + 1 });
    }
  }
}

/** Phase 1 (b), for all slots starting at `from`. */
export function onPhase1a(node: MultiPaxosNode, { bal, from }: MessageOfType<MultiPaxos, 'Phase1a'>, to: NodeId): void {
  const { durable, volatile } = node;
  if (refusesOlder(node, bal, to)) return;
  promise(node, bal);
  volatile.promised += 1;
  if (to !== node.id) volatile.timerResetAt = node.monotonic();
  const compacted = snapshotSlot(durable);
  const votes: Vote[] = [];
  for (const vote of durable.votes.values()) if (vote.slot >= from && vote.slot > compacted) votes.push(vote);
  const snapshot = from <= compacted && !node.bug('omits-snapshot') ? durable.snapshot : null;
  node.send(to, { type: 'Phase1b', bal, votes, snapshot });
}

export function onPhase1b(node: MultiPaxosNode, message: MessageOfType<MultiPaxos, 'Phase1b'>, from: NodeId): void {
  const { volatile } = node;
  if (volatile.ballot === null || !sameBallot(message.bal, volatile.ballot)) return;
  if (volatile.promises.includes(from)) return;
  if (volatile.role === 'leader') volatile.heardAt.set(from, node.monotonic());
  for (const vote of message.votes) if (isOpen(node, vote.slot)) noteReported(node, vote, from);
  volatile.promises.push(from);
  if (message.snapshot !== null) install(node, message.snapshot);
  advanceLeadership(node);
}

/**
 * Returns true if a vote reported in a promise can still affect what is proposed for `slot`. Such votes no longer
 * matter once the leader has proposed a command for the slot, or has enough promises to propose one.
 */
function isOpen(node: MultiPaxosNode, slot: number): boolean {
  const { role, nextSlot } = node.volatile;
  if (role !== 'leader') return true;
  return slot >= nextSlot && !(isWithinWindow(node, slot) && hasPromises(node, configurationOf(node.volatile, slot)));
}

export function onInstallSnapshot(
  node: MultiPaxosNode,
  { snapshot }: MessageOfType<MultiPaxos, 'InstallSnapshot'>,
): void {
  install(node, snapshot);
  advanceLeadership(node);
}

/**
 * Installs a snapshot. If it contains new configurations, a candidate or leader also requests promises from their
 * acceptors.
 */
function install(node: MultiPaxosNode, snapshot: DeepReadonly<Snapshot>): void {
  const { configurations } = node.volatile;
  installSnapshot(node, snapshot);
  if (node.volatile.configurations !== configurations) askPromises(node);
}

/** P2c: for each slot, keep the vote with the highest ballot. */
function noteReported(node: MultiPaxosNode, vote: Vote, from: NodeId): void {
  const { reported } = node.volatile;
  if (node.bug('ignores-promised-votes') && from !== node.id) return;
  const known = reported.get(vote.slot);
  const higher = known === undefined || compareBallots(vote.bal, known.bal) > 0;
  if (higher || node.bug('adopts-last-promise')) reported.set(vote.slot, vote);
}

// -- Leading --

/**
 * Section 3: re-proposes the commands that may have been chosen and fills gaps with no-ops, so that later slots can be
 * executed.
 */
function becomeLeader(node: MultiPaxosNode, bal: Ballot): void {
  const { volatile } = node;
  volatile.role = 'leader';
  volatile.following = bal;
  volatile.proposals = new Map();
  volatile.executedBy = new Map();
  volatile.nextSlot = volatile.executed + 1;
  volatile.heardAt = new Map(node.peers.map((peer) => [peer, node.monotonic()]));
  node.mark('became-leader', { number: bal.number });
  node.cancelTimer('election');
  proposeReported(node);
  sendHeartbeats(node);
}

/**
 * Call after receiving promises or executing slots. A candidate may now have a quorum, and a leader may be able to
 * propose more slots.
 */
export function advanceLeadership(node: MultiPaxosNode): void {
  const { volatile } = node;
  const { ballot, role, executed } = volatile;
  if (ballot === null) return;
  for (const slot of volatile.reported.keys()) if (slot <= executed) volatile.reported.delete(slot);
  if (role === 'leader') {
    volatile.nextSlot = Math.max(volatile.nextSlot, executed + 1);
    proposeReported(node);
  } else if (!mayCampaign(node)) {
    stepDown(node);
  } else if (hasPromises(node, currentConfiguration(volatile))) {
    becomeLeader(node, ballot);
  }
}

/**
 * Re-proposes commands that may have been chosen, stopping at the end of the window or at a slot that lacks a quorum of
 * promises. Also fills the slots before a pending configuration with no-ops, so that the configuration takes effect
 * without waiting for α client commands.
 */
function proposeReported(node: MultiPaxosNode): void {
  const { volatile } = node;
  const { reported, configurations } = volatile;
  let last = (configurations[configurations.length - 1]?.from ?? 1) - 1;
  for (const slot of reported.keys()) last = Math.max(last, slot);
  while (volatile.nextSlot <= last && mayPropose(node, volatile.nextSlot)) {
    propose(node, entryFor(node, reported.get(volatile.nextSlot)));
  }
}

function entryFor(node: MultiPaxosNode, vote: Vote | undefined): Entry {
  if (vote !== undefined) return vote.entry;
  node.mark('filled-gap', { slot: node.volatile.nextSlot });
  return NOOP;
}

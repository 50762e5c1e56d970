import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { dismiss, follow, lead } from './discovery.js';
import { castVote, decide, lookForLeader, notify, ownVote } from './looking.js';
import { quorum, type Vote, type Zab, type ZabNode } from './shape.js';
import { compareZxids } from './zxid.js';

// Fast leader election, part two: counting other nodes' votes and settling on a leader.

export function onNotification(node: ZabNode, message: MessageOfType<Zab, 'Notification'>, from: NodeId): void {
  const { volatile } = node;
  if (message.state === 'looking') onLooking(node, message.vote, from);
  if (volatile.state !== 'looking') {
    // The sender is still looking for a leader, so tell it about the current one.
    if (message.state === 'looking') notify(node, from);
  } else if (message.state === 'looking') {
    countLooking(node, message, from);
  } else {
    countSettled(node, message, from);
  }
}

/**
 * Handles a notification from a node in the looking state, which has therefore stopped following or leading. In
 * ZooKeeper, that node would have closed its connections.
 */
function onLooking(node: ZabNode, vote: Vote, from: NodeId): void {
  const { volatile } = node;
  dismiss(node, from);
  if (volatile.state !== 'following' || volatile.leader !== from) return;
  // During discovery, the chosen leader may still be counting votes. Keep following it unless it votes for another
  // node.
  if (volatile.phase !== 'discovery' || vote.leader !== from) lookForLeader(node);
}

function countLooking(node: ZabNode, message: MessageOfType<Zab, 'Notification'>, from: NodeId): void {
  const { volatile } = node;
  const { vote, electionEpoch } = message;
  volatile.outofelection.delete(from);
  if (electionEpoch < volatile.logicalclock) return notify(node, from);
  if (electionEpoch > volatile.logicalclock) {
    volatile.logicalclock = electionEpoch;
    volatile.recvset = new Map();
    const own = ownVote(node);
    castVote(node, isBetter(node, vote, own) ? vote : own);
  } else if (volatile.vote === null || isBetter(node, vote, volatile.vote)) {
    castVote(node, vote);
  }
  volatile.recvset.set(from, vote);
  decide(node);
}

/** ZooKeeper's totalOrderPredicate: compares by epoch, then zxid, then server ID. */
function isBetter(node: ZabNode, a: Vote, b: Vote): boolean {
  if (a.peerEpoch !== b.peerEpoch) return a.peerEpoch > b.peerEpoch;
  const zxids = compareZxids(a.zxid, b.zxid);
  return zxids !== 0 ? zxids > 0 : node.members.indexOf(a.leader) > node.members.indexOf(b.leader);
}

function countSettled(node: ZabNode, message: MessageOfType<Zab, 'Notification'>, from: NodeId): void {
  const { volatile } = node;
  const { vote, electionEpoch, state } = message;
  if (electionEpoch === volatile.logicalclock) volatile.recvset.set(from, vote);
  volatile.outofelection.set(from, { leader: vote.leader, state });
  if (vote.leader !== node.id && isLedBy(node, vote.leader)) settle(node, vote);
  else decide(node);
}

/**
 * True if a quorum follows `leader` (ZooKeeper's hasAllQuorums) and that node claims to be leading (checkLeader).
 *
 * Deviation: the epochs of the votes are not compared. Following the wrong node only delays the election.
 */
function isLedBy({ volatile, members }: ZabNode, leader: NodeId): boolean {
  if (volatile.outofelection.get(leader)?.state !== 'leading') return false;
  let count = 0;
  for (const member of members) {
    const settled = volatile.outofelection.get(member);
    if (settled === undefined ? volatile.recvset.get(member)?.leader === leader : settled.leader === leader) count += 1;
  }
  return count >= quorum({ members });
}

export function onFinalizeTimer(node: ZabNode): void {
  const { state, vote } = node.volatile;
  if (state === 'looking' && vote !== null) settle(node, vote);
}

function settle(node: ZabNode, vote: Vote): void {
  const { volatile } = node;
  volatile.vote = vote;
  volatile.finalizing = false;
  volatile.session += 1;
  node.cancelTimer('finalize');
  node.cancelTimer('notification');
  if (vote.leader === node.id) lead(node);
  else follow(node, vote.leader);
  node.setTimer('tick', ms(node.options.tickMs));
}

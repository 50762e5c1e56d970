// Raft (Ongaro, 2014) with pre-vote, check-quorum, snapshots, flow control, read rounds and leadership transfer.
import { clone, defineProtocol, ms, type NodeId } from 'splitbrain';
import { bugs } from './bugs.js';
import {
  commitUpTo,
  followerOf,
  installSnapshot,
  last,
  loadSnapshot,
  propose,
  replicate,
  rewind,
  termAt,
} from './replication.js';
import type { Candidacy, Server, SmallRaft } from './shape.js';

const TICK = ms(50);
const ELECTION_TICKS = 6;
const RESEND_TICKS = 3;
const UNCOMMITTED_MAX = 8;

const majority = (node: Server) => Math.floor(node.members.length / 2) + 1;

/** Returns the highest value that enough followers have reached to form a majority with the leader. */
function reached(node: Server, field: 'match' | 'round' | 'heardAtTick'): number {
  const descending = node.peers.map((peer) => followerOf(node, peer)[field]).sort((a, b) => b - a);
  return descending[majority(node) - 2]!;
}

function isUpToDate(node: Server, { lastIndex, lastTerm }: Candidacy): boolean {
  const own = last(node);
  return lastTerm > own.term || (lastTerm === own.term && lastIndex >= own.index);
}

function resetElection(node: Server): void {
  node.setTimer('election', node.random.integer('timeout', ms(150), ms(300)));
}

function follow(node: Server, term: number, leader: NodeId | null): void {
  const { durable, volatile } = node;
  if (term > durable.term) {
    durable.term = term;
    durable.votedFor = null;
  }
  if (volatile.role === 'leader') {
    for (const { ref } of volatile.reads.splice(0)) node.redirect(ref, null);
    volatile.followers = {};
    volatile.writes.clear();
    volatile.transfer = null;
    node.cancelTimer('tick');
    resetElection(node);
  }
  volatile.role = 'follower';
  volatile.leader = leader;
}

/** Adopts a later term, and returns false for an earlier one. */
function acceptsTerm(node: Server, term: number): boolean {
  if (term > node.durable.term) follow(node, term, null);
  return term === node.durable.term;
}

function leadsIn(node: Server, term: number): boolean {
  return acceptsTerm(node, term) && node.volatile.role === 'leader';
}

function acceptsLeader(node: Server, term: number, leader: NodeId): boolean {
  if (!acceptsTerm(node, term)) {
    node.send(leader, { type: 'Outdated', term: node.durable.term });
    return false;
  }
  follow(node, term, leader);
  resetElection(node);
  return true;
}

function campaign(node: Server, role: 'pre-candidate' | 'candidate'): void {
  const { durable, volatile } = node;
  if (role === 'candidate') {
    durable.term += 1;
    durable.votedFor = node.id;
  }
  volatile.role = role;
  volatile.votes = new Set([node.id]);
  if (role === 'candidate' || !node.bug('remembers-leader')) volatile.leader = null;
  resetElection(node);
  const type = role === 'candidate' ? 'Vote' : 'PreVote';
  node.broadcast({ type, term: durable.term, lastIndex: last(node).index, lastTerm: last(node).term });
}

function winsWith(node: Server, voter: NodeId): boolean {
  node.volatile.votes.add(voter);
  return node.volatile.votes.size >= majority(node);
}

function lead(node: Server): void {
  const { volatile } = node;
  volatile.role = 'leader';
  volatile.leader = node.id;
  volatile.ticks = 0;
  for (const peer of node.peers) {
    volatile.followers[peer] = {
      match: 0,
      next: last(node).index + 1,
      inflight: 0,
      sendingSnapshot: false,
      waitedTicks: 0,
      round: 0,
      heardAtTick: 0,
    };
  }
  node.mark('became-leader');
  node.cancelTimer('election');
  node.setTimer('tick', TICK);
  propose(node, null);
}

function sendHeartbeats(node: Server): void {
  const { durable, volatile } = node;
  volatile.round += 1;
  for (const peer of node.peers) {
    const commit = Math.min(volatile.commit, followerOf(node, peer).match);
    node.send(peer, { type: 'Heartbeat', term: durable.term, round: volatile.round, commit });
  }
}

function handOverIfCaughtUp(node: Server, peer: NodeId): void {
  if (followerOf(node, peer).match === last(node).index)
    node.send(peer, { type: 'TimeoutNow', term: node.durable.term });
}

function tick(node: Server): void {
  const { durable, volatile } = node;
  volatile.ticks += 1;
  const hasLostQuorum = volatile.ticks - reached(node, 'heardAtTick') > ELECTION_TICKS;
  if (hasLostQuorum && !node.bug('deaf-leader-stays')) return follow(node, durable.term, null);
  const isTransferOverdue = volatile.transfer !== null && volatile.ticks > volatile.transfer.deadlineTick;
  if (isTransferOverdue && !node.bug('endless-transfer')) volatile.transfer = null;
  for (const peer of node.peers) {
    const follower = followerOf(node, peer);
    if (follower.match < last(node).index) follower.waitedTicks += 1;
    if (follower.waitedTicks > RESEND_TICKS) rewind(node, peer, follower.match + 1, 'timeout');
  }
  sendHeartbeats(node);
  node.setTimer('tick', TICK);
}

export const smallRaft = defineProtocol<SmallRaft>({
  name: 'small-raft',
  durable: () => ({ term: 0, votedFor: null, log: [], snapshot: { index: 0, term: 0, data: {} } }),
  volatile: () => ({
    role: 'follower',
    leader: null,
    votes: new Set(),
    commit: 0,
    data: {},
    followers: {},
    writes: new Map(),
    reads: [],
    round: 0,
    ticks: 0,
    transfer: null,
  }),
  roles: ['leader', 'candidate', 'pre-candidate', 'follower'],
  role: ({ durable, volatile }) => ({ name: volatile.role, term: durable.term }),
  position: ({ volatile }) => volatile.commit,
  background: { Heartbeat: true, HeartbeatReply: true },
  onStart(node) {
    loadSnapshot(node);
    resetElection(node);
  },
  onTimer: { election: (node) => campaign(node, 'pre-candidate'), tick },
  onRequest: {
    read(node, { ref, args }) {
      const { volatile } = node;
      if (volatile.role !== 'leader') return node.redirect(ref, volatile.leader);
      sendHeartbeats(node);
      volatile.reads.push({ ref, key: args.key, round: volatile.round });
    },
    write(node, { ref, args }) {
      const { role, leader, transfer, writes } = node.volatile;
      if (role !== 'leader') return node.redirect(ref, leader);
      if (transfer !== null || writes.size >= UNCOMMITTED_MAX) return node.fail(ref, 'proposal dropped');
      propose(node, { key: args.key, value: args.value });
      writes.set(last(node).index, ref);
    },
    transfer(node, { ref, args }) {
      const { volatile } = node;
      if (volatile.role !== 'leader') return node.redirect(ref, volatile.leader);
      const to = node.peers.find((peer) => peer === args.to);
      if (to !== undefined && volatile.transfer === null) {
        volatile.transfer = { to, deadlineTick: volatile.ticks + ELECTION_TICKS };
        handOverIfCaughtUp(node, to);
      }
      node.reply(ref, null);
    },
  },
  onMessage: {
    PreVote(node, candidacy, from) {
      const { term } = node.durable;
      const isFree = node.volatile.leader === null || node.volatile.leader === from;
      const granted = isFree && candidacy.term >= term && isUpToDate(node, candidacy);
      node.send(from, { type: 'PreVoteReply', term, askedTerm: candidacy.term, granted });
    },
    PreVoteReply(node, { term, askedTerm, granted }, from) {
      if (term > node.durable.term && !node.bug('ignores-refusal-term')) return follow(node, term, null);
      const isAwaited = node.volatile.role === 'pre-candidate' && askedTerm === node.durable.term;
      if (isAwaited && granted && winsWith(node, from)) campaign(node, 'candidate');
    },
    Vote(node, candidacy, from) {
      const { durable } = node;
      const isCurrent = acceptsTerm(node, candidacy.term);
      const isFree = durable.votedFor === null || durable.votedFor === from;
      const granted = isCurrent && isFree && isUpToDate(node, candidacy);
      if (granted) {
        durable.votedFor = from;
        resetElection(node);
      }
      node.send(from, { type: 'VoteReply', term: durable.term, granted });
    },
    VoteReply(node, { term, granted }, from) {
      const isAwaited = acceptsTerm(node, term) && node.volatile.role === 'candidate';
      if (isAwaited && granted && winsWith(node, from)) lead(node);
    },
    Outdated(node, { term }) {
      acceptsTerm(node, term);
    },
    TimeoutNow(node, { term }) {
      if (acceptsTerm(node, term)) campaign(node, 'candidate');
    },
    Heartbeat(node, { term, round, commit }, from) {
      if (!acceptsLeader(node, term, from)) return;
      commitUpTo(node, commit);
      node.send(from, { type: 'HeartbeatReply', term, round });
    },
    HeartbeatReply(node, { term, round }, from) {
      if (!leadsIn(node, term)) return;
      const { commit, data, reads, ticks } = node.volatile;
      const follower = followerOf(node, from);
      follower.heardAtTick = ticks;
      follower.round = Math.max(follower.round, round);
      // Section 6.4: a leader knows the commit index only once it has committed an entry of its own term.
      if (termAt(node, commit) !== term) return;
      const confirmed = reads.filter((read) => read.round <= reached(node, 'round')).length;
      for (const { ref, key } of reads.splice(0, confirmed)) node.reply(ref, data[key] ?? null);
    },
    Append(node, { term, prevIndex, prevTerm, entries, commit }, from) {
      if (!acceptsLeader(node, term, from)) return;
      const { durable, volatile } = node;
      if (prevIndex < durable.snapshot.index)
        return node.send(from, { type: 'Appended', term, index: volatile.commit });
      if (termAt(node, prevIndex) !== prevTerm)
        return node.send(from, { type: 'Rejected', term, prevIndex, hint: volatile.commit });
      for (const entry of entries) {
        if (termAt(node, entry.index) === entry.term) continue;
        while (last(node).index >= entry.index) durable.log.pop();
        durable.log.push(clone(entry));
      }
      const index = prevIndex + entries.length;
      commitUpTo(node, Math.min(commit, index));
      node.send(from, { type: 'Appended', term, index });
    },
    Snapshot(node, { term, snapshot }, from) {
      if (!acceptsLeader(node, term, from)) return;
      if (snapshot.index > node.volatile.commit) installSnapshot(node, clone(snapshot));
      node.send(from, { type: 'Appended', term, index: node.volatile.commit });
    },
    Appended(node, { term, index }, from) {
      if (!leadsIn(node, term)) return;
      const follower = followerOf(node, from);
      if (index <= follower.match) return;
      follower.inflight = Math.max(0, follower.inflight - (index - follower.match));
      follower.match = index;
      follower.next = Math.max(follower.next, index + 1);
      follower.sendingSnapshot = false;
      follower.waitedTicks = 0;
      const replicated = reached(node, 'match');
      if (termAt(node, replicated) === term) commitUpTo(node, replicated);
      if (node.volatile.transfer?.to === from) handOverIfCaughtUp(node, from);
      replicate(node, from);
    },
    Rejected(node, { term, prevIndex, hint }, from) {
      if (!leadsIn(node, term)) return;
      const { match, sendingSnapshot } = followerOf(node, from);
      if (prevIndex > match && !sendingSnapshot) rewind(node, from, Math.max(match, hint) + 1, 'rejection');
    },
  },
  bugs,
});

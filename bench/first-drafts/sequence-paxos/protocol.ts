// Sequence Paxos, the log replication of Omni-Paxos (Ng, Haridi and Carbone, 2023). Reads go through the log.
// Deviation: the election uses its own heartbeats, as in the paper, but ignores quorum-connectivity.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';

type Entry =
  | { kind: 'read'; ref: RequestRef<SequencePaxos, 'read'>; key: string }
  | { kind: 'write'; ref: RequestRef<SequencePaxos, 'write'>; key: string; value: number };

interface SequencePaxos {
  durable: { promised: number; acceptedRound: number; log: Entry[]; decided: number; values: Record<string, number> };
  volatile: {
    role: 'leader' | 'follower';
    phase: 'recover' | 'prepare' | 'accept';
    highestBallot: number;
    /** The accepted log length of each follower that has promised this leader's ballot. */
    followers: Map<NodeId, number>;
  };
  messages: {
    Heartbeat: { ballot: number; isLeader: boolean };
    PrepareReq: object;
    Prepare: { ballot: number };
    Promise: { ballot: number; acceptedRound: number; log: Entry[] };
    AcceptSync: { ballot: number; log: Entry[] };
    AcceptDecide: { ballot: number; after: number; entries: Entry[]; decided: number };
    Accepted: { ballot: number; length: number };
  };
  timers: { tick: void; election: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: keyof typeof bugs;
}
type Server = Node<SequencePaxos>;

const TICK = ms(50);
const ELECTION_TIMEOUT = ms(200);
const BATCH_MAX = 32;

const followersNeeded = (node: Server) => Math.floor(node.members.length / 2);
const ownerOf = (node: Server, ballot: number) => node.members[ballot % node.members.length]!;
const leadsWith = (node: Server, ballot: number) => node.volatile.role === 'leader' && node.durable.promised === ballot;

/** Each server has a different timeout, so that two rarely compete. */
function resetElection(node: Server): void {
  node.setTimer('election', ELECTION_TIMEOUT + node.members.indexOf(node.id) * 2 * TICK);
}

function observeBallot(node: Server, ballot: number): void {
  const { volatile } = node;
  if (ballot <= volatile.highestBallot) return;
  volatile.highestBallot = ballot;
  if (volatile.role === 'leader') volatile.phase = 'recover';
  volatile.role = 'follower';
  resetElection(node);
}

function lead(node: Server): void {
  const { durable, volatile, members } = node;
  const round = Math.floor(volatile.highestBallot / members.length) + 1;
  durable.promised = round * members.length + members.indexOf(node.id);
  volatile.highestBallot = durable.promised;
  volatile.role = 'leader';
  volatile.phase = 'prepare';
  volatile.followers.clear();
  node.mark('became-leader');
  node.broadcast({ type: 'Prepare', ballot: durable.promised });
}

function sendPromise(node: Server): void {
  const { promised, acceptedRound, log } = node.durable;
  node.send(ownerOf(node, promised), { type: 'Promise', ballot: promised, acceptedRound, log });
}

function adoptIfNewer({ durable }: Server, round: number, log: readonly Entry[]): void {
  const isLonger = round === durable.acceptedRound && log.length > durable.log.length;
  if (round <= durable.acceptedRound && !isLonger) return;
  durable.acceptedRound = round;
  durable.log = clone(log);
}

function replicate(node: Server): void {
  const { promised, log, decided } = node.durable;
  for (const [follower, after] of node.volatile.followers) {
    const entries = log.slice(after, after + BATCH_MAX);
    node.send(follower, { type: 'AcceptDecide', ballot: promised, after, entries, decided });
  }
}

function decideUpTo(node: Server, length: number): void {
  const { durable } = node;
  for (const entry of durable.log.slice(durable.decided, length)) {
    durable.decided += 1;
    if (entry.kind === 'write') durable.values[entry.key] = entry.value;
    if (node.volatile.role !== 'leader') continue;
    if (entry.kind === 'write') node.reply(entry.ref, null);
    else node.reply(entry.ref, durable.values[entry.key] ?? null);
  }
}

function submit(node: Server, entry: Entry): void {
  const { role, phase, highestBallot } = node.volatile;
  if (role !== 'leader' || phase !== 'accept') {
    const leader = ownerOf(node, highestBallot);
    return node.redirect(entry.ref, leader === node.id ? null : leader);
  }
  node.durable.log.push(entry);
  replicate(node);
}

function resend(node: Server): void {
  const { role, phase, followers } = node.volatile;
  if (role === 'follower') {
    if (phase === 'prepare') sendPromise(node);
    if (phase === 'recover' && !node.bug('asks-to-rejoin-once')) node.broadcast({ type: 'PrepareReq' });
    return;
  }
  if (phase === 'accept') replicate(node);
  if (node.bug('prepares-once')) return;
  for (const peer of node.peers) {
    if (!followers.has(peer)) node.send(peer, { type: 'Prepare', ballot: node.durable.promised });
  }
}

export const sequencePaxos = defineProtocol<SequencePaxos>({
  name: 'sequence-paxos',
  durable: () => ({ promised: 0, acceptedRound: 0, log: [], decided: 0, values: {} }),
  volatile: () => ({ role: 'follower', phase: 'recover', highestBallot: 0, followers: new Map() }),
  role: ({ durable, volatile }) => ({ name: volatile.role, term: durable.promised }),
  position: ({ durable }) => durable.decided,
  onStart(node) {
    node.volatile.highestBallot = node.durable.promised;
    node.broadcast({ type: 'PrepareReq' });
    node.setTimer('tick', TICK);
    resetElection(node);
  },
  onTimer: {
    election: lead,
    tick(node) {
      node.broadcast({
        type: 'Heartbeat',
        ballot: node.volatile.highestBallot,
        isLeader: node.volatile.role === 'leader',
      });
      resend(node);
      node.setTimer('tick', TICK);
    },
  },
  onRequest: {
    read: (node, { ref, args }) => submit(node, { kind: 'read', ref, ...args }),
    write: (node, { ref, args }) => submit(node, { kind: 'write', ref, ...args }),
  },
  onMessage: {
    Heartbeat(node, { ballot, isLeader }) {
      observeBallot(node, ballot);
      if (isLeader && ballot === node.volatile.highestBallot) resetElection(node);
    },
    PrepareReq(node, _, from) {
      if (node.volatile.role === 'leader') node.send(from, { type: 'Prepare', ballot: node.durable.promised });
    },
    Prepare(node, { ballot }) {
      if (ballot < node.durable.promised) return;
      observeBallot(node, ballot);
      node.durable.promised = ballot;
      node.volatile.phase = 'prepare';
      sendPromise(node);
    },
    Promise(node, { ballot, acceptedRound, log }, from) {
      if (!leadsWith(node, ballot)) return;
      const { durable, volatile } = node;
      if (!volatile.followers.has(from)) volatile.followers.set(from, 0);
      if (volatile.phase === 'accept') return node.send(from, { type: 'AcceptSync', ballot, log: durable.log });
      adoptIfNewer(node, acceptedRound, log);
      if (volatile.followers.size < followersNeeded(node)) return;
      durable.acceptedRound = ballot;
      volatile.phase = 'accept';
      for (const follower of volatile.followers.keys())
        node.send(follower, { type: 'AcceptSync', ballot, log: durable.log });
    },
    AcceptSync(node, { ballot, log }, from) {
      if (ballot !== node.durable.promised || node.volatile.phase !== 'prepare') return;
      adoptIfNewer(node, ballot, log);
      node.volatile.phase = 'accept';
      node.send(from, { type: 'Accepted', ballot, length: node.durable.log.length });
    },
    AcceptDecide(node, { ballot, after, entries, decided }, from) {
      const { promised, log } = node.durable;
      if (ballot !== promised || node.volatile.phase !== 'accept') return;
      log.push(...clone(entries.slice(log.length - after)));
      decideUpTo(node, decided);
      if (entries.length > 0) node.send(from, { type: 'Accepted', ballot, length: log.length });
    },
    Accepted(node, { ballot, length }, from) {
      if (!leadsWith(node, ballot)) return;
      const { followers } = node.volatile;
      followers.set(from, Math.max(followers.get(from) ?? 0, length));
      const descending = [...followers.values()].sort((a, b) => b - a);
      decideUpTo(node, descending[followersNeeded(node) - 1] ?? 0);
    },
  },
  bugs,
});

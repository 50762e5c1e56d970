// Raft with lease reads at the leader, read barriers at followers, snapshots and a hand-over of leadership.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';

interface Entry {
  term: number;
  key: string | null;
  value: number;
}
interface Snapshot {
  index: number;
  term: number;
  data: Record<string, number>;
}
type Read = RequestRef<Handover, 'read'>;

export interface Handover {
  options: { snapshotEvery: number; electionMs: number; leaseMs: number; heartbeatMs: number };
  durable: { vote: { term: number; for: NodeId | null }; log: { snapshot: Snapshot; entries: Entry[] } };
  volatile: {
    role: 'follower' | 'candidate' | 'leader';
    leader: NodeId | null;
    heardAt: number;
    votes: NodeId[];
    commit: number;
    applied: number;
    data: Record<string, number>;
    peers: Record<NodeId, { next: number; match: number; ackedAt: number | null }>;
    writes: Record<number, RequestRef<Handover, 'write'>>;
    target: NodeId | null;
    leaseVoid: boolean;
    probe: number;
    barriers: { id: number; index: number; asker: NodeId; ref: Read; key: string }[];
    reads: { index: number; ref: Read; key: string }[];
  };
  messages: {
    Vote: { term: number; index: number; lastTerm: number; forced: boolean };
    Voted: { term: number };
    Append: { term: number; prev: number; prevTerm: number; entries: Entry[]; commit: number; sentAt: number };
    Install: { term: number; snapshot: Snapshot; sentAt: number };
    Appended: { term: number; ok: boolean; index: number; sentAt: number };
    TakeOver: { term: number };
    Barrier: { ref: Read; key: string };
    Probe: { term: number; id: number; commit: number };
    Probed: { term: number; id: number };
    ReadAt: { index: number; ref: Read; key: string };
  };
  timers: { election: null; heartbeat: null; giveUp: null };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
    transfer: { args: { to: NodeId }; result: null };
  };
  bugs: keyof typeof bugs;
}
type Server = Node<Handover>;

const last = ({ durable: { log } }: Server) => log.snapshot.index + log.entries.length;
const termAt = ({ durable: { log } }: Server, index: number) =>
  index === log.snapshot.index ? log.snapshot.term : log.entries[index - log.snapshot.index - 1]?.term;
const majority = (node: Server) => Math.floor(node.members.length / 2) + 1;
const isReady = (node: Server) =>
  node.volatile.role === 'leader' && termAt(node, node.volatile.commit) === node.durable.vote.term;

function wait(node: Server): void {
  const { electionMs } = node.options;
  node.setTimer('election', ms(node.random.integer('election', electionMs, 2 * electionMs)), null);
}

function see(node: Server, term: number): void {
  if (term <= node.durable.vote.term) return;
  node.durable.vote = { term, for: null };
  if (node.volatile.role === 'leader') wait(node);
  Object.assign(node.volatile, { role: 'follower', leader: null, writes: {}, barriers: [], target: null });
}

function follow(node: Server, term: number, from: NodeId): boolean {
  see(node, term);
  if (term < node.durable.vote.term) {
    node.send(from, { type: 'Appended', term: node.durable.vote.term, ok: false, index: 0, sentAt: -1 });
    return false;
  }
  Object.assign(node.volatile, { role: 'follower', leader: from, heardAt: node.monotonic() });
  wait(node);
  return true;
}

function campaign(node: Server, forced: boolean): void {
  see(node, node.durable.vote.term + 1);
  node.durable.vote.for = node.id;
  node.volatile.role = 'candidate';
  node.volatile.votes = [node.id];
  node.broadcast({
    type: 'Vote',
    term: node.durable.vote.term,
    index: last(node),
    lastTerm: termAt(node, last(node))!,
    forced,
  });
  wait(node);
}

function replicate(node: Server, to: NodeId): void {
  const {
    vote: { term },
    log: { snapshot, entries },
  } = node.durable;
  const prev = node.volatile.peers[to]!.next - 1;
  const sentAt = node.monotonic();
  if (prev < snapshot.index) return node.send(to, { type: 'Install', term, snapshot, sentAt });
  const batch = entries.slice(prev - snapshot.index);
  node.send(to, {
    type: 'Append',
    term,
    prev,
    prevTerm: termAt(node, prev)!,
    entries: batch,
    commit: node.volatile.commit,
    sentAt,
  });
}

function append(node: Server, key: string | null, value: number): void {
  node.durable.log.entries.push({ term: node.durable.vote.term, key, value });
  for (const peer of node.peers) replicate(node, peer);
}

function commitTo(node: Server, index: number): void {
  const {
    volatile,
    durable: { log },
  } = node;
  volatile.commit = Math.max(volatile.commit, Math.min(index, last(node)));
  while (volatile.applied < volatile.commit) {
    const { key, value } = log.entries[volatile.applied++ - log.snapshot.index]!;
    if (key !== null) volatile.data[key] = value;
    const ref = volatile.writes[volatile.applied];
    if (ref !== undefined) node.reply(ref, null);
    delete volatile.writes[volatile.applied];
  }
  for (const { index: at, ref, key } of volatile.reads)
    if (at <= volatile.applied) node.reply(ref, volatile.data[key] ?? null);
  volatile.reads = volatile.reads.filter((read) => read.index > volatile.applied);
  if (volatile.applied - log.snapshot.index < node.options.snapshotEvery) return;
  const snapshot = { index: volatile.applied, term: termAt(node, volatile.applied)!, data: clone(volatile.data) };
  log.entries.splice(0, volatile.applied - log.snapshot.index);
  log.snapshot = snapshot;
  node.mark('compacted');
}

function hasLease(node: Server): boolean {
  const { peers, leaseVoid } = node.volatile;
  const fresh = Object.values(peers).filter(
    ({ ackedAt }) => ackedAt !== null && node.monotonic() < ackedAt + ms(node.options.leaseMs),
  );
  return !leaseVoid && fresh.length + 1 >= majority(node);
}

function barrier(node: Server, asker: NodeId, ref: Read, key: string): void {
  const { volatile } = node;
  volatile.barriers.push({ id: ++volatile.probe, index: volatile.commit, asker, ref, key });
  for (const peer of node.peers) {
    const commit = Math.min(volatile.commit, volatile.peers[peer]!.match);
    node.send(peer, { type: 'Probe', term: node.durable.vote.term, id: volatile.probe, commit });
  }
}

function offer(node: Server): void {
  const { target, peers } = node.volatile;
  if (target === null || peers[target]!.match < last(node)) return;
  node.volatile.leaseVoid = true;
  node.send(target, { type: 'TakeOver', term: node.durable.vote.term });
}

export const handover = defineProtocol<Handover>({
  name: 'handover',
  summary: 'Raft for three nodes, with leases, read barriers, snapshots and hand-over.',
  options: { snapshotEvery: 10, electionMs: 150, leaseMs: 90, heartbeatMs: 40 },
  durable: () => ({ vote: { term: 0, for: null }, log: { snapshot: { index: 0, term: 0, data: {} }, entries: [] } }),
  volatile: () => ({
    role: 'follower',
    leader: null,
    heardAt: 0,
    votes: [],
    commit: 0,
    applied: 0,
    data: {},
    peers: {},
    writes: {},
    target: null,
    leaseVoid: false,
    probe: 0,
    barriers: [],
    reads: [],
  }),
  role: ({ volatile, durable }) => ({ name: volatile.role, epoch: durable.vote.term }),
  position: ({ volatile }) => volatile.applied,
  onStart(node) {
    const { index, data } = node.durable.log.snapshot;
    Object.assign(node.volatile, { commit: index, applied: index, data: clone(data), heardAt: node.monotonic() });
    wait(node);
  },
  onRequest: {
    read(node, { ref, args: { key } }) {
      const { role, leader, data } = node.volatile;
      if (role !== 'leader' && leader !== null) return node.send(leader, { type: 'Barrier', ref, key });
      if (!isReady(node)) return node.redirect(ref, null);
      if (hasLease(node)) return node.reply(ref, data[key] ?? null);
      barrier(node, node.id, ref, key);
    },
    write(node, { ref, args }) {
      const { role, leader, target, writes } = node.volatile;
      if (role !== 'leader' || target !== null) return node.redirect(ref, target ?? leader);
      writes[last(node) + 1] = ref;
      append(node, args.key, args.value);
    },
    transfer(node, { ref, args }) {
      if (node.volatile.role !== 'leader') return node.redirect(ref, node.volatile.leader);
      node.reply(ref, null);
      if (args.to === node.id || node.volatile.target !== null) return;
      node.volatile.target = args.to;
      node.setTimer('giveUp', ms(node.options.electionMs), null);
      offer(node);
    },
  },
  onMessage: {
    Vote(node, { term, index, lastTerm, forced }, from) {
      const inLease =
        node.volatile.role === 'leader'
          ? hasLease(node)
          : node.monotonic() < node.volatile.heardAt + ms(node.options.electionMs);
      if (inLease && !forced) return;
      see(node, term);
      const { vote } = node.durable;
      const own = termAt(node, last(node))!;
      if (term < vote.term || (vote.for ?? from) !== from || lastTerm < own || (lastTerm === own && index < last(node)))
        return;
      vote.for = from;
      wait(node);
      node.send(from, { type: 'Voted', term });
    },
    Voted(node, { term }, from) {
      const { volatile } = node;
      if (volatile.role !== 'candidate' || term !== node.durable.vote.term || volatile.votes.includes(from)) return;
      if (volatile.votes.push(from) < majority(node)) return;
      Object.assign(volatile, { role: 'leader', leader: node.id, leaseVoid: false });
      for (const peer of node.peers) volatile.peers[peer] = { next: last(node) + 1, match: 0, ackedAt: null };
      node.cancelTimer('election');
      node.setTimer('heartbeat', ms(node.options.heartbeatMs), null);
      append(node, null, 0);
    },
    Append(node, { term, prev, prevTerm, entries, commit, sentAt }, from) {
      if (!follow(node, term, from)) return;
      const { log } = node.durable;
      if (prev >= log.snapshot.index && termAt(node, prev) !== prevTerm) {
        return node.send(from, { type: 'Appended', term, ok: false, index: node.volatile.commit, sentAt });
      }
      entries.forEach((entry, i) => {
        const index = prev + 1 + i;
        if (index <= log.snapshot.index || termAt(node, index) === entry.term) return;
        log.entries.length = index - log.snapshot.index - 1;
        log.entries.push({ ...entry });
      });
      commitTo(node, Math.min(commit, prev + entries.length));
      node.send(from, { type: 'Appended', term, ok: true, index: prev + entries.length, sentAt });
    },
    Install(node, { term, snapshot, sentAt }, from) {
      if (!follow(node, term, from)) return;
      const {
        volatile,
        durable: { log },
      } = node;
      const known = node.bug('installs-old-snapshot') ? log.snapshot.index : volatile.applied;
      if (snapshot.index > known) {
        const kept =
          termAt(node, snapshot.index) === snapshot.term ? log.entries.slice(snapshot.index - log.snapshot.index) : [];
        node.durable.log = { snapshot: clone(snapshot), entries: clone(kept) };
        volatile.data = clone(snapshot.data);
        volatile.applied = Math.max(volatile.applied, snapshot.index);
        node.mark('installed');
        commitTo(node, snapshot.index);
      }
      node.send(from, { type: 'Appended', term, ok: true, index: snapshot.index, sentAt });
    },
    Appended(node, { term, ok, index, sentAt }, from) {
      see(node, term);
      if (node.volatile.role !== 'leader' || term !== node.durable.vote.term || sentAt === -1) return;
      const peer = node.volatile.peers[from]!;
      peer.ackedAt = Math.max(peer.ackedAt ?? sentAt, sentAt);
      if (!ok) {
        peer.next = Math.max(peer.match, index) + 1;
        return replicate(node, from);
      }
      if (index <= peer.match) return;
      peer.match = index;
      peer.next = index + 1;
      if (termAt(node, index) === term) commitTo(node, index);
      if (from === node.volatile.target) offer(node);
    },
    TakeOver(node, { term }) {
      if (term === node.durable.vote.term && node.volatile.role === 'follower') campaign(node, true);
    },
    Barrier(node, { ref, key }, from) {
      if (isReady(node)) barrier(node, from, ref, key);
    },
    Probe(node, { term, id, commit }, from) {
      if (!follow(node, term, from)) return;
      commitTo(node, commit);
      node.send(from, { type: 'Probed', term, id });
    },
    Probed(node, { term, id }) {
      const { volatile } = node;
      if (volatile.role !== 'leader' || term !== node.durable.vote.term) return;
      for (const { id: own, index, asker, ref, key } of volatile.barriers)
        if (own <= id) node.send(asker, { type: 'ReadAt', index, ref, key });
      volatile.barriers = volatile.barriers.filter((other) => other.id > id);
    },
    ReadAt(node, { index, ref, key }) {
      node.volatile.reads.push({ index, ref, key });
      commitTo(node, 0);
    },
  },
  onTimer: {
    election: (node) => campaign(node, false),
    heartbeat(node) {
      if (node.volatile.role !== 'leader') return;
      for (const peer of node.peers) replicate(node, peer);
      node.setTimer('heartbeat', ms(node.options.heartbeatMs), null);
    },
    giveUp(node) {
      if (node.volatile.target === null) return;
      node.volatile.target = null;
      if (node.bug('lease-resumes')) node.volatile.leaseVoid = false;
      node.mark('gave-up-transfer');
    },
  },
  bugs,
});

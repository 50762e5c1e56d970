// Raft with snapshots (chapter 5) and reads under a leader lease (section 6.4.1), from Ongaro's thesis "Consensus:
// Bridging Theory and Practice", 2014.
import {
  clone,
  defineProtocol,
  invariant,
  ms,
  type Invariant,
  type Node,
  type NodeId,
  type RequestRef,
} from 'splitbrain';

interface Entry {
  term: number;
  write: { key: string; value: number } | null;
}
interface Snapshot {
  index: number;
  term: number;
  data: Record<string, number>;
}
interface Follower {
  nextIndex: number;
  matchIndex: number;
  leaseUntil: number;
}

export interface LeaseRaft {
  durable: { currentTerm: number; votedFor: NodeId | null; snapshot: Snapshot; log: Entry[] };
  volatile: {
    role: 'follower' | 'candidate' | 'leader';
    leader: NodeId | null;
    refusesVotesUntil: number;
    votes: Set<NodeId>;
    commitIndex: number;
    data: Record<string, number>;
    followers: Map<NodeId, Follower>;
    waiting: Map<number, RequestRef<LeaseRaft, 'write'>>;
  };
  messages: {
    RequestVote: { term: number; lastLogIndex: number; lastLogTerm: number };
    Vote: { term: number; granted: boolean };
    Append: { term: number; prevIndex: number; prevTerm: number; entries: Entry[]; commit: number; sentAt: number };
    InstallSnapshot: { term: number; snapshot: Snapshot; sentAt: number };
    Appended: { term: number; success: boolean; index: number; sentAt: number | null };
  };
  timers: { election: void; heartbeat: void };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: 'rejection-extends-lease' | 'votes-after-restart' | 'reads-before-first-commit' | 'snapshot-discards-suffix';
}

type Server = Node<LeaseRaft>;

const HEARTBEAT = ms(50);
const ELECTION_TIMEOUT = ms(150);
/** The lease ends before the election timeout even if each clock drifts by 20%. */
const LEASE = ms(90);
const SNAPSHOT_AFTER = 10;

function lastIndex(node: Server): number {
  return node.durable.snapshot.index + node.durable.log.length;
}

function termAt(node: Server, index: number): number {
  const { snapshot, log } = node.durable;
  return index === snapshot.index ? snapshot.term : (log[index - snapshot.index - 1]?.term ?? -1);
}

/** Returns true if the leader and the followers that satisfy `agrees` are a majority. */
function hasMajority(node: Server, agrees: (follower: Follower) => boolean): boolean {
  return [...node.volatile.followers.values()].filter(agrees).length + 1 > node.members.length / 2;
}

function resetElectionTimer(node: Server): void {
  node.setTimer('election', node.random.integer('election', ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT));
}

function observeTerm(node: Server, term: number): void {
  if (term <= node.durable.currentTerm) return;
  node.durable.currentTerm = term;
  node.durable.votedFor = null;
  if (node.volatile.role === 'leader') resetElectionTimer(node);
  node.volatile.role = 'follower';
  node.volatile.leader = null;
  node.volatile.waiting.clear();
}

/** Accepts the sender as the leader, or rejects its message and returns false if its term is over. */
function follow(node: Server, leader: NodeId, term: number, sentAt: number): boolean {
  observeTerm(node, term);
  if (term < node.durable.currentTerm) {
    // The sender may lead the current term by now, so this reply must not grant a lease.
    const echoed = node.bug('rejection-extends-lease') ? sentAt : null;
    node.send(leader, { type: 'Appended', term: node.durable.currentTerm, success: false, index: 0, sentAt: echoed });
    return false;
  }
  node.volatile.role = 'follower';
  node.volatile.leader = leader;
  node.volatile.refusesVotesUntil = node.monotonic() + ELECTION_TIMEOUT;
  resetElectionTimer(node);
  return true;
}

function replicate(node: Server, to: NodeId, { nextIndex }: Follower): void {
  const { currentTerm: term, snapshot, log } = node.durable;
  const sentAt = node.monotonic();
  if (nextIndex <= snapshot.index) return node.send(to, { type: 'InstallSnapshot', term, snapshot, sentAt });
  const prevIndex = nextIndex - 1;
  const prevTerm = termAt(node, prevIndex);
  const entries = log.slice(prevIndex - snapshot.index);
  node.send(to, { type: 'Append', term, prevIndex, prevTerm, entries, commit: node.volatile.commitIndex, sentAt });
}

function replicateToAll(node: Server): void {
  for (const [id, follower] of node.volatile.followers) replicate(node, id, follower);
  node.setTimer('heartbeat', HEARTBEAT);
}

function commitUpTo(node: Server, index: number): void {
  const { durable, volatile } = node;
  while (volatile.commitIndex < index) {
    const write = durable.log[volatile.commitIndex - durable.snapshot.index]?.write;
    if (write) volatile.data[write.key] = write.value;
    volatile.commitIndex += 1;
    const ref = volatile.waiting.get(volatile.commitIndex);
    if (ref !== undefined) node.reply(ref, null);
    volatile.waiting.delete(volatile.commitIndex);
  }
  const applied = volatile.commitIndex - durable.snapshot.index;
  if (applied < SNAPSHOT_AFTER) return;
  const term = termAt(node, volatile.commitIndex);
  durable.snapshot = { index: volatile.commitIndex, term, data: clone(volatile.data) };
  durable.log = durable.log.slice(applied);
  node.mark('compacted', volatile.commitIndex);
}

function restoreSnapshot(node: Server): void {
  node.volatile.commitIndex = node.durable.snapshot.index;
  node.volatile.data = clone(node.durable.snapshot.data);
}

const electionSafety: Invariant<LeaseRaft> = invariant({
  name: 'Election Safety',
  says: 'Each term has at most one leader.',
  memory: () => new Map<number, NodeId>(),
  afterStep(leaders, node) {
    if (!node.up || node.volatile.role !== 'leader') return null;
    const term = node.durable.currentTerm;
    const first = leaders.get(term) ?? node.id;
    leaders.set(term, first);
    return first === node.id ? null : `${first} and ${node.id} both lead term ${term}`;
  },
});

export const leaseRaft = defineProtocol<LeaseRaft>({
  name: 'lease-raft',
  durable: () => ({ currentTerm: 0, votedFor: null, snapshot: { index: 0, term: 0, data: {} }, log: [] }),
  volatile: () => ({
    role: 'follower',
    leader: null,
    refusesVotesUntil: 0,
    votes: new Set(),
    commitIndex: 0,
    data: {},
    followers: new Map(),
    waiting: new Map(),
  }),
  role: (node) => ({ name: node.volatile.role, term: node.durable.currentTerm }),
  onStart(node) {
    restoreSnapshot(node);
    node.volatile.refusesVotesUntil = node.monotonic() + (node.bug('votes-after-restart') ? 0 : ELECTION_TIMEOUT);
    resetElectionTimer(node);
  },
  onTimer: {
    election(node) {
      const term = node.durable.currentTerm + 1;
      observeTerm(node, term);
      node.durable.votedFor = node.id;
      node.volatile.role = 'candidate';
      node.volatile.votes = new Set([node.id]);
      const lastLogIndex = lastIndex(node);
      node.broadcast({ type: 'RequestVote', term, lastLogIndex, lastLogTerm: termAt(node, lastLogIndex) });
      resetElectionTimer(node);
    },
    heartbeat(node) {
      if (node.volatile.role === 'leader') replicateToAll(node);
    },
  },
  onRequest: {
    write(node, { ref, args }) {
      if (node.volatile.role !== 'leader') return node.redirect(ref, node.volatile.leader);
      node.durable.log.push({ term: node.durable.currentTerm, write: { key: args.key, value: args.value } });
      node.volatile.waiting.set(lastIndex(node), ref);
      replicateToAll(node);
    },
    read(node, { ref, args }) {
      const { role, leader, commitIndex, data } = node.volatile;
      if (role !== 'leader') return node.redirect(ref, leader);
      const hasCommitted = termAt(node, commitIndex) === node.durable.currentTerm;
      if (!hasCommitted && !node.bug('reads-before-first-commit')) return node.fail(ref, 'not ready');
      if (!hasMajority(node, ({ leaseUntil }) => node.monotonic() < leaseUntil)) return node.fail(ref, 'no lease');
      node.reply(ref, data[args.key] ?? null);
    },
  },
  onMessage: {
    RequestVote(node, { term, lastLogIndex, lastLogTerm }, from) {
      if (node.monotonic() < node.volatile.refusesVotesUntil) return;
      observeTerm(node, term);
      const { currentTerm, votedFor } = node.durable;
      const ownTerm = termAt(node, lastIndex(node));
      const isUpToDate = lastLogTerm > ownTerm || (lastLogTerm === ownTerm && lastLogIndex >= lastIndex(node));
      const granted = term === currentTerm && (votedFor ?? from) === from && isUpToDate;
      if (granted) {
        node.durable.votedFor = from;
        resetElectionTimer(node);
      }
      node.send(from, { type: 'Vote', term: currentTerm, granted });
    },
    Vote(node, { term, granted }, from) {
      observeTerm(node, term);
      const { durable, volatile } = node;
      if (volatile.role !== 'candidate' || term !== durable.currentTerm || !granted) return;
      volatile.votes.add(from);
      if (volatile.votes.size <= node.members.length / 2) return;
      volatile.role = 'leader';
      node.cancelTimer('election');
      node.mark('became-leader', term);
      durable.log.push({ term, write: null });
      for (const id of node.peers) {
        volatile.followers.set(id, { nextIndex: lastIndex(node), matchIndex: 0, leaseUntil: node.monotonic() });
      }
      replicateToAll(node);
    },
    Append(node, { term, prevIndex, prevTerm, entries, commit, sentAt }, from) {
      if (!follow(node, from, term, sentAt)) return;
      const { snapshot, log } = node.durable;
      if (prevIndex >= snapshot.index && termAt(node, prevIndex) !== prevTerm) {
        return node.send(from, { type: 'Appended', term, success: false, index: node.volatile.commitIndex, sentAt });
      }
      let index = prevIndex;
      for (const entry of entries) {
        index += 1;
        if (index <= snapshot.index || termAt(node, index) === entry.term) continue;
        log.splice(index - snapshot.index - 1);
        log.push(clone(entry));
      }
      commitUpTo(node, Math.min(commit, index));
      node.send(from, { type: 'Appended', term, success: true, index, sentAt });
    },
    InstallSnapshot(node, { term, snapshot, sentAt }, from) {
      if (!follow(node, from, term, sentAt)) return;
      const { durable } = node;
      if (snapshot.index > node.volatile.commitIndex) {
        const keepsSuffix = termAt(node, snapshot.index) === snapshot.term && !node.bug('snapshot-discards-suffix');
        durable.log = keepsSuffix ? durable.log.slice(snapshot.index - durable.snapshot.index) : [];
        durable.snapshot = clone(snapshot);
        restoreSnapshot(node);
        node.mark('installed-snapshot', snapshot.index);
      }
      node.send(from, { type: 'Appended', term, success: true, index: snapshot.index, sentAt });
    },
    Appended(node, { term, success, index, sentAt }, from) {
      observeTerm(node, term);
      const follower = node.volatile.followers.get(from);
      if (node.volatile.role !== 'leader' || term !== node.durable.currentTerm || follower === undefined) return;
      if (sentAt !== null) follower.leaseUntil = Math.max(follower.leaseUntil, sentAt + LEASE);
      follower.nextIndex = Math.max(follower.matchIndex, index) + 1;
      if (!success) return replicate(node, from, follower);
      follower.matchIndex = Math.max(follower.matchIndex, index);
      const isReplicated = hasMajority(node, ({ matchIndex }) => matchIndex >= index);
      if (isReplicated && termAt(node, index) === term) commitUpTo(node, index);
    },
  },
  invariants: [electionSafety],
  bugs: {
    'rejection-extends-lease': {
      summary:
        "The rejection of an old term's message echoes its send time under the current term. A leader that has " +
        'rebooted and been elected again extends its lease from that reading of its former clock. ' +
        'Origin: first version, found by review.',
      property: 'linearizable',
    },
    'votes-after-restart': {
      summary:
        'A restarted server votes at once, although a lease may still depend on it. ' +
        'Origin: published, https://github.com/tikv/tikv/issues/15035.',
      property: 'linearizable',
    },
    'reads-before-first-commit': {
      summary:
        'A new leader serves reads before it has committed an entry of its term. ' +
        'Origin: published, https://github.com/etcd-io/etcd/issues/7331.',
      property: 'linearizable',
    },
    'snapshot-discards-suffix': {
      summary:
        'A follower that installs a snapshot of a prefix of its log discards the entries after it too. ' +
        'Origin: planted.',
      property: 'linearizable',
    },
  },
});

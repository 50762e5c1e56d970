// Leader election in the style of Curator's recipes for ZooKeeper. Each candidate creates an ephemeral entry in a
// folder, and the owner of the oldest entry leads. Deviations: one node stands for the ensemble, candidates poll
// instead of watching, and any request reopens an expired session, without its entries.
import { defineProtocol, invariant, ms, type Invariant, type Node, type NodeId } from 'splitbrain';
import { bugs } from './bugs.js';

interface Entry {
  owner: NodeId;
  session: string;
  ticket: number;
}

interface LeaderLatch {
  durable: {
    /** The store's entries, oldest first. Null if the folder does not exist. */
    folder: Entry[] | null;
    boots: number;
  };
  volatile: { ticket: number; hasJoined: boolean; leader: NodeId | null };
  messages: {
    Create: { entry: Entry };
    Delete: { entry: Entry };
    List: { session: string };
    Listing: { entries: Entry[] };
    NoFolder: object;
  };
  timers: { poll: undefined; disconnect: undefined; expire: string; sweep: undefined };
  bugs: keyof typeof bugs;
}

const STORE = 'store' as NodeId;
const POLL = ms(50);
const CONNECTION_TIMEOUT = ms(300);
const SESSION_TIMEOUT = ms(500);
const SWEEP = ms(200);

function isSame(left: Entry, right: Entry): boolean {
  return left.session === right.session && left.ticket === right.ticket;
}

function ownEntry({ id, durable, volatile }: Node<LeaderLatch>): Entry {
  return { owner: id, session: `${id}.${durable.boots}`, ticket: volatile.ticket };
}

function renew(node: Node<LeaderLatch>, session: string): void {
  node.setTimer('expire', SESSION_TIMEOUT, session, session);
}

function join(node: Node<LeaderLatch>): void {
  node.send(STORE, { type: 'Create', entry: ownEntry(node) });
}

function follow(node: Node<LeaderLatch>, entries: readonly Entry[]): void {
  const own = ownEntry(node);
  if (entries.some((entry) => isSame(entry, own))) node.volatile.hasJoined = true;
  else join(node);
  const [oldest] = entries;
  const isAbandoned = oldest?.owner === node.id && !isSame(oldest, own);
  node.volatile.leader = isAbandoned ? null : (oldest?.owner ?? null);
  if (isAbandoned && !node.bug('deletes-entry-once')) node.send(STORE, { type: 'Delete', entry: oldest });
}

const agreedLeader: Invariant<LeaderLatch> = invariant({
  name: 'Agreed Leader',
  says: 'In the end, one candidate leads, and all running candidates name it.',
  memory: () => null,
  afterStep: () => null,
  atEnd(_, { nodes }) {
    const candidates = nodes.filter(({ id, up }) => up && id !== STORE);
    const leader = candidates.find(({ id, volatile }) => volatile.leader === id);
    if (leader === undefined) return 'no candidate leads';
    const dissenter = candidates.find(({ volatile }) => volatile.leader !== leader.id);
    return dissenter && `${leader.id} leads, but ${dissenter.id} names ${dissenter.volatile.leader ?? 'nobody'}`;
  },
});

export const leaderLatch = defineProtocol<LeaderLatch>({
  name: 'leader-latch',
  durable: () => ({ folder: null, boots: 0 }),
  volatile: () => ({ ticket: 1, hasJoined: false, leader: null }),
  onStart(node) {
    node.durable.boots += 1;
    if (node.id !== STORE) return node.setTimer('poll', POLL);
    for (const { session } of node.durable.folder ?? []) renew(node, session);
    node.setTimer('sweep', SWEEP);
  },
  onTimer: {
    poll(node) {
      if (!node.volatile.hasJoined) join(node);
      node.send(STORE, { type: 'List', session: ownEntry(node).session });
      node.setTimer('poll', POLL);
    },
    disconnect(node) {
      if (node.volatile.leader === node.id) {
        node.send(STORE, { type: 'Delete', entry: ownEntry(node) });
        node.volatile.ticket += 1;
      }
      node.volatile.leader = null;
    },
    expire({ durable }, session) {
      durable.folder &&= durable.folder.filter((entry) => entry.session !== session);
    },
    sweep(node) {
      if (node.durable.folder?.length === 0) node.durable.folder = null;
      node.setTimer('sweep', SWEEP);
    },
  },
  onMessage: {
    Create(node, { entry }) {
      const { durable } = node;
      durable.folder ??= [];
      if (!durable.folder.some((other) => isSame(other, entry))) durable.folder.push({ ...entry });
      renew(node, entry.session);
    },
    Delete({ durable }, { entry }) {
      durable.folder &&= durable.folder.filter((other) => !isSame(other, entry));
    },
    List(node, { session }, from) {
      const { folder } = node.durable;
      node.send(from, folder === null ? { type: 'NoFolder' } : { type: 'Listing', entries: folder });
      renew(node, session);
    },
    Listing(node, { entries }) {
      node.setTimer('disconnect', CONNECTION_TIMEOUT);
      follow(node, entries);
    },
    NoFolder(node) {
      if (!node.bug('ignores-missing-folder')) follow(node, []);
    },
  },
  role({ id, volatile }) {
    if (id === STORE) return { name: 'registry' };
    return { name: volatile.leader === id ? 'leader' : 'follower' };
  },
  invariants: [agreedLeader],
  bugs,
});

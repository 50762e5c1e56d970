// Agents that mirror a store by listing and watching it, in the style of etcd and the reflectors of Kubernetes. Each
// call of an agent goes to the next member, and a watch resumes after the last revision that the agent has seen.
// Deviations: a fixed primary stands for the consensus group, members poll it, and a watch covers all keys.
import { clone, defineProtocol, ms, type Node, type NodeId } from 'splitbrain';
import { bugs } from './bugs.js';
import { faithfulCaches, monotonicCaches } from './invariants.js';
import type { Change, ConfigWatch, Store, Values, Watch } from './shape.js';

type Self = Node<ConfigWatch>;

const PRIMARY = 'primary' as NodeId;
const MEMBERS = ['m1', 'm2'] as NodeId[];
const LOG_LENGTH = 8;
const FETCH_PERIOD = ms(40);
const KEEP_ALIVE_PERIOD = ms(80);
const SILENCE = ms(200);
const WATCH_LIFETIME = ms(700);
const COMPACTION_PERIOD = ms(500);
/** The time that a member takes to install a snapshot. It serves from its old store until then. */
const RESTORATION = ms(100);

function applyTo(values: Values, { key, value }: Change): void {
  if (value === null) delete values[key];
  else values[key] = value;
}

function record(store: Store, change: Change): void {
  applyTo(store.values, change);
  store.revision = change.revision;
  store.history.push(clone(change));
}

function write({ durable: { store, log } }: Self, key: string, value: number | null): void {
  const change = { revision: store.revision + 1, key, value };
  record(store, change);
  log.push(change);
  if (log.length > LOG_LENGTH) log.shift();
}

function compact(node: Self, revision: number): void {
  const { store } = node.durable;
  if (revision <= store.compacted) return;
  store.compacted = revision;
  store.history = clone(store.history).filter((change) => {
    if (change.revision !== revision) return change.revision > revision;
    return change.value !== null || !node.bug('compacts-last-deletion');
  });
}

function watchesOf({ volatile }: Self): [NodeId, Watch][] {
  return Object.entries(volatile.watches) as [NodeId, Watch][];
}

function deliver(node: Self, agent: NodeId, watch: Watch, changes: Change[]): void {
  node.send(agent, { type: 'Changes', stream: watch.stream, sequence: watch.sequence, changes: clone(changes) });
  watch.sequence += 1;
}

/** Serves a watch from the history, after which it gets each change as the member applies it. */
function catchUp(node: Self, agent: NodeId, watch: Watch): void {
  const { revision, compacted, history } = node.durable.store;
  if (watch.next < compacted) {
    node.send(agent, { type: 'Compacted', stream: watch.stream });
    delete node.volatile.watches[agent];
    return;
  }
  const missed = history.filter((change) => change.revision >= watch.next);
  deliver(node, agent, watch, missed);
  watch.next = Math.max(watch.next, revision + 1);
}

function callNextMember(node: Self): void {
  const { durable, volatile } = node;
  durable.stream += 1;
  volatile.sequence = 0;
  const { stream } = durable;
  const member = MEMBERS[(stream + node.members.indexOf(node.id)) % MEMBERS.length]!;
  const revisionMin = node.bug('lists-at-any-revision') ? 0 : volatile.revision;
  if (volatile.mustList) node.send(member, { type: 'List', stream, revisionMin });
  else node.send(member, { type: 'Watch', stream, next: volatile.revision + 1 });
  node.setTimer('silence', SILENCE);
  node.setTimer('rewatch', WATCH_LIFETIME);
}

export const configWatch = defineProtocol<ConfigWatch>({
  name: 'config-watch',
  transport: 'connection',
  durable: () => ({ store: { revision: 0, values: {}, compacted: 0, history: [] }, log: [], stream: 0 }),
  volatile: () => ({ watches: {}, isRestoring: false, cache: {}, revision: 0, mustList: true, sequence: 0 }),
  onStart(node) {
    if (node.id === PRIMARY) return node.setTimer('compact', COMPACTION_PERIOD, node.durable.store.revision);
    if (!MEMBERS.includes(node.id)) return callNextMember(node);
    node.setTimer('fetch', FETCH_PERIOD);
    node.setTimer('keepAlive', KEEP_ALIVE_PERIOD);
  },
  onRequest: {
    put(node, { ref, args: { key, value } }) {
      write(node, key, value);
      node.reply(ref, null);
    },
    remove(node, { ref, args: { key } }) {
      if (node.durable.store.values[key] !== undefined) write(node, key, null);
      node.reply(ref, null);
    },
  },
  onTimer: {
    /** Compacts up to the revision that the store had one period ago. */
    compact(node, revision) {
      compact(node, revision);
      node.setTimer('compact', COMPACTION_PERIOD, node.durable.store.revision);
    },
    fetch(node) {
      if (!node.volatile.isRestoring) node.send(PRIMARY, { type: 'Fetch', revision: node.durable.store.revision });
      node.setTimer('fetch', FETCH_PERIOD);
    },
    keepAlive(node) {
      for (const [agent, watch] of watchesOf(node)) deliver(node, agent, watch, []);
      node.setTimer('keepAlive', KEEP_ALIVE_PERIOD);
    },
    restore(node, store) {
      node.durable.store = clone(store);
      node.volatile.isRestoring = false;
      if (node.bug('restore-skips-watches')) return;
      for (const [agent, watch] of watchesOf(node)) {
        catchUp(node, agent, watch);
        if (node.bug('restore-rewinds-watches')) watch.next = store.revision + 1;
      }
    },
    silence: callNextMember,
    rewatch: callNextMember,
  },
  onMessage: {
    Fetch(node, { revision }, from) {
      const { store, log } = node.durable;
      if (revision < store.revision - log.length) return node.send(from, { type: 'Snapshot', store: clone(store) });
      const changes = clone(log.filter((change) => change.revision > revision));
      node.send(from, { type: 'Append', changes, compacted: store.compacted });
    },
    Append(node, { changes, compacted }) {
      const { store } = node.durable;
      if (node.volatile.isRestoring) return;
      for (const change of changes) {
        if (change.revision !== store.revision + 1) continue;
        record(store, change);
        for (const [agent, watch] of watchesOf(node)) {
          if (change.revision < watch.next) continue;
          deliver(node, agent, watch, [change]);
          watch.next = change.revision + 1;
        }
      }
      if (compacted <= store.revision) compact(node, compacted);
    },
    Snapshot(node, { store }) {
      if (node.volatile.isRestoring || store.revision <= node.durable.store.revision) return;
      node.volatile.isRestoring = true;
      node.setTimer('restore', RESTORATION, clone(store));
    },
    List(node, { stream, revisionMin }, from) {
      const { revision, values } = node.durable.store;
      if (revision >= revisionMin) node.send(from, { type: 'Listed', stream, revision, values: clone(values) });
    },
    Listed(node, { stream, revision, values }) {
      if (stream !== node.durable.stream) return;
      Object.assign(node.volatile, { cache: clone(values), revision, mustList: false });
      callNextMember(node);
    },
    Watch(node, { stream, next }, from) {
      const { watches } = node.volatile;
      watches[from] = { stream, next, sequence: 0 };
      catchUp(node, from, watches[from]);
    },
    Changes(node, { stream, sequence, changes }) {
      const { volatile } = node;
      if (stream !== node.durable.stream) return;
      // A gap means that the connection was reset.
      if (sequence !== volatile.sequence) return callNextMember(node);
      volatile.sequence += 1;
      for (const change of changes) {
        applyTo(volatile.cache, change);
        volatile.revision = change.revision;
      }
      node.setTimer('silence', SILENCE);
    },
    Compacted(node, { stream }) {
      if (stream !== node.durable.stream) return;
      node.volatile.mustList = true;
      callNextMember(node);
    },
  },
  role({ id }) {
    if (id === PRIMARY) return { name: 'leader' };
    return { name: MEMBERS.includes(id) ? 'follower' : 'agent' };
  },
  invariants: [faithfulCaches, monotonicCaches],
  bugs,
});

// Two-phase locking with stateless compute nodes and one storage node. A compute node locks a transaction's rows in
// the order of their keys, so waiting cannot deadlock. The storage node asks whether a long transaction is still
// active, and ends it otherwise. The identifiers of ended transactions are never collected.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { execute, keysOf, type Lists, type Step } from '../list-append.js';
import { bugs } from './bugs.js';

type TxnId = RequestRef<RowLocks, 'txn'>;
interface Transaction {
  steps: readonly Step[];
  /** The values of the rows that are locked so far. */
  snapshot: Lists;
}

interface RowLocks {
  durable: {
    lists: Lists;
    /** The holder of each row's lock, followed by its waiters. */
    queues: Record<string, TxnId[]>;
    /** The compute node of each open transaction. */
    owners: Map<TxnId, NodeId>;
    ended: Set<TxnId>;
  };
  volatile: { transactions: Map<TxnId, Transaction> };
  messages: {
    Lock: { id: TxnId; key: string };
    Granted: { id: TxnId; key: string; list: readonly number[] };
    Commit: { id: TxnId; steps: readonly Step[] };
    Committed: { id: TxnId };
    Rollback: { id: TxnId };
    IsActive: { id: TxnId };
    Active: { id: TxnId };
  };
  timers: { deadline: TxnId; probe: TxnId; unanswered: TxnId };
  requests: { txn: { args: Step[]; result: Step[] } };
  bugs: keyof typeof bugs;
}

const STORAGE = 'storage' as NodeId;
const DEADLINE = ms(400);
const PROBE_INTERVAL = ms(200);
const PROBE_TIMEOUT = ms(100);

function nextKey({ steps, snapshot }: Transaction): string | undefined {
  const ordered = keysOf(steps).sort();
  return ordered.find((key) => !(key in snapshot));
}

function advance(node: Node<RowLocks>, id: TxnId, transaction: Transaction): void {
  const key = nextKey(transaction);
  if (key === undefined) node.send(STORAGE, { type: 'Commit', id, steps: transaction.steps });
  else node.send(STORAGE, { type: 'Lock', id, key });
}

function scheduleProbe(node: Node<RowLocks>, id: TxnId): void {
  node.cancelTimer('unanswered', String(id));
  node.setTimer('probe', PROBE_INTERVAL, id, String(id));
}

function grantToFirst(node: Node<RowLocks>, key: string, queue: TxnId[]): void {
  const { owners, lists } = node.durable;
  while (queue[0] !== undefined) {
    const id = queue[0];
    const owner = owners.get(id);
    if (owner !== undefined) return node.send(owner, { type: 'Granted', id, key, list: lists[key] ?? [] });
    if (node.bug('promotes-ended-waiter')) return;
    queue.shift();
  }
}

function end(node: Node<RowLocks>, id: TxnId): void {
  const { ended, owners, queues } = node.durable;
  ended.add(id);
  if (!owners.delete(id)) return;
  for (const [key, queue] of Object.entries(queues)) {
    if (queue[0] !== id) continue;
    queue.shift();
    grantToFirst(node, key, queue);
  }
}

export const rowLocks = defineProtocol<RowLocks>({
  name: 'row-locks',
  durable: () => ({ lists: {}, queues: {}, owners: new Map(), ended: new Set() }),
  volatile: () => ({ transactions: new Map() }),
  onStart(node) {
    for (const id of node.durable.owners.keys()) scheduleProbe(node, id);
  },
  onRequest: {
    txn(node, { ref: id, args }) {
      if (node.id === STORAGE) return node.redirect(id, null);
      const transaction: Transaction = { steps: clone(args), snapshot: {} };
      node.volatile.transactions.set(id, transaction);
      node.setTimer('deadline', DEADLINE, id, String(id));
      advance(node, id, transaction);
    },
  },
  onTimer: {
    deadline(node, id) {
      const { transactions } = node.volatile;
      const isCommitting = nextKey(transactions.get(id)!) === undefined;
      if (!isCommitting) node.fail(id, 'lock wait timeout');
      transactions.delete(id);
      node.send(STORAGE, { type: 'Rollback', id });
    },
    probe(node, id) {
      const owner = node.durable.owners.get(id);
      if (owner === undefined) return;
      node.send(owner, { type: 'IsActive', id });
      node.setTimer('unanswered', PROBE_TIMEOUT, id, String(id));
    },
    unanswered(node, id) {
      if (node.bug('silence-counts-as-active')) scheduleProbe(node, id);
      else end(node, id);
    },
  },
  onMessage: {
    Lock(node, { id, key }, from) {
      const { ended, owners, queues } = node.durable;
      queues[key] ??= [];
      const queue = queues[key];
      if (ended.has(id) || queue.includes(id)) return;
      owners.set(id, from);
      scheduleProbe(node, id);
      queue.push(id);
      if (queue.length === 1) grantToFirst(node, key, queue);
    },
    Granted(node, { id, key, list }) {
      const transaction = node.volatile.transactions.get(id);
      if (transaction === undefined || key !== nextKey(transaction)) return;
      transaction.snapshot[key] = [...list];
      advance(node, id, transaction);
    },
    Commit(node, { id, steps }, from) {
      if (node.durable.ended.has(id)) return;
      execute(steps, node.durable.lists);
      end(node, id);
      node.send(from, { type: 'Committed', id });
    },
    Committed(node, { id }) {
      const transaction = node.volatile.transactions.get(id);
      if (transaction === undefined) return;
      node.reply(id, execute(transaction.steps, transaction.snapshot));
      node.volatile.transactions.delete(id);
      node.cancelTimer('deadline', String(id));
    },
    Rollback: (node, { id }) => end(node, id),
    IsActive: (node, { id }, from) =>
      node.send(from, { type: node.volatile.transactions.has(id) ? 'Active' : 'Rollback', id }),
    Active: (node, { id }) => scheduleProbe(node, id),
  },
  bugs,
});

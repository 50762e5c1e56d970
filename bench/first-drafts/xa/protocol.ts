// Two-phase commit in the style of X/Open XA. A write is a transaction with one branch at each resource manager, and a
// read asks any one of them. Resource managers are passive: only the coordinator can end a prepared branch.
import { defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { bugs } from './bugs.js';

interface Write {
  ref: RequestRef<Xa, 'write'>;
  key: string;
  value: number;
}
interface Read {
  ref: RequestRef<Xa, 'read'>;
  key: string;
}
interface Transaction extends Write {
  xid: number;
  phase: 'preparing' | 'committing' | 'rolling-back';
}
interface BranchId {
  key: string;
  xid: number;
}

interface Xa {
  durable: {
    lastXid: number;
    /** The coordinator's open transactions, at most one for each key. */
    transactions: Map<string, Transaction>;
    values: Record<string, number>;
    /** The prepared branch that locks each key. */
    prepared: Map<string, { xid: number; value: number }>;
    /** The newest transaction that has ended at this resource manager, for each key. */
    ended: Record<string, number>;
  };
  volatile: {
    /** The resource managers that have completed the current phase of each key's transaction. */
    answered: Map<string, Set<NodeId>>;
    writes: Write[];
    reads: Read[];
  };
  messages: {
    Prepare: { key: string; xid: number; value: number };
    Vote: { key: string; xid: number; granted: boolean };
    Commit: BranchId;
    Rollback: BranchId;
    Ended: BranchId;
    UnknownBranch: BranchId;
  };
  timers: { timeout: string };
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: null };
  };
  bugs: keyof typeof bugs;
}

const COORDINATOR = 'coordinator' as NodeId;
const TIMEOUT = ms(150);
const WAITING_PER_KEY_MAX = 8;

function hasRoom(queue: readonly { key: string }[], key: string): boolean {
  return queue.filter((request) => request.key === key).length < WAITING_PER_KEY_MAX;
}

function sendPhase(node: Node<Xa>, { key, xid, value, phase }: Transaction): void {
  const awaited = node.peers.filter((peer) => !node.volatile.answered.get(key)?.has(peer));
  for (const peer of awaited) {
    if (phase === 'preparing') node.send(peer, { type: 'Prepare', key, xid, value });
    else node.send(peer, { type: phase === 'committing' ? 'Commit' : 'Rollback', key, xid });
  }
  node.setTimer('timeout', TIMEOUT, key, key);
}

function enter(node: Node<Xa>, transaction: Transaction, phase: Transaction['phase']): void {
  transaction.phase = phase;
  if (phase === 'committing') node.reply(transaction.ref, null);
  if (phase === 'rolling-back') node.fail(transaction.ref, 'rolled back');
  node.volatile.answered.set(transaction.key, new Set());
  sendPhase(node, transaction);
}

function completesPhase(node: Node<Xa>, key: string, from: NodeId): boolean {
  const answered = node.volatile.answered.get(key);
  answered?.add(from);
  return answered?.size === node.peers.length;
}

function serveWrite(node: Node<Xa>, write: Write): void {
  const { durable, volatile } = node;
  if (durable.transactions.has(write.key)) {
    if (hasRoom(volatile.writes, write.key)) volatile.writes.push(write);
    else node.fail(write.ref, 'too many waiters');
    return;
  }
  durable.lastXid += 1;
  durable.transactions.set(write.key, { ...write, xid: durable.lastXid, phase: 'preparing' });
  enter(node, durable.transactions.get(write.key)!, 'preparing');
}

function onEnded(node: Node<Xa>, { key, xid }: BranchId, from: NodeId): void {
  const { transactions } = node.durable;
  if (transactions.get(key)?.xid !== xid || !completesPhase(node, key, from)) return;
  transactions.delete(key);
  node.cancelTimer('timeout', key);
  for (const write of node.volatile.writes.splice(0)) serveWrite(node, write);
}

function serveRead(node: Node<Xa>, read: Read): void {
  const { durable, volatile } = node;
  if (!durable.prepared.has(read.key)) node.reply(read.ref, durable.values[read.key] ?? null);
  else if (hasRoom(volatile.reads, read.key)) volatile.reads.push(read);
  else node.fail(read.ref, 'too many waiters');
}

function endBranch(node: Node<Xa>, { key, xid }: BranchId, decision: 'commit' | 'rollback'): void {
  const { prepared, ended, values } = node.durable;
  const branch = prepared.get(key);
  const isPrepared = branch?.xid === xid;
  // A rollback can overtake its Prepare, which must then be refused.
  if (isPrepared || !node.bug('prepares-after-rollback')) ended[key] = Math.max(ended[key] ?? 0, xid);
  if (!isPrepared) return node.send(COORDINATOR, { type: 'UnknownBranch', key, xid });
  if (decision === 'commit') values[key] = branch.value;
  prepared.delete(key);
  node.send(COORDINATOR, { type: 'Ended', key, xid });
  for (const read of node.volatile.reads.splice(0)) serveRead(node, read);
}

export const xa = defineProtocol<Xa>({
  name: 'xa',
  durable: () => ({ lastXid: 0, transactions: new Map(), values: {}, prepared: new Map(), ended: {} }),
  volatile: () => ({ answered: new Map(), writes: [], reads: [] }),
  onStart(node) {
    const { transactions } = node.durable;
    if (node.bug('forgets-transactions')) transactions.clear();
    for (const transaction of transactions.values()) {
      enter(node, transaction, transaction.phase === 'committing' ? 'committing' : 'rolling-back');
    }
  },
  onTimer: {
    timeout(node, key) {
      const transaction = node.durable.transactions.get(key)!;
      if (transaction.phase === 'preparing') enter(node, transaction, 'rolling-back');
      else sendPhase(node, transaction);
    },
  },
  onRequest: {
    read(node, { ref, args }) {
      if (node.id === COORDINATOR) return node.redirect(ref, node.random.pick('reader', node.peers));
      serveRead(node, { ref, key: args.key });
    },
    write(node, { ref, args }) {
      if (node.id !== COORDINATOR) return node.redirect(ref, COORDINATOR);
      serveWrite(node, { ref, ...args });
    },
  },
  onMessage: {
    Prepare(node, { key, xid, value }, from) {
      const { prepared, ended } = node.durable;
      const hasEnded = xid <= (ended[key] ?? 0);
      if (!hasEnded && !prepared.has(key)) prepared.set(key, { xid, value });
      node.send(from, { type: 'Vote', key, xid, granted: prepared.get(key)?.xid === xid });
    },
    Vote(node, { key, xid, granted }, from) {
      const transaction = node.durable.transactions.get(key);
      if (transaction?.xid !== xid || transaction.phase !== 'preparing') return;
      if (!granted) enter(node, transaction, 'rolling-back');
      else if (completesPhase(node, key, from)) enter(node, transaction, 'committing');
    },
    Commit: (node, branch) => endBranch(node, branch, 'commit'),
    Rollback: (node, branch) => endBranch(node, branch, 'rollback'),
    Ended: onEnded,
    UnknownBranch(node, branch, from) {
      const isRollback = node.durable.transactions.get(branch.key)?.phase === 'rolling-back';
      if (isRollback && node.bug('retries-unknown-branch')) return;
      onEnded(node, branch, from);
    },
  },
  bugs,
});

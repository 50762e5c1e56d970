// Transactions over unreplicated shards. Any node coordinates: it locks all keys in parallel, and gives up at a
// conflict. The shard of the first key, the primary, keeps the record that decides the transaction, and aborts it when
// the coordinator's heartbeats stop. A shard that meets a lock asks for that record. Records are never collected.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';
import { execute, keysOf, type Lists, type Step } from '../list-append.js';
import { bugs } from './bugs.js';

type TxnId = RequestRef<Intents, 'txn'>;
/** The steps of a committed transaction, or null for an aborted one. */
type Decision = readonly Step[] | null;
interface Intent {
  id: TxnId;
  primary: string;
}
interface Transaction extends Intent {
  steps: readonly Step[];
  /** The values of the keys that are locked so far. */
  snapshot: Lists;
}

interface Intents {
  durable: { lists: Lists; locks: Map<string, Intent>; decisions: Map<TxnId, Decision> };
  volatile: { transactions: Map<TxnId, Transaction> };
  messages: {
    Lock: Intent & { key: string };
    Locked: { id: TxnId; key: string; list: readonly number[] };
    Conflict: { id: TxnId };
    Heartbeat: Intent;
    Decide: { id: TxnId; decision: Decision };
    Decided: { id: TxnId; decision: Decision };
    CheckStatus: Intent;
  };
  timers: { heartbeat: Intent; deadline: TxnId; expire: TxnId };
  requests: { txn: { args: Step[]; result: Step[] } };
  bugs: keyof typeof bugs;
}

const HEARTBEAT = ms(100);
const DEADLINE = ms(250);
const TIME_TO_LIVE = ms(400);

function shardOf({ members }: Node<Intents>, key: string): NodeId {
  return members[key.charCodeAt(key.length - 1) % members.length]!;
}

function hasAllLocks({ steps, snapshot }: Transaction): boolean {
  return keysOf(steps).every((key) => key in snapshot);
}

/** The lock of the primary key is the record of an undecided transaction. */
function isPending(node: Node<Intents>, { id, primary }: Intent): boolean {
  return node.durable.locks.get(primary)?.id === id;
}

function keepAlive(node: Node<Intents>, intent: Intent): void {
  if (isPending(node, intent)) node.setTimer('expire', TIME_TO_LIVE, intent.id, String(intent.id));
}

function forget(node: Node<Intents>, id: TxnId, reason: 'answered' | 'timeout'): void {
  node.volatile.transactions.delete(id);
  node.cancelTimer('deadline', String(id));
  if (reason === 'timeout' && node.bug('heartbeat-outlives-transaction')) return;
  node.cancelTimer('heartbeat', String(id));
}

function rollBack(node: Node<Intents>, transaction: Transaction): void {
  const { id, primary } = transaction;
  node.send(shardOf(node, primary), { type: 'Decide', id, decision: null });
  // With all its locks, the transaction has asked to commit, so its outcome is unknown.
  if (!hasAllLocks(transaction)) node.fail(id, 'rolled back');
}

function resolveLocks(node: Node<Intents>, id: TxnId, decision: Decision): void {
  const { decisions, lists, locks } = node.durable;
  if (decisions.has(id)) return;
  decisions.set(id, clone(decision));
  const ownSteps = (decision ?? []).filter(([, key]) => shardOf(node, key) === node.id);
  execute(ownSteps, lists);
  for (const [key, intent] of locks) if (intent.id === id) locks.delete(key);
  node.cancelTimer('expire', String(id));
}

/** Runs at the primary's shard, where the first proposal wins. */
function decide(node: Node<Intents>, id: TxnId, proposal: Decision): void {
  resolveLocks(node, id, proposal);
  const decision = node.durable.decisions.get(id) ?? null;
  for (const member of node.members) node.send(member, { type: 'Decided', id, decision });
}

export const intents = defineProtocol<Intents>({
  name: 'intents',
  durable: () => ({ lists: {}, locks: new Map(), decisions: new Map() }),
  volatile: () => ({ transactions: new Map() }),
  onStart(node) {
    for (const intent of node.durable.locks.values()) keepAlive(node, intent);
  },
  onRequest: {
    txn(node, { ref: id, args: steps }) {
      const keys = keysOf(steps);
      const intent: Intent = { id, primary: keys[0]! };
      node.volatile.transactions.set(id, { ...intent, steps: clone(steps), snapshot: {} });
      for (const key of keys) node.send(shardOf(node, key), { type: 'Lock', ...intent, key });
      node.setTimer('heartbeat', HEARTBEAT, intent, String(id));
      node.setTimer('deadline', DEADLINE, id, String(id));
    },
  },
  onTimer: {
    heartbeat(node, intent, timerKey) {
      node.send(shardOf(node, intent.primary), { type: 'Heartbeat', ...intent });
      node.setTimer('heartbeat', HEARTBEAT, intent, timerKey);
    },
    deadline(node, id) {
      rollBack(node, node.volatile.transactions.get(id)!);
      forget(node, id, 'timeout');
    },
    expire: (node, id) => decide(node, id, null),
  },
  onMessage: {
    Lock(node, { id, primary, key }, from) {
      const { decisions, lists, locks } = node.durable;
      if (decisions.has(id)) return node.send(from, { type: 'Conflict', id });
      const holder = locks.get(key);
      if (holder !== undefined && holder.id !== id) {
        node.send(shardOf(node, holder.primary), { type: 'CheckStatus', ...holder });
        return node.send(from, { type: 'Conflict', id });
      }
      locks.set(key, { id, primary });
      keepAlive(node, { id, primary });
      node.send(from, { type: 'Locked', id, key, list: lists[key] ?? [] });
    },
    Locked(node, { id, key, list }) {
      const transaction = node.volatile.transactions.get(id);
      if (transaction === undefined) return;
      transaction.snapshot[key] = [...list];
      if (!hasAllLocks(transaction)) return;
      node.send(shardOf(node, transaction.primary), { type: 'Decide', id, decision: transaction.steps });
    },
    Conflict(node, { id }) {
      const transaction = node.volatile.transactions.get(id);
      if (transaction === undefined || hasAllLocks(transaction)) return;
      rollBack(node, transaction);
      forget(node, id, 'answered');
    },
    Heartbeat: keepAlive,
    Decide: (node, { id, decision }) => decide(node, id, decision),
    Decided(node, { id, decision }) {
      resolveLocks(node, id, decision);
      const transaction = node.volatile.transactions.get(id);
      if (transaction === undefined) return;
      if (decision === null) node.fail(id, 'aborted');
      else node.reply(id, execute(decision, transaction.snapshot));
      forget(node, id, 'answered');
    },
    CheckStatus(node, intent) {
      if (isPending(node, intent)) return;
      if (!node.durable.decisions.has(intent.id) && node.bug('waits-for-missing-primary')) return;
      decide(node, intent.id, null);
    },
  },
  bugs,
});

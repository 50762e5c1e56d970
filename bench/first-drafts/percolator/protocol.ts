// Percolator (Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
// Notifications", 2010) with parallel prewrites and rollback records, as in TiKV.
import { clone, defineProtocol, ms, type Node, type NodeId, type RequestRef } from 'splitbrain';

type Step = [op: string, key: string, value: number | number[] | null];
interface Lock {
  start: number;
  primary: string;
  value: number[];
}
interface Write {
  start: number;
  commit: number;
  /** Null for a rollback record. */
  value: number[] | null;
}
interface Row {
  lock: Lock | null;
  writes: Write[];
}
interface Txn {
  steps: Step[];
  phase: 'begin' | 'read' | 'prewrite' | 'stamp' | 'commit';
  start: number;
  commit: number;
  pending: string[];
  values: Record<string, number[]>;
}
type Ref = RequestRef<Percolator, 'txn'>;

interface Percolator {
  durable: { now: number; rows: Record<string, Row> };
  volatile: { txns: Map<Ref, Txn> };
  messages: {
    Stamp: { ref: Ref; phase: 'begin' | 'stamp' };
    Stamped: { ref: Ref; phase: 'begin' | 'stamp'; ts: number };
    Get: { ref: Ref; key: string; start: number };
    Got: { ref: Ref; key: string; value: number[] };
    Prewrite: { ref: Ref; key: string; lock: Lock };
    Prewritten: { ref: Ref; key: string; ok: boolean };
    Commit: { ref: Ref; key: string; start: number; commit: number };
    Committed: { ref: Ref; ok: boolean };
    Check: { primary: string; key: string; start: number };
    Resolve: { key: string; start: number; commit: number | null };
  };
  timers: { again: Ref; expire: string };
  requests: { txn: { args: Step[]; result: Step[] } };
  bugs: 'rolls-back-after-commit-timeout';
}

export const ORACLE = 'oracle' as NodeId;
export const STORES = ['s1', 's2'] as NodeId[];
const RETRY = ms(30);
const TTL = ms(100);

const storeOf = (key: string): NodeId => STORES[key.charCodeAt(key.length - 1) % STORES.length]!;
const keysOf = (steps: Step[]) => [...new Set(steps.map(([, key]) => key))];
const writtenKeys = (txn: Txn) => keysOf(txn.steps.filter(([op]) => op === 'append'));

function rowOf(node: Node<Percolator>, key: string): Row {
  node.durable.rows[key] ??= { lock: null, writes: [] };
  return node.durable.rows[key];
}

function sendPhase(node: Node<Percolator>, ref: Ref, txn: Txn): void {
  const { phase, start, commit } = txn;
  const primary = writtenKeys(txn)[0]!;
  if (phase === 'begin' || phase === 'stamp') node.send(ORACLE, { type: 'Stamp', ref, phase });
  else if (phase === 'commit') node.send(storeOf(primary), { type: 'Commit', ref, key: primary, start, commit });
  else {
    for (const key of txn.pending) {
      if (phase === 'read') node.send(storeOf(key), { type: 'Get', ref, key, start });
      else node.send(storeOf(key), { type: 'Prewrite', ref, key, lock: { start, primary, value: txn.values[key]! } });
    }
  }
  node.setTimer('again', RETRY, ref, ref);
}

/** Runs the transaction on its snapshot, and fills in the results of its reads. */
function executeSteps(txn: Txn): void {
  for (const step of txn.steps) {
    const [op, key, element] = step;
    const list = txn.values[key]!;
    if (op === 'r') step[2] = [...list];
    else list.push(element as number);
  }
}

function releaseLocks(node: Node<Percolator>, txn: Txn, commit: number | null): void {
  for (const key of writtenKeys(txn)) node.send(storeOf(key), { type: 'Resolve', key, start: txn.start, commit });
}

function finish(node: Node<Percolator>, ref: Ref, txn: Txn, commit: number | null): void {
  node.volatile.txns.delete(ref);
  node.cancelTimer('again', ref);
  releaseLocks(node, txn, commit);
  if (commit === null) node.fail(ref, 'aborted');
  else node.reply(ref, txn.steps);
}

/** Commits the transaction that began at `start` on one key, or rolls it back if `commit` is null. */
function resolve(node: Node<Percolator>, key: string, start: number, commit: number | null): void {
  const row = rowOf(node, key);
  if (row.writes.some((write) => write.start === start)) return;
  const held = row.lock?.start === start;
  if (commit === null) row.writes.push({ start, commit: start, value: null });
  else if (held) row.writes.push({ start, commit, value: [...row.lock!.value] });
  if (held) row.lock = null;
}

export const percolator = defineProtocol<Percolator>({
  name: 'percolator',
  durable: () => ({ now: 0, rows: {} }),
  volatile: () => ({ txns: new Map() }),
  onStart(node) {
    for (const key of Object.keys(node.durable.rows)) node.setTimer('expire', TTL, key, key);
  },
  onRequest: {
    txn(node, { ref, args }) {
      const txn: Txn = { steps: clone(args) as Step[], phase: 'begin', start: 0, commit: 0, pending: [], values: {} };
      node.volatile.txns.set(ref, txn);
      sendPhase(node, ref, txn);
    },
  },
  onTimer: {
    again(node, ref) {
      const txn = node.volatile.txns.get(ref);
      if (txn === undefined) return;
      if (txn.phase === 'commit' && node.bug('rolls-back-after-commit-timeout')) {
        node.volatile.txns.delete(ref);
        return releaseLocks(node, txn, null);
      }
      // Once Commit has been sent, only the primary knows the outcome, so that phase is retried like any other.
      sendPhase(node, ref, txn);
    },
    expire(node, key) {
      const { lock } = rowOf(node, key);
      if (lock === null) return;
      node.send(storeOf(lock.primary), { type: 'Check', primary: lock.primary, key, start: lock.start });
      node.setTimer('expire', TTL, key, key);
    },
  },
  onMessage: {
    Stamp(node, { ref, phase }, from) {
      node.durable.now += 1;
      node.send(from, { type: 'Stamped', ref, phase, ts: node.durable.now });
    },
    Stamped(node, { ref, phase, ts }) {
      const txn = node.volatile.txns.get(ref);
      if (txn?.phase !== phase) return;
      if (phase === 'begin') Object.assign(txn, { phase: 'read', start: ts, pending: keysOf(txn.steps) });
      else Object.assign(txn, { phase: 'commit', commit: ts });
      sendPhase(node, ref, txn);
    },
    Get(node, { ref, key, start }, from) {
      const { lock, writes } = rowOf(node, key);
      if (lock !== null && lock.start < start) return;
      const visible = writes.findLast((write) => write.value !== null && write.commit < start);
      node.send(from, { type: 'Got', ref, key, value: visible?.value ?? [] });
    },
    Got(node, { ref, key, value }) {
      const txn = node.volatile.txns.get(ref);
      if (txn?.phase !== 'read' || !txn.pending.includes(key)) return;
      txn.values[key] = [...value];
      txn.pending = txn.pending.filter((other) => other !== key);
      if (txn.pending.length > 0) return;
      executeSteps(txn);
      if (writtenKeys(txn).length === 0) return finish(node, ref, txn, txn.start);
      Object.assign(txn, { phase: 'prewrite', pending: writtenKeys(txn) });
      sendPhase(node, ref, txn);
    },
    Prewrite(node, { ref, key, lock }, from) {
      const row = rowOf(node, key);
      const locked = row.lock !== null && row.lock.start !== lock.start;
      const ok = !locked && !row.writes.some((write) => write.commit >= lock.start);
      if (ok && row.lock === null) {
        row.lock = clone(lock);
        node.setTimer('expire', TTL, key, key);
      }
      node.send(from, { type: 'Prewritten', ref, key, ok });
    },
    Prewritten(node, { ref, key, ok }) {
      const txn = node.volatile.txns.get(ref);
      if (txn?.phase !== 'prewrite') return;
      if (!ok) return finish(node, ref, txn, null);
      txn.pending = txn.pending.filter((other) => other !== key);
      if (txn.pending.length > 0) return;
      txn.phase = 'stamp';
      sendPhase(node, ref, txn);
    },
    Commit(node, { ref, key, start, commit }, from) {
      resolve(node, key, start, commit);
      const ok = rowOf(node, key).writes.some((write) => write.start === start && write.value !== null);
      node.send(from, { type: 'Committed', ref, ok });
    },
    Committed(node, { ref, ok }) {
      const txn = node.volatile.txns.get(ref);
      if (txn?.phase === 'commit') finish(node, ref, txn, ok ? txn.commit : null);
    },
    Check(node, { primary, key, start }, from) {
      resolve(node, primary, start, null);
      const write = rowOf(node, primary).writes.find((other) => other.start === start);
      node.send(from, { type: 'Resolve', key, start, commit: write?.value ? write.commit : null });
    },
    Resolve(node, { key, start, commit }) {
      resolve(node, key, start, commit);
    },
  },
  bugs: {
    'rolls-back-after-commit-timeout': {
      summary:
        'A coordinator whose Commit times out rolls back the secondaries, although the primary may have ' +
        'committed. ' +
        'Origin: first version.',
      property: 'snapshot-isolation',
    },
  },
});

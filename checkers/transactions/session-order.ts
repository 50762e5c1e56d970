import type { ProcessId } from '../../engine/history.js';
import { NO_KEY, PROCESS, REALTIME, type EdgeList } from '../graph/edges.js';
import type { Table } from './table.js';

/**
 * Adds session-order edges between consecutive transactions of each process.
 *
 * @param counts selects the transactions to include. Defaults to those that took effect.
 */
export function addProcessEdges(
  table: Table,
  edges: EdgeList,
  counts = (t: number): boolean => table.tookEffect(t),
): void {
  const last = new Map<ProcessId, number>();
  for (const [t, { process }] of table.transactions.entries()) {
    if (!counts(t)) continue;
    const before = last.get(process);
    if (before !== undefined) edges.add(before, t, PROCESS, NO_KEY);
    last.set(process, t);
  }
}

/**
 * Adds the transitive reduction of real-time order. There is an edge from T1 to T2 if T1 completed before T2 began,
 * unless other edges already imply it. Each transaction therefore has at most one incoming edge per client.
 */
export function addRealTimeEdges(
  table: Table,
  edges: EdgeList,
  counts = (t: number): boolean => table.tookEffect(t),
): void {
  const { transactions } = table;
  const counted = [...transactions.keys()].filter(counts);
  const returnedAt = transactionsByReturn(table, counted);
  const predecessors = new Array<readonly number[] | undefined>(transactions.length);
  const impliedBy = new Int32Array(transactions.length).fill(NOBODY);
  let frontier: number[] = [];
  let place = 0;
  for (const t of counted) {
    const { call } = table.transaction(t);
    for (; place < call; place++) {
      const returned = returnedAt[place] ?? NOBODY;
      if (returned === NOBODY) continue;
      for (const earlier of predecessors[returned] ?? NOTHING) impliedBy[earlier] = returned;
      predecessors[returned] = undefined;
      // Create a new array, because `predecessors` still refers to the old one.
      frontier = frontier.filter((other) => impliedBy[other] !== returned);
      frontier.push(returned);
    }
    predecessors[t] = frontier;
    for (const before of frontier) edges.add(before, t, REALTIME, NO_KEY);
  }
}

const NOBODY = -1;
const NOTHING: readonly number[] = [];

/** Maps each history position to the transaction that returned there. */
function transactionsByReturn(table: Table, transactions: readonly number[]): Int32Array {
  let last = 0;
  for (const t of transactions) {
    const end = table.transaction(t).return;
    if (end !== Infinity && end > last) last = end;
  }
  const returnedAt = new Int32Array(last + 1).fill(NOBODY);
  for (const t of transactions) {
    const end = table.transaction(t).return;
    if (end !== Infinity) returnedAt[end] = t;
  }
  return returnedAt;
}

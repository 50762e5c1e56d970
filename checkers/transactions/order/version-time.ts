import { INFERRED, type EdgeList } from '../../graph/edges.js';
import { partitionPoint } from '../../partition-point.js';
import type { Accesses } from '../accesses.js';
import { INITIAL } from '../dependencies.js';
import type { Table } from '../table.js';

/**
 * Adds edges for the version orders that real time makes likely. For example, if the write x = 1 completed before a
 * read of x = 2 began, then 1 probably precedes 2. Edges are added only from the most recently completed writes,
 * because the earlier writes precede those anyway.
 */
export function addVersionTimes(table: Table, accesses: Accesses, edges: EdgeList): void {
  const writers: number[][] = table.keys.map(() => []);
  for (const [t, written] of accesses.written.entries()) for (const key of written) (writers[key] as number[]).push(t);
  const calledAt = latestCalls(table, accesses);
  for (const [key, all] of writers.entries()) {
    const returned = all.filter((t) => table.transaction(t).return !== Infinity);
    returned.sort((a, b) => table.transaction(a).return - table.transaction(b).return);
    const lastCall: number[] = [];
    for (const t of returned) lastCall.push(Math.max(lastCall.at(-1) ?? 0, table.transaction(t).call));
    const returns = returned.map((t) => table.transaction(t).return);
    for (const t of all) {
      const end = countBelow(returns, calledAt.get(t)?.get(key) ?? 0);
      const since = lastCall[end - 1] ?? Infinity;
      for (let at = end - 1; at >= 0 && (returns[at] as number) >= since; at--) {
        edges.add(returned[at] as number, t, INFERRED, key);
      }
    }
  }
}

/**
 * For each version, identified by its writer and key, returns the history position at which its last reader was
 * invoked.
 */
function latestCalls(table: Table, { reads }: Accesses): Map<number, Map<number, number>> {
  const latest = new Map<number, Map<number, number>>();
  for (const [t, of] of reads.entries()) {
    const { call } = table.transaction(t);
    for (const { key, from } of of) {
      if (from === INITIAL) continue;
      let byKey = latest.get(from);
      if (byKey === undefined) latest.set(from, (byKey = new Map()));
      // Transactions are in invocation order, so the last assignment wins.
      byKey.set(key, call);
    }
  }
  return latest;
}

/** Counts the numbers in a sorted list that are below `limit`. */
function countBelow(rising: readonly number[], limit: number): number {
  return partitionPoint(rising, (one) => one < limit);
}

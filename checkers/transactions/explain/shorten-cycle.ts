import type { Cycle } from '../../graph/cycle-search.js';
import { WR, WW } from '../../graph/edges.js';
import { sameValue } from '../../values.js';
import type { Read, Table } from '../table.js';
import { listOf } from '../transaction.js';

/**
 * Leaves out the transactions of a cycle that only extend a list. If T1, T2 and T3 append to x in this order, then T1
 * has appended before T3, and whoever reads the append of T3 also reads that of T1.
 */
export function withoutIntermediateAppends(cycle: Cycle, table: Table): Cycle {
  const edges = cycle.nodes.map((from, i) => ({ from, kind: cycle.kinds[i]!, key: cycle.keys[i]! }));
  // Start where no edge can be merged with the one before it. A cycle within one list has no such place.
  const start = edges.findIndex(({ key }, i) => edges.at(i - 1)!.kind !== WW || edges.at(i - 1)!.key !== key);
  if (start < 0) return cycle;
  const rotated = [...edges.slice(start), ...edges.slice(0, start)];
  const kept: typeof edges = [];
  for (const [i, edge] of rotated.entries()) {
    const previous = kept.at(-1);
    const to = rotated[(i + 1) % rotated.length]!.from;
    const continues =
      previous?.kind === WW &&
      previous.key === edge.key &&
      previous.from !== to &&
      hasOneRun(table, edge.from, edge.key);
    if (continues && edge.kind === WR && readOfAppend(table, to, previous.from, edge.key) !== undefined)
      previous.kind = WR;
    else if (!continues || edge.kind !== WW) kept.push(edge);
  }
  if (kept.length === edges.length) return cycle;
  return { nodes: kept.map(({ from }) => from), kinds: kept.map(({ kind }) => kind), keys: kept.map(({ key }) => key) };
}

/** True if a transaction's appends to a list are adjacent. Otherwise, its successor may precede its predecessor. */
function hasOneRun(table: Table, writer: number, key: number): boolean {
  return table.writesOf[writer]!.every(
    (write) => write.key !== key || write.previous === undefined || write.place === write.previous.place + 1,
  );
}

/** Returns the reader's read of a list, if it contains an append of the writer. */
export function readOfAppend(table: Table, reader: number, writer: number, key: number): Read | undefined {
  const appends = table.writesOf[writer]!.filter((write) => write.key === key);
  return table.readsOf[reader]!.find(
    (read) =>
      read.key === key && listOf(read.value).some((value) => appends.some((write) => sameValue(value, write.value))),
  );
}

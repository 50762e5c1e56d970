import { showValue } from '../../values.js';
import { atomOf, type Read, type Table, type Write } from '../table.js';
import { listOf, showRead } from '../transaction.js';

/**
 * Explains why `from` appended to a list before `to`. It cites a read that has both appends in this order, or that has
 * the first and lacks the second. Returns undefined if no read shows the order.
 */
export function explainAppendOrder(table: Table, from: number, to: number, key: number): string | undefined {
  const { reads, name } = table.key(key);
  const own = (table.writesOf[to] as Write[]).filter((write) => write.key === key);
  const order = (first: Write, second: Write): string =>
    `${table.nameOf(to)} appended ${showValue(second.value)} to ${showValue(name)} after ${table.nameOf(from)}’s ${showValue(first.value)}`;
  // The version order comes from the longest read, so the first one nearly always decides.
  for (const read of reads.toSorted((a, b) => listOf(b.value).length - listOf(a.value).length)) {
    const appends = appendsIn(table, read);
    const start = appends.findIndex((write) => write?.by === from);
    if (start < 0) continue;
    const next = appends.findIndex((write, i) => i > start && write?.by === to);
    const last = appends.findLastIndex((write, i) => write?.by === from && (next < 0 || i < next));
    const first = appends[last] as Write;
    if (next >= 0) return `${order(first, appends[next] as Write)}: ${citeRead(table, read, [last, next])}`;
    const missing = own.find((write) => !appends.includes(write));
    if (missing !== undefined)
      return `${order(first, missing)}: ${citeRead(table, read, [last])}, which lacks ${showValue(missing.value)}`;
  }
  return undefined;
}

/** Returns the append behind each element of a read, or undefined for an element that was never appended. */
export function appendsIn(table: Table, read: Read): (Write | undefined)[] {
  const { writes } = table.key(read.key);
  return listOf(read.value).map((value) => writes.get(atomOf(value)));
}

/** Formats a read as `T4 read x = [1 2]`. Even a long list shows its elements at the given indexes. */
export function citeRead(table: Table, read: Read, indexes: readonly number[]): string {
  const { name } = table.key(read.key);
  return `${table.nameOf(read.by)} read ${showValue(name)} = ${showRead(read.value, indexes)}`;
}

import type { Value } from '../../../engine/history.js';
import { components, EdgeList, PROCESS, REALTIME, subgraph, WW } from '../../graph/edges.js';
import { BudgetMeter } from '../../budget.js';
import { shortestCycles } from '../../graph/cycle-search.js';
import { showValue } from '../../values.js';
import { explainAppendOrder } from '../explain/append-order.js';
import type { FoundCycle } from '../explain/commit-reasons.js';
import { firstOrder } from './first-order.js';
import type { Keeps } from '../levels.js';
import { describeCycle, stepsOf } from '../explain/describe-cycle.js';
import { addProcessEdges, addRealTimeEdges } from '../session-order.js';
import { atomOf, type Key, type Read, type Table, type Write } from '../table.js';
import { listOf, showRead, type TransactionKind } from '../transaction.js';

/**
 * The appends in a list. Each transaction's appends are contiguous, and only the last transaction may have some of its
 * appends missing.
 */
type Appends = readonly Write[];

/**
 * Checks read uncommitted, which only requires that the writes of different transactions do not interleave and that all
 * keys agree on the order of the writers (Adya 1999, PL-1). Registers do not reveal the order of their writes, so they
 * always pass. For lists, the order is taken from the reads, ignoring aborted appends. Indeterminate transactions are
 * ignored too, because they may have aborted even if their writes were read.
 */
export function uncommittedOrder(
  table: Table,
  kind: TransactionKind,
  keeps: Keeps,
): { readonly order: Int32Array } | { readonly cycle: FoundCycle } {
  const n = table.transactions.length;
  if (kind === 'rw-register') return { order: Int32Array.from(table.transactions.keys()) };
  const edges = new EdgeList();
  for (const [id, key] of table.keys.entries()) {
    const fault = addOrder(table, id, key, edges);
    if (fault !== undefined) return { cycle: fault };
  }
  const isCommitted = (t: number): boolean => table.fates[t] === 'committed';
  if (keeps === 'sessions') addProcessEdges(table, edges, isCommitted);
  if (keeps === 'real time') addRealTimeEdges(table, edges, isCommitted);
  const graph = edges.graph(n);
  const mask = WW | PROCESS | REALTIME;
  const order = firstOrder({ graph, mask, split: false }, table.transactions);
  if (order !== undefined) return { order: order.filter(isCommitted) };
  const members = components(graph, mask)[0] as number[];
  const wanted = { start: mask, rest: mask, pattern: 'any' } as const;
  const steps = new BudgetMeter({ steps: Infinity, memoryBytes: Infinity });
  const cycle = [...shortestCycles(subgraph(graph, members, mask), wanted, steps)].at(-1)!;
  const nodes = cycle.nodes.map((node) => members[node] as number);
  const explain = (from: number, to: number, _: number, key: number): string =>
    explainAppendOrder(table, from, to, key) as string;
  const shown = stepsOf(table, explain, { ...cycle, nodes });
  return { cycle: { transactions: nodes, says: describeCycle(shown), cycle: shown } };
}

/**
 * Adds edges for the order in which transactions appended to this list. Returns the contradiction if there is no such
 * order.
 */
function addOrder(table: Table, id: number, key: Key, edges: EdgeList): FoundCycle | undefined {
  let longest: { read: Read; grown: Appends } | undefined;
  for (const read of key.reads) {
    const grown = committedIn(table, key, read);
    const odd = grown.find((write, i) => !follows(write, grown[i - 1]));
    if (odd !== undefined)
      return faultOf(table, key, [read], `which contains only some of ${table.nameOf(odd.by)}’s appends`);
    const [short, long] =
      longest === undefined || grown.length > longest.grown.length
        ? [longest, { read, grown }]
        : [{ read, grown }, longest];
    if (short?.grown.some((write, i) => write !== long.grown[i]))
      return faultOf(table, key, [long.read, short.read], 'but neither is a prefix of the other');
    longest = long;
  }
  const grown = longest?.grown ?? [];
  for (const [i, write] of grown.entries()) if (i > 0) edges.add((grown[i - 1] as Write).by, write.by, WW, id);
  const last = grown.at(-1);
  const seen = new Set(grown.map(({ by }) => by));
  for (const { by } of last === undefined ? [] : key.writes.values()) {
    if (!seen.has(by) && table.fates[by] === 'committed') edges.add((last as Write).by, by, WW, id);
  }
  return undefined;
}

function committedIn(table: Table, key: Key, read: Read): Write[] {
  return listOf(read.value).flatMap((value: Value) => {
    const write = key.writes.get(atomOf(value));
    return write !== undefined && table.fates[write.by] === 'committed' ? [write] : [];
  });
}

/**
 * True if `write` may directly follow `before` in a list. Either it is the same transaction's next append, or `before`
 * is one transaction's last append and `write` is another's first.
 */
function follows(write: Write, before: Write | undefined): boolean {
  if (before === undefined) return write.previous === undefined;
  return write.previous === before || (write.previous === undefined && before.final);
}

function faultOf(table: Table, { name }: Key, reads: readonly Read[], why: string): FoundCycle {
  const says = reads.map(
    (read) => `${table.nameOf(read.by)} read ${showValue(name)} = ${showRead(table.recorded(read))}`,
  );
  return { transactions: reads.map(({ by }) => by), says: `${says.join(' and ')}, ${why}`, cycle: [] };
}

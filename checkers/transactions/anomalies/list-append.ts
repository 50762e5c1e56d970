import type { Value } from '../../../engine/history.js';
import { sameValue, showValue } from '../../values.js';
import type { Findings } from '../anomaly.js';
import type { Dependencies, ReadsFrom } from '../dependencies.js';
import { type EdgeList, RW, WR, WW } from '../../graph/edges.js';
import { appendsIn, citeRead, explainAppendOrder } from '../explain/append-order.js';
import { readOfAppend } from '../explain/shorten-cycle.js';
import { ListOrder } from './list-order.js';
import type { Read, Table, Write } from '../table.js';
import { listOf, showRead } from '../transaction.js';

/**
 * Finds the list anomalies that can be detected without a graph, and adds the dependency edges. Each version of a list
 * contains all earlier versions, so the longest read of a key gives its version order (Kingsbury and Alvaro, VLDB 2020,
 * section 4).
 */
export function analyseLists(table: Table, edges: EdgeList, findings: Findings): Dependencies {
  const orders = table.keys.map((_, key) => new ListOrder(table, key));
  // Process all reads before adding edges, because they reveal which indeterminate transactions committed.
  for (const order of orders) order.observe(findings);
  for (const order of orders) {
    order.settle(findings);
    addEdges(table, order, edges);
    findLostUpdates(table, order, findings);
  }
  for (const t of table.transactions.keys()) findFractured(table, orders, t, findings);
  for (const t of table.returning) findInternal(table, t, findings);
  return { ...readsFrom(table, orders), assumptions: [] };
}

function readsFrom(table: Table, orders: readonly ListOrder[]): ReadsFrom {
  return {
    sourceOf: (read) => (orders[read.key] as ListOrder).sourceOf(read),
    addVersions: (edges) => {
      for (const order of orders) addVersions(order, edges);
    },
    explain: (from, to, kind, key) => explainEdge(table, orders[key] as ListOrder, from, to, kind),
  };
}

function addVersions({ key, versions, unseen }: ListOrder, edges: EdgeList): void {
  let last: Write | undefined;
  for (const write of versions) {
    if (write === undefined) continue;
    if (last !== undefined) edges.add(last.by, write.by, WW, key);
    last = write;
  }
  if (last !== undefined) for (const write of unseen) edges.add(last.by, write.by, WW, key);
}

function addEdges(table: Table, order: ListOrder, edges: EdgeList): void {
  const { key } = order;
  addVersions(order, edges);
  for (const read of table.key(key).reads) {
    if (edges.truncated) return;
    if (!read.external) continue;
    const writer = order.writerRead(read);
    if (writer !== undefined) edges.add(writer.by, read.by, WR, key);
    for (const missed of order.firstMissed(read)) edges.add(read.by, missed.by, RW, key);
  }
}

/**
 * Finds lost updates: two transactions read the same version of a list and then both appended to it, so neither saw the
 * other's append.
 */
function findLostUpdates(table: Table, order: ListOrder, findings: Findings): void {
  const firsts = new Map<number, Read>();
  for (const read of table.key(order.key).reads) {
    if (!read.external || !order.fits(read)) continue;
    if (!(table.writesOf[read.by] as Write[]).some((write) => write.key === order.key)) continue;
    const length = lengthOf(read.value);
    const first = firsts.get(length);
    if (first === undefined) firsts.set(length, read);
    else if (first.by !== read.by) {
      const name = table.key(order.key).name;
      findings.add(
        'lost-update',
        [first.by, read.by],
        () =>
          `${table.nameOf(first.by)} and ${table.nameOf(read.by)} both read ${showValue(name)} = ${showRead(read.value)} and then appended to it, so neither saw the other’s append`,
        { key: name },
      );
    }
  }
}

/**
 * Finds a fractured read: transaction `t` saw another transaction's write to one key but missed its write to a second
 * key (Bailis et al., RAMP).
 */
function findFractured(table: Table, orders: readonly ListOrder[], t: number, findings: Findings): void {
  const all = table.readsOf[t] as Read[];
  if (all.length < 2) return;
  const reads = all.every((read) => read.external) ? all : all.filter((read) => read.external);
  if (reads.length < 2) return;
  for (const seen of reads) {
    const writer = (orders[seen.key] as ListOrder).writerRead(seen)?.by;
    if (writer === undefined || writer === t || !table.tookEffect(writer)) continue;
    for (const missing of reads) {
      if (missing.key === seen.key) continue;
      const missed = (orders[missing.key] as ListOrder).misses(missing, writer);
      if (missed === undefined) continue;
      const [a, b] = [table.key(seen.key).name, table.key(missing.key).name];
      const later = missing.step > seen.step;
      findings.add(
        'fractured-read',
        [writer, t],
        () =>
          `${table.nameOf(t)} read ${showValue(a)} = ${showRead(seen.value)} with ${table.nameOf(writer)}’s append, but ${showValue(b)} = ${showRead(missing.value)} without its append of ${showValue(missed.value)}`,
        // Monotonic atomic view is violated only if the transaction first saw one of the writes and then missed the
        // other. Read atomic is violated whichever of the two reads came first.
        { key: b, refutes: later ? ['monotonic-atomic-view'] : ['read-atomic'] },
      );
    }
  }
}

/**
 * Checks internal consistency: a read must agree with the transaction's earlier reads and appends, and must not contain
 * its later appends.
 */
function findInternal(table: Table, t: number, findings: Findings): void {
  const known = new Map<number, { base: readonly Value[] | undefined; own: Value[]; wasThere: boolean }>();
  const writes = table.writesOf[t] as Write[];
  const reads = table.readsOf[t] as Read[];
  for (const step of table.transaction(t).operations.keys()) {
    const write = writes.find((one) => one.step === step);
    const read = reads.find((one) => one.step === step);
    const key = write?.key ?? read?.key;
    if (key === undefined) continue;
    const state = known.get(key) ?? { base: undefined, own: [], wasThere: true };
    known.set(key, state);
    if (write !== undefined) state.own.push(write.value);
    if (read === undefined) continue;
    const name = table.key(key).name;
    const got = listOf(read.value);
    const future = writes.find((one) => one.key === key && one.step > step && got.some((v) => sameValue(v, one.value)));
    if (future !== undefined) {
      findings.add(
        'future-read',
        [t],
        () =>
          `${table.nameOf(t)} read ${showValue(name)} = ${showRead(got)} before its own append of ${showValue(future.value)}`,
        { key: name },
      );
    }
    if (!agrees(got, state.base, state.own)) {
      const expected = [...(state.base ?? []), ...state.own];
      const before = `${table.nameOf(t)} read ${showValue(name)} = ${showRead(got)}`;
      const wanted = state.base === undefined ? `a list that ends in ${showRead(expected)}` : showRead(expected);
      const unrepeated = state.own.length === 0;
      findings.add('internal', [t], () => `${before}, but its own earlier steps imply ${wanted}`, {
        key: name,
        ...(unrepeated && { phenomena: [state.wasThere ? 'P2' : 'P3'] }),
      });
    }
    known.set(key, { base: got, own: [], wasThere: read.value !== null });
  }
}

/** True if `got` is `base` followed by the transaction's own appends. Without a `base`, any prefix is accepted. */
function agrees(got: readonly Value[], base: readonly Value[] | undefined, own: readonly Value[]): boolean {
  const from = got.length - own.length;
  if (base === undefined ? from < 0 : from !== base.length) return false;
  return (base === undefined || hasAt(got, base, 0)) && hasAt(got, own, from);
}

function hasAt(list: readonly Value[], part: readonly Value[], from: number): boolean {
  for (let i = 0; i < part.length; i++) {
    if (list[from + i] !== part[i] && !sameValue(list[from + i], part[i])) return false;
  }
  return true;
}

function lengthOf(value: Value): number {
  return listOf(value).length;
}

function explainEdge(table: Table, order: ListOrder, from: number, to: number, kind: number): string {
  if (kind === WW) return explainAppendOrder(table, from, to, order.key) as string;
  const name = showValue(table.key(order.key).name);
  const [a, b] = [table.nameOf(from), table.nameOf(to)];
  const reads = (table.readsOf[kind === WR ? to : from] as Read[]).filter((one) => one.key === order.key);
  if (kind === WR) {
    const direct = reads.find((one) => order.sourceOf(one) === from || order.writerRead(one)?.by === from);
    const read = direct ?? (readOfAppend(table, to, from, order.key) as Read);
    const index = appendsIn(table, read).findLastIndex((write) => write?.by === from);
    return `${citeRead(table, read, [index])} with ${a}’s append of ${showValue(listOf(read.value)[index])}`;
  }
  const read = reads.find((one) => one.external && order.firstMissed(one).some((write) => write.by === to)) as Read;
  const missed = order.firstMissed(read).find((write) => write.by === to);
  return `${a} read ${name} = ${showRead(listOf(read.value))} without ${b}’s append of ${showValue(missed?.value)}`;
}

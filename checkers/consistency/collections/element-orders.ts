import type { BudgetMeter } from '../../budget.js';
import { EdgeList, NODE_BYTES, PROCESS, RW, WR, WW } from '../../graph/edges.js';
import { addReadsFromEdges, addSessionEdges, type CausalOrder } from '../causal-order.js';
import { lastBelow } from '../client-history.js';
import type { CollectionHistory, Shown } from './collection-history.js';
import { findCycle, type PatternName, type FindingResult } from '../finding.js';
import { ShownUpdates } from './missing-updates.js';
import type { Guarantees } from '../registers/session-guarantees.js';

/**
 * Adds an edge between every pair of adjacent updates in the lists that `reads` returned. Does nothing for sets, which
 * are unordered.
 */
function addListEdges(
  history: CollectionHistory,
  reads: Iterable<number>,
  edges: EdgeList,
  listOf = (read: number): readonly number[] => (history.shown[read] as Shown).updates,
): void {
  if (!history.ordered) return;
  const longest = new Map<number, readonly number[]>();
  for (const read of reads) {
    if (history.writes[read] === 1) continue;
    const updates = listOf(read);
    const before = longest.get(history.key[read] as number) ?? [];
    let same = 0;
    while (same < updates.length && updates[same] === before[same]) same++;
    for (let n = Math.max(1, same); n < updates.length; n++) {
      edges.add(updates[n - 1] as number, updates[n] as number, WW, read);
    }
    if (same === before.length) longest.set(history.key[read] as number, updates);
  }
}

function says(history: CollectionHistory): (kind: number, from: number, to: number, because: number) => string {
  return (kind, from, to, because) =>
    kind === RW
      ? `${history.client(from)}'s ${history.text(from)} does not include ${history.text(to)}, so the read came first`
      : `${history.client(because)}'s ${history.text(because)} shows ${history.text(from)} before ${history.text(to)}`;
}

/**
 * Checks that the lists returned by `reads` agree on one order of the updates.
 *
 * @param listOf selects the elements of a read to consider.
 */
export function orderOfLists(
  history: CollectionHistory,
  reads: Iterable<number>,
  pattern: PatternName,
  meter: BudgetMeter,
  listOf?: (read: number) => readonly number[],
): FindingResult {
  const exceeded = history.ordered ? meter.take(history.weight) : undefined;
  if (exceeded !== undefined || !history.ordered) return exceeded;
  const edges = new EdgeList(meter.memory);
  addListEdges(history, reads, edges, listOf);
  return findCycle(history, edges, history.size, pattern, meter, says(history));
}

/**
 * Checks that all updates can be put in a single order that respects the causal order and agrees with every list that
 * was read.
 */
export function commonOrder(history: CollectionHistory, meter: BudgetMeter): FindingResult {
  const exceeded = meter.take(history.weight);
  if (exceeded !== undefined) return exceeded;
  const edges = new EdgeList(meter.memory);
  addSessionEdges(history, edges);
  addReadsFromEdges(history, edges);
  addListEdges(history, history.operations.keys(), edges);
  const found = findCycle(history, edges, history.size, 'CyclicCF', meter, says(history));
  edges.release();
  return found;
}

/**
 * Checks weak causal consistency: each read must list the updates in its causal past in an order that respects the
 * causal order.
 */
export function ordersOfPasts(history: CollectionHistory, { clock }: CausalOrder, meter: BudgetMeter): FindingResult {
  const apart = history.ordered ? commonOrder(history, meter) : undefined;
  // A single order that fits all reads also fits each read individually.
  if (typeof apart !== 'object') return apart;
  const k = history.sessions.length;
  const placed = new Int32Array(k);
  for (let read = 0; read < history.size; read++) {
    const updates = history.shown[read]?.updates ?? [];
    const lists = history.writersOf(history.key[read] as number);
    const exceeded = meter.take(updates.length * lists.length);
    if (exceeded !== undefined) return exceeded;
    placed.fill(-1);
    for (const update of updates) {
      for (const list of lists) {
        const s = history.session[list[0] as number] as number;
        const own = s === history.session[update];
        const end = own ? (history.position[update] as number) : (clock[update * k + s] as number);
        const before = lastBelow(history, list, end);
        if (before === -1 || before <= (placed[s] as number)) continue;
        const message = `${history.client(read)}'s ${history.text(read)} is out of causal order: ${history.text(update)} depends on ${history.text(before)}`;
        return { pattern: 'WriteCORead', says: message, involved: [before, update, read], steps: [] };
      }
      placed[history.session[update] as number] = Math.max(update, placed[history.session[update] as number] as number);
    }
  }
  return undefined;
}

/**
 * Checks that, for each client, the updates can be put in an order that satisfies the session guarantees and agrees
 * with the lists that the client read.
 */
export function ordersOfClients(history: CollectionHistory, which: Guarantees, meter: BudgetMeter): FindingResult {
  const ordering = (clients: readonly (readonly number[])[], own: BudgetMeter): FindingResult => {
    const exceeded = own.take(history.weight);
    if (exceeded !== undefined) return exceeded;
    const edges = new EdgeList(own.memory);
    addGuaranteed(history, which, edges);
    for (const ops of clients) addListEdges(history, ops, edges);
    return findCycle(history, edges, history.size, 'CyclicOrder', own, says(history));
  };
  return forEachOrAll(history, ordering, meter);
}

/**
 * Runs `check` on all clients together, and on each client separately only if that finds a cycle. If the union of the
 * clients' orders is acyclic, so is each individual order.
 */
function forEachOrAll(
  history: CollectionHistory,
  check: (clients: readonly (readonly number[])[], own: BudgetMeter) => FindingResult,
  meter: BudgetMeter,
): FindingResult {
  const all = meter.part();
  const together = check(history.sessions, all);
  all.release();
  if (typeof together !== 'object') return together;
  for (const ops of history.sessions) {
    const own = meter.part();
    const found = check([ops], own);
    own.release();
    if (found !== undefined) return found;
  }
  return undefined;
}

function addGuaranteed(history: CollectionHistory, which: Guarantees, edges: EdgeList): void {
  const writes = which === 'session' || which === 'monotonic-writes';
  const follow = which === 'session' || which === 'writes-follow-reads';
  if (follow) addReadsFromEdges(history, edges);
  for (const ops of history.sessions) {
    let lastWrite = -1;
    let lastRead = -1;
    for (const i of ops) {
      if (follow && lastRead !== -1) edges.add(lastRead, i, PROCESS, -1);
      if (history.writes[i] === 0) lastRead = i;
      else {
        if (writes && lastWrite !== -1) edges.add(lastWrite, i, PROCESS, -1);
        lastWrite = i;
      }
    }
  }
}

/** The operations in one client's view, grouped by the client that issued them. */
type View = readonly (readonly number[])[];

/**
 * Checks PRAM consistency. For each client, it must be possible to order the client's own operations together with all
 * updates, so that every session order is respected and the client's reads return the correct results.
 */
export function pramOfElements(history: CollectionHistory, meter: BudgetMeter): FindingResult {
  return views(history, meter, (p) =>
    history.sessions.map((ops, s) => (s === p ? ops : ops.filter((i) => history.writes[i] === 1))),
  );
}

/**
 * Checks causal memory. For each client, take the causal past of its last operation. There must be an order of those
 * operations that respects the causal order and explains the client's reads. Operations outside the causal past do not
 * have to be filtered out, because they can always be placed last.
 */
export function causalOfElements(history: CollectionHistory, meter: BudgetMeter): FindingResult {
  return views(history, meter, () => history.sessions);
}

function views(history: CollectionHistory, meter: BudgetMeter, viewOf: (p: number) => View): FindingResult {
  const shown = new ShownUpdates(history);
  for (let p = 0; p < history.sessions.length; p++) {
    const own = meter.part();
    const found = checkView(history, shown, p, viewOf(p), own);
    own.release();
    if (found !== undefined) return found;
  }
  return undefined;
}

function checkView(
  history: CollectionHistory,
  shown: ShownUpdates,
  p: number,
  view: View,
  meter: BudgetMeter,
): FindingResult {
  const exceeded = meter.take(history.weight, history.size * NODE_BYTES);
  if (exceeded !== undefined) return exceeded;
  const edges = new EdgeList(meter.memory);
  for (const ops of view) {
    for (const [n, i] of ops.entries()) {
      if (n > 0) edges.add(ops[n - 1] as number, i, PROCESS, -1);
      for (let at = history.firstSource[i] as number; at < (history.firstSource[i + 1] as number); at++) {
        edges.add(history.sources[at] as number, i, WR, -1);
      }
    }
  }
  const ops = view[p] as readonly number[];
  for (const read of ops) {
    if (history.writes[read] === 1) continue;
    shown.of(read);
    for (const list of history.scopeOf(read)) {
      const hidden = list.find((update) => shown.hides(update));
      if (hidden !== undefined) edges.add(read, hidden, RW, read);
    }
  }
  addListEdges(history, ops, edges);
  return findCycle(history, edges, history.size, 'CyclicHB', meter, says(history));
}

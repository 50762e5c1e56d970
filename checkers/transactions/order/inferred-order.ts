import type { BudgetMeter, Exhausted } from '../../budget.js';
import { shortestCycles, type Cycle } from '../../graph/cycle-search.js';
import {
  components,
  EdgeList,
  INFERRED,
  NODE_BYTES,
  PROCESS,
  REALTIME,
  subgraph,
  WR,
  WW,
  type Graph,
} from '../../graph/edges.js';
import type { Accesses } from '../accesses.js';
import { CommitReasons, type FoundCycle } from '../explain/commit-reasons.js';
import type { ReadsFrom } from '../dependencies.js';
import { firstOrder } from './first-order.js';
import type { Guarantee } from '../levels.js';
import { addProcessEdges, addRealTimeEdges } from '../session-order.js';
import type { Table } from '../table.js';
import { VisibleWrites } from './visible-writes.js';

/**
 * The result of the inference: an order of transactions that explains every read, a cycle that proves that no such
 * order exists, or the resource that ran out.
 */
export type Inferred = { readonly order: Int32Array } | { readonly cycle: FoundCycle } | { readonly ranOut: Exhausted };

const SHORTEST_STEPS_MAX = 20_000_000;
const KINDS = PROCESS | REALTIME | WR | WW | INFERRED;

/**
 * Decides the levels for which the reads alone determine what each transaction must see. If T reads key k from W, and T
 * must also see another writer W′ of k, then W′ committed before W. The level holds if and only if these edges,
 * together with the known ones, form no cycle (Biswas and Enea, *On the Complexity of Checking Transactional
 * Consistency*, OOPSLA 2019, arXiv 1908.04509). For lists, the known edges include the order of the appends.
 */
export function inferOrder(
  table: Table,
  reads: ReadsFrom,
  accesses: Accesses,
  { sees, keeps }: Guarantee,
  meter: BudgetMeter,
): Inferred {
  const n = table.transactions.length;
  const exceeded = meter.take(n, n * NODE_BYTES);
  if (exceeded !== undefined) return { ranOut: exceeded };
  const edges = new EdgeList(meter.memory);
  const visible = new VisibleWrites(table, accesses);
  visible.addReadsFrom(edges);
  if (keeps === 'sessions') addProcessEdges(table, edges);
  if (keeps === 'real time') addRealTimeEdges(table, edges);
  const given = edges.graph(n);
  meter.spend(edges.size);
  reads.addVersions(edges);
  // If the given edges already have a cycle, visibility is undefined and nothing can be inferred.
  const inferable = components(given, KINDS).length === 0;
  const infer = (before: number, after: number, key: number): void => edges.add(before, after, INFERRED, key);
  const exhausted = inferable ? visible.infer(sees, keeps === 'sessions', infer, meter) : undefined;
  const found = decide();
  edges.release();
  meter.memory.give(n * NODE_BYTES);
  return found;

  function decide(): Inferred {
    const reasons = new CommitReasons(table, reads, given, visible, { sees, keeps }, meter);
    const missed = visible.initialMissed;
    if (missed !== undefined) return { cycle: reasons.ofMissed(missed) };
    const noSteps = meter.take(edges.size + n);
    if (noSteps !== undefined) return { ranOut: noSteps };
    const graph = edges.graph(n);
    const order = firstOrder({ graph, mask: KINDS, split: false }, table.transactions);
    if (order === undefined) return shortestCycle(graph, reasons, meter);
    const open = edges.truncated ? 'memory' : exhausted;
    return open === undefined ? { order } : { ranOut: open };
  }
}

function shortestCycle(graph: Graph, reasons: CommitReasons, meter: BudgetMeter): Inferred {
  const wanted = { start: KINDS, rest: KINDS, pattern: 'any' } as const;
  const members = components(graph, KINDS)[0] as number[];
  const part = subgraph(graph, members, KINDS);
  const cycle: Cycle | undefined = [...shortestCycles(part, wanted, meter.part({ steps: SHORTEST_STEPS_MAX }))].at(-1);
  // A cycle exists, so the search can only have missed it by running out of steps.
  if (cycle === undefined) return { ranOut: 'steps' };
  return { cycle: reasons.ofCycle({ ...cycle, nodes: cycle.nodes.map((node) => members[node] as number) }) };
}

import type { Allowance } from '../budget.js';
import { EdgeList, WW } from '../graph/edges.js';
import {
  addReadsFromEdges,
  addSessionEdges,
  isBefore,
  overwrittenInPast,
  payForPast,
  writesInPast,
  type CausalOrder,
} from './causal-order.js';
import { circle, type Search } from './finding.js';
import type { RegisterHistory } from './register-history.js';

/** Checks CC: no read misses a write in its causal past. CyclicCO and ThinAirRead have already been ruled out. */
export function causalConsistency(history: RegisterHistory, order: CausalOrder, allowance: Allowance): Search {
  return overwrittenInPast(history, order, allowance);
}

/**
 * Checks CCv: CC holds, and the union of the conflict order cf and the causal order is acyclic (no CyclicCF). If a read
 * depends on write w1 of its key but returns w2, then w1 precedes w2 in cf.
 */
export function causalConvergence(history: RegisterHistory, order: CausalOrder, allowance: Allowance): Search {
  const missed = overwrittenInPast(history, order, allowance) ?? payForPast(history, allowance);
  if (missed !== undefined) return missed;
  const edges = new EdgeList(allowance.memory);
  addSessionEdges(history, edges);
  addReadsFromEdges(history, edges);
  for (const { read, source, write } of writesInPast(history, order)) {
    if (!isBefore(history, order, write, source)) edges.add(write, source, WW, read);
  }
  return circle(history, edges, history.size, 'CyclicCF', allowance, (_, from, to, read) =>
    cameBefore(history, from, to, read),
  );
}

/** Explains why one write of a key must precede another. */
export function cameBefore(history: RegisterHistory, write: number, source: number, read: number): string {
  return `${history.client(read)}'s ${history.text(read)} could also see ${history.text(write)}, so that write precedes ${history.text(source)}`;
}

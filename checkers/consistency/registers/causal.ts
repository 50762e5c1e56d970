import type { BudgetMeter } from '../../budget.js';
import { EdgeList, WW } from '../../graph/edges.js';
import {
  addReadsFromEdges,
  addSessionEdges,
  isBefore,
  overwrittenInPast,
  chargeForPast,
  writesInPast,
  type CausalOrder,
} from '../causal-order.js';
import { findCycle, type FindingResult } from '../finding.js';
import type { RegisterHistory } from './register-history.js';

/**
 * Checks weak causal consistency (CC): no read misses a write in its causal past. The caller has already ruled out
 * CyclicCO and ThinAirRead.
 */
export function causalConsistency(history: RegisterHistory, order: CausalOrder, meter: BudgetMeter): FindingResult {
  return overwrittenInPast(history, order, meter);
}

/**
 * Checks causal convergence (CCv): weak causal consistency holds, and the union of the conflict order cf and the causal
 * order is acyclic (no CyclicCF). If a read depends on write w1 of its key but returns w2, then w1 precedes w2 in cf.
 */
export function causalConvergence(history: RegisterHistory, order: CausalOrder, meter: BudgetMeter): FindingResult {
  const missed = overwrittenInPast(history, order, meter) ?? chargeForPast(history, meter);
  if (missed !== undefined) return missed;
  const edges = new EdgeList(meter.memory);
  addSessionEdges(history, edges);
  addReadsFromEdges(history, edges);
  for (const { read, source, write } of writesInPast(history, order)) {
    if (!isBefore(history, order, write, source)) edges.add(write, source, WW, read);
  }
  return findCycle(history, edges, history.size, 'CyclicCF', meter, (_, from, to, read) =>
    cameBefore(history, from, to, read),
  );
}

/** Explains why one write of a key must precede another. */
export function cameBefore(history: RegisterHistory, write: number, source: number, read: number): string {
  return `${history.client(read)}'s ${history.text(read)} could also see ${history.text(write)}, so that write precedes ${history.text(source)}`;
}

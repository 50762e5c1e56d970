import type { BudgetMeter } from '../../budget.js';
import { canonical, sameValue, showValue } from '../../values.js';
import { causalOrder, chargeForOrder, type CausalOrder } from '../causal-order.js';
import type { CollectionHistory } from './collection-history.js';
import type { ConsistencyOptions } from '../consistency-options.js';
import { eventualElements, strongElements } from './element-convergence.js';
import { causalOfElements, commonOrder, ordersOfClients, ordersOfPasts, pramOfElements } from './element-orders.js';
import type { Finding, FindingResult } from '../finding.js';
import { missingSeenUpdate, missingEarlierUpdate, missingFromPast, missingOwnUpdate } from './missing-updates.js';
import { boundedElementStaleness, regularElements } from './stale-elements.js';
import type { WeakLevel } from '../levels.js';
import { readsOverlappingWrites } from '../registers/staleness.js';

// If an element was added several times, these levels depend on which of the adds a read saw.
const LEVELS_AFFECTED_BY_REPEATS: ReadonlySet<WeakLevel> = new Set([
  'causal',
  'causal-convergence',
  'session',
  'weak-causal',
  'pram',
  'writes-follow-reads',
  'monotonic-writes',
]);

/**
 * Returns the part of a history that can prove a violation of the level. Where it is unclear which update a read saw,
 * that reads-from relation is left out.
 */
export function certainPart(history: CollectionHistory, level: WeakLevel): CollectionHistory {
  return history.ordered || LEVELS_AFFECTED_BY_REPEATS.has(level) ? history.strict() : history;
}

/**
 * True if the history might violate the level even when `certainPart` shows no violation. For example, if an element
 * was added and then removed, a read that lacks it may have seen both updates or neither.
 */
export function isOpen({ ordered, repeated, removed }: CollectionHistory, level: WeakLevel): boolean {
  return ordered ? repeated.size > 0 : removed.size > 0 && level !== 'eventual' && level !== 'bounded-staleness';
}

/** Checks a history of sets or lists against a weak consistency level. */
export function checkCollection(
  history: CollectionHistory,
  level: WeakLevel,
  meter: BudgetMeter,
  options: ConsistencyOptions,
): FindingResult | 'nothing' {
  const overlapping = level === 'safe' ? readsOverlappingWrites(history) : undefined;
  const unexplained = unexplainedRead(history, overlapping);
  if (unexplained !== undefined) return unexplained;
  switch (level) {
    case 'weak-causal':
    case 'causal':
    case 'causal-convergence':
    case 'session':
    case 'writes-follow-reads':
      return withOrder(history, meter, (order) => checkCausalLevel(history, level, order, meter));
    case 'monotonic-writes':
      return missingEarlierUpdate(history) ?? ordersOfClients(history, level, meter);
    case 'monotonic-reads':
      return missingSeenUpdate(history, undefined, meter) ?? ordersOfClients(history, level, meter);
    case 'read-your-writes':
      return missingOwnUpdate(history) ?? ordersOfClients(history, level, meter);
    case 'pram':
      return pramOfElements(history, meter);
    case 'strong-eventual':
      return strongElements(history, meter) ?? eventualElements(history, options, meter);
    case 'eventual':
      return eventualElements(history, options, meter);
    case 'regular':
      return regularElements(history);
    case 'safe':
      return regularElements(history, (read) => overlapping?.has(read) !== true);
    case 'bounded-staleness':
      return boundedElementStaleness(history, options.staleness ?? {});
  }
}

function checkCausalLevel(
  history: CollectionHistory,
  level: 'weak-causal' | 'causal' | 'causal-convergence' | 'session' | 'writes-follow-reads',
  order: CausalOrder,
  meter: BudgetMeter,
): FindingResult {
  switch (level) {
    case 'writes-follow-reads':
      return missingSeenUpdate(history, order, meter) ?? ordersOfClients(history, level, meter);
    case 'session':
      return missingFromPast(history, order, 'InitialAfterWrite') ?? ordersOfClients(history, level, meter);
    case 'weak-causal':
      return missingFromPast(history, order, 'WriteCOInitRead') ?? ordersOfPasts(history, order, meter);
    case 'causal-convergence':
      return missingFromPast(history, order, 'WriteCOInitRead') ?? commonOrder(history, meter);
    case 'causal':
      return missingFromPast(history, order, 'WriteCOInitRead') ?? causalOfElements(history, meter);
  }
}

function withOrder(
  history: CollectionHistory,
  meter: BudgetMeter,
  check: (order: CausalOrder) => FindingResult,
): FindingResult {
  const missing = chargeForOrder(history, meter);
  if (missing !== undefined) return missing;
  const order = causalOrder(history, meter);
  return typeof order === 'string' || 'pattern' in order ? order : check(order);
}

/**
 * Finds a read that returns an element that was never added, or returns it too often. Under `safe`, a read that
 * overlaps an update may return anything.
 */
function unexplainedRead(
  history: CollectionHistory,
  overlapping: ReadonlySet<number> | undefined,
): Finding | undefined {
  const read = history.shown.findIndex((one, i) => one?.unexplained !== undefined && overlapping?.has(i) !== true);
  if (read === -1) return undefined;
  const { unexplained = null, updates } = history.shown[read] ?? { updates: [] };
  const { key } = history.operations[read]!;
  const again = updates.some((update) => sameValue(history.operations[update]!.input, unexplained));
  const failed = history.leftOut.some(
    (one) => one.outcome === 'failed' && canonical(one.key) === canonical(key) && sameValue(one.input, unexplained),
  );
  const why = again ? 'more often than it was added' : failed ? 'whose only add failed' : 'which was never added';
  const says = `${history.client(read)}'s ${history.text(read)} contains ${showValue(unexplained)}, ${why}`;
  return { pattern: 'ThinAirRead', says, involved: [read], steps: [] };
}

import type { Allowance } from '../budget.js';
import { canonical, sameValue, showValue } from '../values.js';
import { causalOrder, payForOrder, type CausalOrder } from './causal-order.js';
import type { CollectionHistory } from './collection-history.js';
import type { ConsistencyOptions } from './consistency-options.js';
import { eventualElements, strongElements } from './element-convergence.js';
import { causalOfElements, commonOrder, ordersOfClients, ordersOfPasts, pramOfElements } from './element-orders.js';
import type { Finding, Search } from './finding.js';
import { hiddenAgain, hiddenBefore, hiddenInPast, hiddenOwn } from './hidden-updates.js';
import { boundedLateness, regularElements } from './late-elements.js';
import type { WeakLevel } from './levels.js';
import { disturbedReads } from './staleness.js';

// If an element was added several times, these levels depend on which of the adds a read saw.
const DEPENDING: ReadonlySet<WeakLevel> = new Set([
  'causal',
  'causal-convergence',
  'session',
  'weak-causal',
  'pram',
  'writes-follow-reads',
  'monotonic-writes',
]);

/** Returns the part of a history that can refute a level, keeping only the reads-from relations that are certain. */
export function certainPart(history: CollectionHistory, level: WeakLevel): CollectionHistory {
  return history.ordered || DEPENDING.has(level) ? history.strict() : history;
}

/**
 * True if the level may be violated even though `certainPart` does not refute it. For example, a read that lacks a
 * removed element may have seen both the add and the remove, or neither.
 */
export function isOpen({ ordered, repeated, removed }: CollectionHistory, level: WeakLevel): boolean {
  return ordered ? repeated.size > 0 : removed.size > 0 && level !== 'eventual' && level !== 'bounded-staleness';
}

/** Checks a history of sets or lists against a weak consistency level. */
export function judgeCollection(
  history: CollectionHistory,
  level: WeakLevel,
  allowance: Allowance,
  options: ConsistencyOptions,
): Search | 'nothing' {
  const disturbed = level === 'safe' ? disturbedReads(history) : undefined;
  const strange = strangeRead(history, disturbed);
  if (strange !== undefined) return strange;
  switch (level) {
    case 'weak-causal':
    case 'causal':
    case 'causal-convergence':
    case 'session':
    case 'writes-follow-reads':
      return withOrder(history, allowance, (order) => dependent(history, level, order, allowance));
    case 'monotonic-writes':
      return hiddenBefore(history) ?? ordersOfClients(history, level, allowance);
    case 'monotonic-reads':
      return hiddenAgain(history, undefined, allowance) ?? ordersOfClients(history, level, allowance);
    case 'read-your-writes':
      return hiddenOwn(history) ?? ordersOfClients(history, level, allowance);
    case 'pram':
      return pramOfElements(history, allowance);
    case 'strong-eventual':
      return strongElements(history, allowance) ?? eventualElements(history, options, allowance);
    case 'eventual':
      return eventualElements(history, options, allowance);
    case 'regular':
      return regularElements(history);
    case 'safe':
      return regularElements(history, (read) => disturbed?.has(read) !== true);
    case 'bounded-staleness':
      return boundedLateness(history, options.staleness ?? {});
  }
}

function dependent(
  history: CollectionHistory,
  level: 'weak-causal' | 'causal' | 'causal-convergence' | 'session' | 'writes-follow-reads',
  order: CausalOrder,
  allowance: Allowance,
): Search {
  switch (level) {
    case 'writes-follow-reads':
      return hiddenAgain(history, order, allowance) ?? ordersOfClients(history, level, allowance);
    case 'session':
      return hiddenInPast(history, order, 'InitialAfterWrite') ?? ordersOfClients(history, level, allowance);
    case 'weak-causal':
      return hiddenInPast(history, order, 'WriteCOInitRead') ?? ordersOfPasts(history, order, allowance);
    case 'causal-convergence':
      return hiddenInPast(history, order, 'WriteCOInitRead') ?? commonOrder(history, allowance);
    case 'causal':
      return hiddenInPast(history, order, 'WriteCOInitRead') ?? causalOfElements(history, allowance);
  }
}

function withOrder(history: CollectionHistory, allowance: Allowance, judge: (order: CausalOrder) => Search): Search {
  const missing = payForOrder(history, allowance);
  if (missing !== undefined) return missing;
  const order = causalOrder(history, allowance);
  return typeof order === 'string' || 'pattern' in order ? order : judge(order);
}

/**
 * Finds a read that returns an element that no add explains. Under `safe`, a read that overlaps an update may return
 * anything.
 */
function strangeRead(history: CollectionHistory, disturbed: ReadonlySet<number> | undefined): Finding | undefined {
  const read = history.shown.findIndex((one, i) => one?.strange !== undefined && disturbed?.has(i) !== true);
  if (read === -1) return undefined;
  const { strange = null, updates } = history.shown[read] ?? { updates: [] };
  const { key } = history.operations[read]!;
  const again = updates.some((update) => sameValue(history.operations[update]!.input, strange));
  const failed = history.leftOut.some(
    (one) => one.outcome === 'failed' && canonical(one.key) === canonical(key) && sameValue(one.input, strange),
  );
  const why = again ? 'more often than it was added' : failed ? 'whose only add failed' : 'which was never added';
  const says = `${history.client(read)}'s ${history.text(read)} contains ${showValue(strange)}, ${why}`;
  return { pattern: 'ThinAirRead', says, involved: [read], steps: [] };
}

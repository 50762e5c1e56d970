import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { isPure, type Monitor, type MonitorVerdict } from '../models/model.js';
import { ValueMap } from '../value-map.js';
import { sameValue } from '../values.js';
import { inOrderOfRanks } from './ranks.js';

type Items = readonly Value[];

interface Append {
  readonly value: Value;
  readonly operation: Operation;
}

interface Read {
  readonly items: Items;
  readonly operation: Operation;
}

/**
 * Checks a list to which no value is appended twice, using the model's `gathers` to identify appends and reads. The
 * longest read determines the order of the appends, and every other read is positioned by its length. For example, if
 * the longest read is [1, 2, 3], a read of [1] goes between the appends of 1 and 2. Appends that no read observed come
 * last. Takes O(n log n) time plus the total length of the reads.
 */
export const appendMonitor: Monitor = {
  name: 'append-list',
  judge(model, operations, cut) {
    const appends: Append[] = [];
    const reads: Read[] = [];
    for (const operation of operations) {
      const does = model.gathers?.(operation);
      if (does !== undefined && 'adds' in does) appends.push({ value: does.adds, operation });
      // An incomplete read imposes no constraint.
      else if (isPure(model, operation) && (operation.outcome === 'unknown' || operation.return > cut)) continue;
      else if (does === undefined || !('shows' in does)) return undefined;
      else reads.push({ items: does.shows, operation });
    }
    return judge(appends, reads, cut);
  },
};

function judge(appends: readonly Append[], reads: readonly Read[], cut: number): MonitorVerdict | undefined {
  const longest = reads.reduce<Read | undefined>(
    (a, b) => (a === undefined || b.items.length > a.items.length ? b : a),
    undefined,
  );
  const byValue = new ValueMap<Append>();
  for (const append of appends) {
    if (byValue.get(append.value) !== undefined) return undefined;
    byValue.set(append.value, append);
  }
  const order = (longest?.items ?? []).map((item) => byValue.get(item));
  const garbage = order.includes(undefined) || new Set(order).size < order.length;
  if (longest !== undefined && garbage) {
    const twice = order.find((append, i) => append !== undefined && order.indexOf(append) !== i);
    return violation(...(twice === undefined || order.includes(undefined) ? [] : [twice.operation]), longest.operation);
  }
  return ranked(appends, reads, order as readonly Append[], longest, cut);
}

function violation(...part: readonly Operation[]): MonitorVerdict {
  return { verdict: 'violation', part };
}

function ranked(
  appends: readonly Append[],
  reads: readonly Read[],
  order: readonly Append[],
  longest: Read | undefined,
  cut: number,
): MonitorVerdict {
  const returned = ({ return: at }: Operation): number => (at <= cut ? at : Infinity);
  const place = new Map(order.map((append, i) => [append, i]));
  const operations: Operation[] = [];
  const ranks: number[] = [];
  for (const { items, operation } of reads) {
    if (longest !== undefined && !isPrefix(items, longest.items)) {
      return violation(operation, longest.operation, ...appendsThatDiffer(items, longest.items, appends));
    }
    operations.push(operation);
    ranks.push(2 * items.length);
  }
  for (const append of appends) {
    const at = place.get(append);
    // Skip an indeterminate append that no read observed, since it may never have taken effect.
    if (at === undefined && returned(append.operation) === Infinity) continue;
    operations.push(append.operation);
    ranks.push(at === undefined ? 2 * order.length + 1 : 2 * at + 1);
  }
  return inOrderOfRanks(operations, ranks, returned, longest === undefined ? [] : [longest.operation]);
}

/**
 * Finds the first index at which two lists differ, and returns the appends of the two items at that index. The
 * counterexample needs these appends. Omitting them would also remove their items from the reads, and one list could
 * then become a prefix of the other.
 */
function appendsThatDiffer(items: Items, longest: Items, appends: readonly Append[]): Operation[] {
  const at = items.findIndex((item, i) => !sameValue(item, longest[i]));
  const either = [items[at], longest[at]];
  return appends.filter(({ value }) => either.some((item) => sameValue(item, value))).map(({ operation }) => operation);
}

function isPrefix(items: Items, of: Items): boolean {
  return items.every((item, i) => sameValue(item, of[i]));
}

import type { Operation } from '../history/operation.js';
import type { Monitor, MonitorVerdict } from '../models/model.js';
import {
  coverOf,
  groupsOf,
  itemsOf,
  operationsOfItem,
  sureItems,
  withPendingTakes,
  type Item,
  type Items,
  type MustBeTaken,
  type RoleOf,
} from './items.js';
import { CoverTree, MaximumTree } from './range-tree.js';
import { MAX_PLACE, sortedBy } from './sorted-by.js';

/**
 * Checks a stack in which every value is put once, in O(n log n), by the decomposition of Abdulla et al. (PLDI 2025,
 * arXiv 2509.17795):
 *
 * - A value whose put and take can happen at the same instant conflicts with no other, and is set aside.
 * - Wherever no value is definitely in the stack, the stack may be empty, so the parts before and after are checked
 *   separately.
 * - A part without such a gap needs a bottom value, whose put can come first and whose take can come last. Any such
 *   value works, because it can be moved to the bottom in any valid order. It is removed, and the rest is checked
 *   recursively. If there is no bottom value, the values that cover the part form a counterexample.
 */
export function stackMonitor(role: RoleOf): Monitor {
  return {
    name: 'stack',
    judge(_model, operations, cut) {
      const items = itemsOf(operations, role, cut);
      if (items === undefined || 'verdict' in items) return items;
      return withPendingTakes(items, mustBeTaken, ordered);
    },
  };
}

function ordered(items: Items): MonitorVerdict {
  const cutUp = groupsOf(items);
  if ('verdict' in cutUp) return cutUp;
  const order: Operation[] = [];
  for (const [g, group] of cutUp.groups.entries()) {
    for (const operation of cutUp.foundNothing[g] ?? []) order.push(operation);
    const nested = new Nesting(sureItems(group)).order();
    if (!Array.isArray(nested)) return nested as MonitorVerdict;
    withInstants(nested as Operation[], group, order);
  }
  return { verdict: 'ok', order };
}

/**
 * Finds values without a take that must have been removed, because a value below them was taken or the stack was found
 * empty after they were put.
 */
function mustBeTaken({ items, foundNothing }: Items): MustBeTaken[] {
  const nothing = foundNothing.reduce<Operation | undefined>(
    (a, b) => (a !== undefined && a.call > b.call ? a : b),
    undefined,
  );
  const below = items.filter((item) => item.take !== undefined && item.takeTo !== Infinity);
  const left = items.filter((item) => item.take === undefined);
  const byPutTo = sortedBy(below.length, (i) => (below[i] as Item).putTo);
  const stuck: MustBeTaken[] = [];
  let latest: Item | undefined;
  let at = 0;
  for (const i of sortedBy(left.length, (k) => (left[k] as Item).putFrom)) {
    const item = left[i] as Item;
    for (; at < below.length && (below[byPutTo[at] as number] as Item).putTo < item.putFrom; at++) {
      const next = below[byPutTo[at] as number] as Item;
      if (next.takeFrom > (latest?.takeFrom ?? -1)) latest = next;
    }
    if (latest !== undefined && latest.takeFrom > item.putTo) {
      stuck.push({ item, because: operationsOfItem(latest), by: latest.takeTo });
    } else if (nothing !== undefined && nothing.call > item.putTo) {
      stuck.push({ item, because: [nothing], by: nothing.return });
    }
  }
  return stuck;
}

/** Values that are never taken are treated as leaving after all others, in any order. */
const AT_THE_END = Number.MAX_SAFE_INTEGER;

class Nesting {
  private readonly end: readonly number[];
  /**
   * For each item, the last item that starts before it ends. Item i covers the gaps in front of items i + 1 to
   * `lastCovered[i]`.
   */
  private readonly lastCovered: Int32Array;
  private readonly cover: CoverTree;
  private readonly ends: MaximumTree;
  // An item whose put can come first in its part is stored in `takes`, by its take's return. All other items are stored
  // in `puts`, by their put's negated invocation.
  private readonly takes: MaximumTree;
  private readonly puts: MaximumTree;

  /** @param items the result of `sureItems`. */
  constructor(private readonly items: readonly Item[]) {
    const n = items.length;
    this.end = items.map((item) => Math.min(item.takeFrom, AT_THE_END));
    this.ends = new MaximumTree(n, (i) => this.end[i] as number);
    this.puts = new MaximumTree(n, (i) => -(items[i] as Item).putFrom);
    this.takes = new MaximumTree(n, () => -Infinity);
    this.cover = new CoverTree(n);
    this.lastCovered = new Int32Array(n);
    let j = 0;
    for (const i of sortedBy(n, (k) => Math.min(this.end[k] as number, MAX_PLACE))) {
      while (j < n && (items[j] as Item).putTo < (this.end[i] as number)) j++;
      this.lastCovered[i] = j - 1;
      this.cover.cover(i + 1, j - 1, 1);
    }
  }

  order(): Operation[] | MonitorVerdict {
    const order: Operation[] = [];
    // A stack of remaining work. Each entry is either a take, or a part given by its first and last item.
    const rest: (Operation | readonly [number, number])[] = [[0, this.items.length - 1]];
    for (let next = rest.pop(); next !== undefined; next = rest.pop()) {
      if (!isPart(next)) {
        order.push(next);
        continue;
      }
      const parts = this.partsOf(next[0], next[1]);
      if (parts.length !== 1) {
        rest.push(...parts.reverse());
        continue;
      }
      const [from, to] = parts[0] as readonly [number, number];
      const bottom = this.bottomOf(from, to);
      if (bottom === -1) return this.fault(from, to);
      const { put, take } = this.items[bottom] as Item;
      this.remove(bottom);
      order.push(put);
      if (take !== undefined) rest.push(take);
      rest.push([from, to]);
    }
    return order;
  }

  /** Splits a range into parts between which the stack may be empty. */
  private partsOf(from: number, to: number): (readonly [number, number])[] {
    const parts: (readonly [number, number])[] = [];
    for (let begin = this.cover.firstUncovered(from, to); begin !== -1;) {
      const next = this.cover.firstUncovered(begin + 1, to);
      parts.push([begin, next === -1 ? to : next - 1]);
      begin = next;
    }
    return parts;
  }

  /** Returns an item whose put can come first and whose take can come last in this part, or -1 if there is none. */
  private bottomOf(from: number, to: number): number {
    const firstPutTo = (this.items[from] as Item).putTo;
    for (;;) {
      const i = this.puts.firstAbove(from, to, -firstPutTo);
      if (i === -1) break;
      this.puts.set(i, -Infinity);
      this.takes.set(i, (this.items[i] as Item).takeTo);
    }
    return this.takes.firstAbove(from, to, this.ends.greatest(from, to));
  }

  private remove(i: number): void {
    for (const tree of [this.puts, this.takes, this.ends]) tree.set(i, -Infinity);
    this.cover.cover(i + 1, this.lastCovered[i] as number, -1);
    // The item is gone, so no part may start at its position.
    this.cover.cover(i, i, 1);
  }

  private fault(from: number, to: number): MonitorVerdict {
    const left = this.items.slice(from, to + 1).filter((_, k) => this.ends.value(from + k) !== -Infinity);
    const cover = coverOf(left, (left[0] as Item).putTo, this.ends.greatest(from, to));
    return { verdict: 'violation', part: cover.flatMap(operationsOfItem) };
  }
}

function isPart(entry: Operation | readonly [number, number]): entry is readonly [number, number] {
  return Array.isArray(entry);
}

/** Inserts the instantaneous items into the order of the others, each at a point that real time allows. */
function withInstants(nested: readonly Operation[], group: readonly Item[], order: Operation[]): void {
  const instants = group.filter((item) => item.takeFrom < item.putTo);
  const byMoment = sortedBy(instants.length, (i) => (instants[i] as Item).takeFrom);
  let next = 0;
  let moment = -1;
  for (const operation of nested) {
    moment = Math.max(moment, operation.call);
    for (; next < instants.length; next++) {
      const { put, take, takeFrom } = instants[byMoment[next] as number] as Item;
      if (takeFrom > moment) break;
      order.push(put, take as Operation);
    }
    order.push(operation);
  }
  for (; next < instants.length; next++) order.push(...operationsOfItem(instants[byMoment[next] as number] as Item));
}

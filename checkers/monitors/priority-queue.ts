import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import type { Monitor, MonitorVerdict } from '../models/model.js';
import { partitionPoint } from '../partition-point.js';
import {
  itemsOf,
  operationsOfItem,
  withPendingTakes,
  type Item,
  type Items,
  type MustBeTaken,
  type RoleOf,
} from './items.js';
import { sortedBy } from './sorted-by.js';

/**
 * Checks a priority queue into which no value is inserted twice, in O(n log n) time (the bound shown by Lee and Mathur,
 * arXiv 2410.04581).
 *
 * A value can be removed only while no smaller value is in the queue; larger values are irrelevant. Values are
 * therefore placed greedily, smallest first. Each value is inserted as late as possible. Once its removal has been
 * invoked, it is removed as soon as no smaller value is present. Any other choice would block larger values for longer.
 * Finding the queue empty is treated like removing a value larger than all others.
 */
export function priorityQueueMonitor(role: RoleOf, isLess: (a: Value, b: Value) => boolean): Monitor {
  return {
    name: 'priority-queue',
    judge(_model, operations, cut) {
      const found = itemsOf(operations, role, cut);
      if (found === undefined || 'verdict' in found) return found;
      const sorted = [...found.items].sort((a, b) =>
        isLess(a.value, b.value) ? -1 : isLess(b.value, a.value) ? 1 : 0,
      );
      const isStrict = sorted.every((item, i) => i === 0 || isLess((sorted[i - 1] as Item).value, item.value));
      if (!isStrict) return undefined;
      return withPendingTakes({ ...found, items: sorted }, mustBeTaken, (items) => new Timeline(items).judge());
    },
  };
}

/**
 * Finds values that must have been removed, even though no completed removal returned them. A value must have been
 * removed if, after its insertion, a larger value was removed or the queue was found empty.
 */
function mustBeTaken({ items, foundNothing }: Items): MustBeTaken[] {
  const stuck: MustBeTaken[] = [];
  let latest: { readonly from: number; readonly operations: readonly Operation[]; readonly by: number } | undefined;
  for (const operation of foundNothing) {
    if (operation.call > (latest?.from ?? -1))
      latest = { from: operation.call, operations: [operation], by: operation.return };
  }
  for (const item of items.toReversed()) {
    if (item.take !== undefined && item.takeTo !== Infinity && item.takeFrom > (latest?.from ?? -1)) {
      latest = { from: item.takeFrom, operations: operationsOfItem(item), by: item.takeTo };
    }
    if (item.take === undefined && latest !== undefined && latest.from > item.putTo) {
      stuck.push({ item, because: latest.operations, by: latest.by });
    }
  }
  return stuck;
}

/**
 * The points in time at which a removal can be linearized. There is one such point just after each removal is invoked.
 * Values are processed smallest first. While a value is in the queue, no larger value can be removed, so the value
 * blocks every point between its insertion and its removal. `blockedBy` records which value blocked each point, and all
 * other points are free.
 */
class Timeline {
  private readonly moments: Float64Array;
  /** Union-find pointers from each point to the next point that is not blocked. An unblocked point refers to itself. */
  private readonly next: Int32Array;
  private readonly blockedBy: (Item | undefined)[] = [];
  /** For each value, the index of the point at which it is removed, or the number of points if it is never removed. */
  private readonly takenAt = new Map<Item, number>();

  /** @param found the items, smallest value first. */
  constructor(private readonly found: Items) {
    const { items, foundNothing } = found;
    const places = [
      ...items.filter((item) => item.take !== undefined).map((item) => item.takeFrom),
      ...foundNothing.map(({ call }) => call),
    ];
    this.moments = Float64Array.from(
      sortedBy(places.length, (i) => places[i] as number),
      (i) => places[i] as number,
    );
    this.next = Int32Array.from({ length: places.length + 1 }, (_, i) => i);
  }

  judge(): MonitorVerdict {
    const { items, foundNothing } = this.found;
    for (const item of items) {
      const at = item.take === undefined ? this.moments.length : this.free(this.place(item.takeFrom));
      if (item.take !== undefined && this.moment(at) > item.takeTo)
        return this.fault(item.takeFrom, operationsOfItem(item), item.takeTo);
      this.takenAt.set(item, at);
      for (let i = this.free(this.place(item.putTo)); i < at; i = this.free(i)) {
        this.next[i] = i + 1;
        this.blockedBy[i] = item;
      }
    }
    const moments = foundNothing.map((operation) => this.moment(this.free(this.place(operation.call))));
    const late = foundNothing.findIndex((operation, i) => (moments[i] as number) > operation.return);
    if (late === -1) return { verdict: 'ok', order: this.order(moments) };
    const lost = foundNothing[late] as Operation;
    return this.fault(lost.call, [lost], lost.return);
  }

  /** Returns the index of the first point at or after history position `at`. */
  private place(at: number): number {
    return partitionPoint(this.moments, (moment) => moment < at);
  }

  private moment(i: number): number {
    return this.moments[i] ?? Infinity;
  }

  /** Returns the first unblocked point at or after `from`, using path compression. */
  private free(from: number): number {
    let end = from;
    while (this.next[end] !== end) end = this.next[end] as number;
    for (let i = from; i !== end;) {
      const after = this.next[i] as number;
      this.next[i] = end;
      i = after;
    }
    return end;
  }

  /**
   * Builds a counterexample for a removal that cannot take effect anywhere in its interval, from `from` to `to`. The
   * counterexample includes the smaller values that were in the queue during that interval. It also includes,
   * recursively, the values that delayed the removal of those smaller values.
   */
  private fault(from: number, late: readonly Operation[], to: number): MonitorVerdict {
    const blockers = new Set<Item>();
    const ranges: [number, number][] = [[this.place(from), this.place(to)]];
    for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
      for (let i = range[0]; i < range[1];) {
        const item = this.blockedBy[i];
        if (item === undefined) break;
        i = this.takenAt.get(item) as number;
        if (blockers.has(item)) continue;
        blockers.add(item);
        if (item.take !== undefined) ranges.push([this.place(item.takeFrom), i]);
      }
    }
    return { verdict: 'violation', part: [...late, ...[...blockers].flatMap(operationsOfItem)] };
  }

  /**
   * Sorts all operations by linearization point. At the same point, smaller values are removed first, and removals
   * precede insertions.
   */
  private order(nothing: readonly number[]): Operation[] {
    const { items, foundNothing } = this.found;
    const steps: { readonly operations: readonly Operation[]; readonly at: number }[] = [];
    for (const item of items) {
      const { put, take, putTo } = item;
      const at = this.moment(this.takenAt.get(item) as number);
      if (take !== undefined && at !== Infinity)
        steps.push({ operations: putTo > at ? [put, take] : [take], at: 2 * at });
      if (putTo <= at) steps.push({ operations: [put], at: 2 * (putTo - 1) + 1 });
    }
    for (const [i, operation] of foundNothing.entries())
      steps.push({ operations: [operation], at: 2 * (nothing[i] as number) });
    return Array.from(
      sortedBy(steps.length, (i) => (steps[i] as { at: number }).at),
      (i) => (steps[i] as { operations: readonly Operation[] }).operations,
    ).flat();
  }
}

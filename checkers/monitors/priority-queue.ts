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
 * Checks a priority queue in which every value is put once, in O(n log n) (the bound shown by Lee and Mathur, arXiv
 * 2410.04581).
 *
 * A value can be taken only when no smaller value is present, and larger values do not matter. Values are therefore
 * placed greedily, smallest first. Each is put as late as possible, and taken at the first point after its take's
 * invocation at which no smaller value is present. Any other choice would block larger values for longer. Finding the
 * queue empty is like taking a value larger than all others.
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
 * Finds values without a take that must have been removed, because a larger value was taken or the queue was found
 * empty after they were put.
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
 * The candidate points at which values are taken. A point is free until a smaller value occupies the queue there and
 * becomes its owner.
 */
class Timeline {
  private readonly moments: Float64Array;
  /** Union-find pointers from each point to the next free one. A free point refers to itself. */
  private readonly next: Int32Array;
  private readonly owner: (Item | undefined)[] = [];
  /** The index of the point at which each value is taken, or the number of points if it is never taken. */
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
        this.owner[i] = item;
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

  /** Returns the first free point at or after `from`, with path compression. */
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
   * Builds a counterexample from the values that occupy every point between two positions and, transitively, the values
   * that delayed their takes.
   */
  private fault(from: number, late: readonly Operation[], to: number): MonitorVerdict {
    const inTheWay = new Set<Item>();
    const ranges: [number, number][] = [[this.place(from), this.place(to)]];
    for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
      for (let i = range[0]; i < range[1];) {
        const item = this.owner[i];
        if (item === undefined) break;
        i = this.takenAt.get(item) as number;
        if (inTheWay.has(item)) continue;
        inTheWay.add(item);
        if (item.take !== undefined) ranges.push([this.place(item.takeFrom), i]);
      }
    }
    return { verdict: 'violation', part: [...late, ...[...inTheWay].flatMap(operationsOfItem)] };
  }

  /** Orders all operations by their points. At one point, smaller values are taken first, and takes precede puts. */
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

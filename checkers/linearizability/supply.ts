import type { Operation } from '../history/operation.js';
import { isPure, type AnyModel } from '../models/model.js';
import { sortedBy } from '../monitors/sorted-by.js';
import { ValueMap } from '../value-map.js';
import type { OptionalGroup } from './problem.js';

const NO_VALUE = -1;

/**
 * Prunes the search by counting the remaining reads and writes of each value. For example, the search must not
 * overwrite the value 1 if a read of 1 remains and no remaining write can restore 1 in time. Without this rule, the
 * search would discover the dead end much later.
 *
 * A write is in time for a read unless it was invoked after the read returned. If the earliest remaining write is in
 * time for the read that returns first, it is in time for all remaining reads. This pruning requires the model to
 * declare `writes` for every update.
 */
export class Supply {
  private readonly reads: Int32Array;
  private readonly writes: Int32Array;
  private readonly groupWrites: Int32Array;
  private readonly ids = new ValueMap<number>();
  private readonly readers: Int32Array;
  private readonly writers: Int32Array;
  private readonly optionalWriters: Int32Array;
  // For each value, the required reads and writes that have not been linearized yet. Reads are sorted by return
  // position, and writes by invocation position.
  private readonly missingReads: Lists;
  private readonly missingWrites: Lists;
  // Maps each state id to the id of its value. Entries are computed on demand.
  private readonly valueOfState: number[] = [];

  private constructor(
    model: AnyModel,
    private readonly required: readonly Operation[],
    groups: readonly OptionalGroup[],
  ) {
    const written = (operation: Operation): number => this.id(model.rule(operation.f)?.writes?.(operation));
    this.reads = new Int32Array(required.length);
    this.writes = new Int32Array(required.length);
    for (let i = 0; i < required.length; i++) {
      const operation = required[i] as Operation;
      this.reads[i] = this.id(model.rule(operation.f)?.reads?.(operation));
      this.writes[i] = isPure(model, operation) ? NO_VALUE : written(operation);
    }
    this.groupWrites = new Int32Array(groups.length);
    for (let g = 0; g < groups.length; g++) this.groupWrites[g] = written(groups[g]!.operations[0] as Operation);
    this.readers = new Int32Array(this.ids.size);
    this.writers = new Int32Array(this.ids.size);
    this.optionalWriters = new Int32Array(this.ids.size);
    for (let i = 0; i < required.length; i++) {
      this.add(this.readers, this.reads[i], 1);
      this.add(this.writers, this.writes[i], 1);
    }
    groups.forEach((group, g) => {
      this.add(this.writers, this.groupWrites[g], group.operations.length);
      this.add(this.optionalWriters, this.groupWrites[g], group.operations.length);
    });
    const byCall = required.map((_, i) => i);
    const byReturn = sortedBy(required.length, (i) => returnOf(required[i]));
    this.missingReads = new Lists(this.reads, byReturn, this.ids.size);
    this.missingWrites = new Lists(this.writes, byCall, this.ids.size);
  }

  /** Returns undefined unless the model declares the value that every update writes. */
  static of(model: AnyModel, required: readonly Operation[], groups: readonly OptionalGroup[]): Supply | undefined {
    const says = (operation: Operation): boolean => model.rule(operation.f)?.writes?.(operation) !== undefined;
    const plain = required.every((operation) => isPure(model, operation) || says(operation));
    return plain && groups.every((group) => says(group.operations[0] as Operation))
      ? new Supply(model, required, groups)
      : undefined;
  }

  /** True if some read returned a value that is neither the initial value nor written by any operation. */
  lacking(initial: unknown): boolean {
    const given = this.ids.get(initial);
    return this.readers.some((wanted, id) => wanted > 0 && this.writers[id] === 0 && id !== given);
  }

  /** True if `writer` writes the value that `reader` reads. Both must be required operations. */
  serves(writer: number, reader: number): boolean {
    const value = this.reads[reader];
    return value !== NO_VALUE && this.writes[writer] === value;
  }

  /**
   * Records that a required operation was linearized (-1) or undone (1). Operations must be undone in reverse order.
   */
  count(operation: number, change: 1 | -1): void {
    for (const list of [this.missingReads, this.missingWrites]) {
      if (change === -1) list.takeOut(operation);
      else list.putBack(operation);
    }
    this.add(this.readers, this.reads[operation], change);
    this.add(this.writers, this.writes[operation], change);
  }

  /** Records that an optional operation of this group was linearized (-1) or undone (1). */
  countOptional(group: number, change: 1 | -1): void {
    this.add(this.writers, this.groupWrites[group], change);
  }

  /**
   * True if the search may overwrite the current value, because every remaining read of that value could still be
   * satisfied by a later write.
   */
  mayLeave(stateId: number, state: () => unknown): boolean {
    let value = this.valueOfState[stateId];
    if (value === undefined) {
      value = this.ids.get(state()) ?? NO_VALUE;
      this.valueOfState[stateId] = value;
    }
    if (value === NO_VALUE || this.readers[value] === 0) return true;
    if (this.writers[value] === 0) return false;
    return (this.optionalWriters[value] as number) > 0 || this.isInTime(value);
  }

  /**
   * True if the earliest remaining write of the value was invoked before the earliest remaining read of that value
   * returned.
   */
  private isInTime(value: number): boolean {
    const write = this.required[this.missingWrites.first(value)];
    const read = this.required[this.missingReads.first(value)];
    return write !== undefined && write.call < returnOf(read);
  }

  private id(value: unknown): number {
    if (value === undefined) return NO_VALUE;
    const known = this.ids.get(value);
    if (known !== undefined) return known;
    this.ids.set(value, this.ids.size);
    return this.ids.size - 1;
  }

  private add(counts: Int32Array, id: number | undefined, change: number): void {
    if (id !== undefined && id !== NO_VALUE) counts[id] = (counts[id] as number) + change;
  }
}

function returnOf(operation: Operation | undefined): number {
  return operation?.return ?? Infinity;
}

/**
 * One linked list of operations per value. Removed entries can be restored in reverse order (Knuth's dancing links).
 */
class Lists {
  // These arrays have one entry per operation, followed by one sentinel entry for each value's circular list.
  private readonly next: Int32Array;
  private readonly previous: Int32Array;

  /**
   * @param valueOf the value of each operation, or NO_VALUE.
   * @param order the order of the operations within each list.
   */
  constructor(
    private readonly valueOf: Int32Array,
    order: ArrayLike<number>,
    values: number,
  ) {
    const n = valueOf.length;
    this.next = new Int32Array(n + values);
    for (let i = 0; i < n + values; i++) this.next[i] = i;
    this.previous = this.next.slice();
    for (let k = 0; k < n; k++) {
      const i = order[k] as number;
      const end = n + (valueOf[i] as number);
      if (valueOf[i] === NO_VALUE) continue;
      this.next[i] = end;
      this.previous[i] = this.previous[end] as number;
      this.putBack(i);
    }
  }

  /** Returns the first operation in the value's list, or an out-of-range index if the list is empty. */
  first(value: number): number {
    return this.next[this.valueOf.length + value] as number;
  }

  takeOut(i: number): void {
    if (this.valueOf[i] === NO_VALUE) return;
    this.next[this.previous[i] as number] = this.next[i] as number;
    this.previous[this.next[i] as number] = this.previous[i] as number;
  }

  putBack(i: number): void {
    if (this.valueOf[i] === NO_VALUE) return;
    this.next[this.previous[i] as number] = i;
    this.previous[this.next[i] as number] = i;
  }
}

import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { isPure, type Monitor, type MonitorVerdict } from '../models/model.js';
import { ValueMap } from '../value-map.js';
import { inOrderOfRanks } from './ranks.js';

/** A set operation: adding a value, or reading all values. */
export type SetRole = { readonly add: Value } | { readonly read: readonly Value[] };

interface Read {
  readonly values: readonly Value[];
  readonly operation: Operation;
}

/**
 * Checks a grow-only set to which no value is added twice. Each read must return a superset of every smaller read, so
 * the reads are ordered by size. Each `add` is placed after the last read that lacks its value and before the first
 * read that contains it. Takes O(n log n) time plus the total size of the reads.
 */
export function growOnlySetMonitor(role: (operation: Operation) => SetRole | undefined): Monitor {
  return {
    name: 'grow-only-set',
    judge(model, operations, cut) {
      const adds = new ValueMap<Operation>();
      const reads: Read[] = [];
      for (const operation of operations) {
        const what = role(operation);
        if (what === undefined || 'read' in what) {
          if (isPure(model, operation) && (operation.outcome === 'unknown' || operation.return > cut)) continue;
          if (what === undefined) return undefined;
          reads.push({ values: what.read, operation });
        } else {
          if (adds.get(what.add) !== undefined) return undefined;
          adds.set(what.add, operation);
        }
      }
      reads.sort((a, b) => a.values.length - b.values.length);
      return new Chain(adds, reads).judge(operations, cut);
    },
  };
}

/** Orders the reads by size, and places each `add` just before the first read that contains the added value. */
class Chain {
  private readonly found: Operation[] = [];
  private readonly ranks: number[] = [];
  private readonly seen = new ValueMap<true>();
  private rank = 0;

  constructor(
    private readonly adds: ValueMap<Operation>,
    private readonly reads: readonly Read[],
  ) {}

  judge(operations: readonly Operation[], cut: number): MonitorVerdict {
    const isSeen = new Set<Operation>();
    let before: Read | undefined;
    for (const read of this.reads) {
      if (read.values.length > (before?.values.length ?? 0)) this.rank += 2;
      const fault = this.add(read, before, isSeen);
      if (fault !== undefined) return fault;
      before = read;
    }
    const returned = ({ return: at }: Operation): number => (at <= cut ? at : Infinity);
    const isRead = new Set(this.reads.map(({ operation }) => operation));
    for (const operation of operations) {
      // Reads, and additions that a read observed, already have a place in the order. Also skip an indeterminate
      // addition that no read observed, since it may never have taken effect.
      if (isRead.has(operation) || isSeen.has(operation) || returned(operation) === Infinity) continue;
      this.found.push(operation);
      this.ranks.push(this.rank + 1);
    }
    return inOrderOfRanks(this.found, this.ranks, returned, []);
  }

  /**
   * Appends a read to the order. If the read contains values that no earlier read contained, their `add` operations are
   * appended first.
   */
  private add(
    { values, operation }: Read,
    before: Read | undefined,
    isSeen: Set<Operation>,
  ): MonitorVerdict | undefined {
    let old = 0;
    const own = new ValueMap<true>();
    for (const value of values) {
      const add = this.adds.get(value);
      if (add === undefined) return { verdict: 'violation', part: [operation] };
      if (own.get(value) === true) return { verdict: 'violation', part: [add, operation] };
      own.set(value, true);
      if (this.seen.get(value) === true) {
        old++;
        continue;
      }
      this.seen.set(value, true);
      isSeen.add(add);
      this.found.push(add);
      this.ranks.push(this.rank - 1);
    }
    if (before !== undefined && old < before.values.length) {
      const apart = [onlyIn(before.values, values), onlyIn(values, before.values)];
      const adds = apart.map((value) => this.adds.get(value) as Operation);
      return { verdict: 'violation', part: [...adds, before.operation, operation] };
    }
    this.found.push(operation);
    this.ranks.push(this.rank);
    return undefined;
  }
}

/**
 * Returns the first element of `values` that is not in `others`. If each of two reads contains a value that the other
 * lacks, neither read can precede the other.
 */
function onlyIn(values: readonly Value[], others: readonly Value[]): Value {
  const known = new ValueMap<true>();
  for (const value of others) known.set(value, true);
  return values.find((value) => known.get(value) === undefined) as Value;
}

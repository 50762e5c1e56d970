import { ascending } from './ascending.js';
import { FIRST_CAPACITY, grown } from './growing.js';
import { phasesOf, type OutagePhase } from './phases.js';
import { copyOf } from './table/cells.js';

/** An interval during which a node or service was down. Times are in seconds, from an arbitrary origin. */
export interface Outage {
  readonly node: string;
  readonly from: number;
  readonly to: number;
  readonly cause?: string;
  /** The fraction of the service that was down, between 0 and 1, averaged over time. Omitted for a complete outage. */
  readonly share?: number;
  /** The consecutive phases of an outage whose share changed. Omitted if the share was constant. */
  readonly phases?: readonly OutagePhase[];
  /** The line of the input that reported the outage. */
  readonly line: number;
}

/** Further causes are counted as `other`. A column with this many values holds free text rather than categories. */
const CAUSES_MAX = 10_000;

type Column = Uint16Array | Uint32Array | Float64Array;

/** The optional fields of an outage. */
export interface OutageDetails {
  readonly cause?: string | undefined;
  readonly share?: number | undefined;
}

/**
 * Columnar storage for outages. Some traces have tens of millions of outages, and this layout takes 24 bytes per
 * outage, compared with over 100 bytes for an object.
 */
export class OutageColumns {
  length = 0;
  node = new Uint32Array(FIRST_CAPACITY);
  line = new Uint32Array(FIRST_CAPACITY);
  from = new Float64Array(FIRST_CAPACITY);
  to = new Float64Array(FIRST_CAPACITY);
  /** Allocated only if the trace has partial outages. */
  share: Float64Array | null = null;
  cause: Uint16Array | null = null;
  readonly causes: string[] = [];
  private readonly causeNumbers = new Map<string, number>();

  add(node: number, from: number, to: number, line: number, details: OutageDetails | null): void {
    if (this.length === this.node.length) this.replace(grown);
    const index = this.length++;
    this.node[index] = node;
    this.line[index] = line;
    // Adding 0 turns −0 into 0. The radix sort would treat the bits of −0 as a large number.
    this.from[index] = from + 0;
    this.to[index] = to;
    if (this.share !== null) this.share[index] = 1;
    if (details !== null) this.describe(index, details);
  }

  private describe(index: number, { cause, share = 1 }: OutageDetails): void {
    if (share !== 1) this.share ??= new Float64Array(this.node.length).fill(1);
    if (this.share !== null) this.share[index] = share;
    if (cause === undefined) return;
    this.cause ??= new Uint16Array(this.node.length);
    const name = this.causeNumbers.has(cause) || this.causes.length < CAUSES_MAX ? cause : 'other';
    // 0 means no cause.
    if (!this.causeNumbers.has(name)) {
      const number = this.causes.push(copyOf(name));
      this.causeNumbers.set(this.causes[number - 1]!, number);
    }
    this.cause[index] = this.causeNumbers.get(name)!;
  }

  shareAt(index: number): number {
    return this.share === null ? 1 : this.share[index]!;
  }

  /** Keeps only the outages at these indices, in the given order. */
  keep(indices: Uint32Array): void {
    this.length = indices.length;
    this.replace((column, empty) => {
      const kept = empty(indices.length);
      for (let at = 0; at < indices.length; at++) kept[at] = column[indices[at]!]!;
      return kept;
    });
  }

  /** Replaces the columns one at a time, so that at most one column exists twice in memory. */
  private replace(by: <C extends Column>(column: C, empty: (length: number) => C) => C): void {
    this.node = by(this.node, (length) => new Uint32Array(length));
    this.line = by(this.line, (length) => new Uint32Array(length));
    this.from = by(this.from, (length) => new Float64Array(length));
    this.to = by(this.to, (length) => new Float64Array(length));
    if (this.share !== null) this.share = by(this.share, (length) => new Float64Array(length));
    if (this.cause !== null) this.cause = by(this.cause, (length) => new Uint16Array(length));
  }
}

/**
 * The outages of a failure trace, sorted by start time. `at` and iteration create objects on demand; for large traces,
 * use the per-field accessors instead.
 */
export class Outages implements Iterable<Outage> {
  private constructor(
    private readonly columns: OutageColumns,
    private readonly names: readonly string[],
    private readonly phases: ReadonlyMap<number, readonly OutagePhase[]>,
  ) {}

  /**
   * Sorts the outages, and merges overlapping or adjacent outages of the same node. At each moment, the largest
   * share applies.
   *
   * @param joined called with the line number, the node and the start of each outage that is merged into an earlier one
   */
  static inOrder(
    columns: OutageColumns,
    names: readonly string[],
    joined: (line: number, node: number, from: number) => void,
  ): Outages {
    const { node, from, to, line } = columns;
    const order = ascending(from.subarray(0, columns.length));
    const last = new Float64Array(names.length).fill(-1);
    /** The intervals that were merged into each outage, if their shares differ. */
    const mixed = new Map<number, OutagePhase[]>();
    const intervalAt = (index: number): OutagePhase => ({
      from: from[index]!,
      to: to[index]!,
      share: columns.shareAt(index),
    });
    const isMixed = new Uint8Array(columns.length);
    let kept = 0;
    for (let at = 0, { length } = order; at < length; at++) {
      const index = order[at]!;
      const before = last[node[index]!]!;
      if (before < 0 || from[index]! > to[before]!) {
        last[node[index]!] = index;
        order[kept++] = index;
      } else {
        joined(line[index]!, node[index]!, from[index]!);
        if (isMixed[before] === 0 && columns.shareAt(index) !== columns.shareAt(before)) {
          isMixed[before] = 1;
          mixed.set(before, [intervalAt(before)]);
        }
        if (isMixed[before] === 1) mixed.get(before)!.push(intervalAt(index));
        to[before] = Math.max(to[before]!, to[index]!);
      }
    }
    const ordered = order.subarray(0, kept);
    sortTies(ordered, from, (a, b) => (names[node[a]!]! < names[node[b]!]! ? -1 : 1));
    const phases = new Map<number, readonly OutagePhase[]>();
    for (let at = 0; at < kept; at++) {
      if (isMixed[ordered[at]!] === 0) continue;
      const intervals = mixed.get(ordered[at]!)!;
      const combined = phasesOf(intervals);
      columns.share![ordered[at]!] = combined.length > 1 ? meanShare(combined) : (combined[0] ?? intervals[0]!).share;
      if (combined.length > 1) phases.set(at, combined);
    }
    columns.keep(ordered);
    return new Outages(columns, names, phases);
  }

  /** The number of outages. */
  get length(): number {
    return this.columns.length;
  }

  /** Returns the index of the outage's node in `FailureRecord.nodes`. */
  node(index: number): number {
    return this.columns.node[index]!;
  }

  /** Returns the start time of the outage at this index, in seconds. */
  from(index: number): number {
    return this.columns.from[index]!;
  }

  /** Returns the end time of the outage at this index, in seconds. */
  to(index: number): number {
    return this.columns.to[index]!;
  }

  /** Returns the fraction of the service that was down, averaged over time; 1 for a complete outage. */
  share(index: number): number {
    return this.columns.shareAt(index);
  }

  /** Returns the cause of the outage at this index, if the trace gives one. */
  cause(index: number): string | undefined {
    return this.columns.cause === null ? undefined : this.columns.causes[this.columns.cause[index]! - 1];
  }

  /** Returns the outage at this index as an object. */
  at(index: number): Outage {
    const [cause, share, phases] = [this.cause(index), this.share(index), this.phases.get(index)];
    return {
      node: this.names[this.node(index)]!,
      from: this.from(index),
      to: this.to(index),
      ...(cause === undefined ? {} : { cause }),
      ...(share === 1 ? {} : { share }),
      ...(phases === undefined ? {} : { phases }),
      line: this.columns.line[index]!,
    };
  }

  /** Yields each outage. */
  *[Symbol.iterator](): Generator<Outage, void> {
    for (let index = 0; index < this.length; index++) yield this.at(index);
  }
}

function meanShare(phases: readonly OutagePhase[]): number {
  return (
    phases.reduce((sum, { from, to, share }) => sum + (to - from) * share, 0) / (phases.at(-1)!.to - phases[0]!.from)
  );
}

/** Sorts each run of indices with equal keys. */
function sortTies(order: Uint32Array, keys: Float64Array, compare: (a: number, b: number) => number): void {
  for (let begin = 0, end = 1; end <= order.length; end++) {
    if (end < order.length && keys[order[end]!] === keys[order[begin]!]) continue;
    if (end - begin > 1) order.subarray(begin, end).sort(compare);
    begin = end;
  }
}

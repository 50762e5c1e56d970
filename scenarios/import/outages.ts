import { ascending } from './ascending.js';
import type { Outage } from './record.js';

const FIRST_CAPACITY = 1_024;

type Column = Uint16Array | Uint32Array | Float64Array;

/** What may be known of an outage beside its node and times. */
export interface OutageDetails {
  readonly cause?: string | undefined;
  readonly share?: number | undefined;
}

/** Outages as columns of numbers: 24 bytes each, where an object takes over 100. Some records have tens of millions. */
export class OutageColumns {
  length = 0;
  node = new Uint32Array(FIRST_CAPACITY);
  line = new Uint32Array(FIRST_CAPACITY);
  from = new Float64Array(FIRST_CAPACITY);
  to = new Float64Array(FIRST_CAPACITY);
  /** Only where a record has any. */
  share: Float64Array | null = null;
  cause: Uint16Array | null = null;
  readonly causes: string[] = [];

  add(node: number, from: number, to: number, line: number, details: OutageDetails | null): void {
    if (this.length === this.node.length) this.grow();
    const place = this.length++;
    this.node[place] = node;
    this.line[place] = line;
    // Not −0, whose bits are those of a large number.
    this.from[place] = from + 0;
    this.to[place] = to;
    if (details !== null) this.describe(place, details);
  }

  private describe(place: number, { cause, share }: OutageDetails): void {
    if (share !== undefined) {
      this.share ??= new Float64Array(this.node.length).fill(1);
      this.share[place] = share;
    }
    if (cause === undefined) return;
    this.cause ??= new Uint16Array(this.node.length);
    const known = this.causes.indexOf(cause);
    // 0 stands for none.
    this.cause[place] = known >= 0 ? known + 1 : this.causes.push(cause);
  }

  private grow(): void {
    const capacity = Math.ceil(this.length * 1.5);
    this.replace((column, empty) => {
      const larger = empty(capacity);
      larger.set(column);
      return larger;
    });
  }

  /** Leaves these outages, in this order. */
  keep(places: Uint32Array): void {
    this.length = places.length;
    this.replace((column, empty) => {
      const kept = empty(places.length);
      for (let at = 0; at < places.length; at++) kept[at] = column[places[at]!]!;
      return kept;
    });
  }

  /** One column after the other, so that only one is there twice. */
  private replace(by: <C extends Column>(column: C, empty: (length: number) => C) => C): void {
    this.node = by(this.node, (length) => new Uint32Array(length));
    this.line = by(this.line, (length) => new Uint32Array(length));
    this.from = by(this.from, (length) => new Float64Array(length));
    this.to = by(this.to, (length) => new Float64Array(length));
    if (this.share !== null) this.share = by(this.share, (length) => new Float64Array(length).fill(1));
    if (this.cause !== null) this.cause = by(this.cause, (length) => new Uint16Array(length));
  }
}

/** The outages of a record, by their beginning. Objects are made as they are asked for; large records are read by columns. */
export class Outages implements Iterable<Outage> {
  private constructor(
    private readonly columns: OutageColumns,
    private readonly names: readonly string[],
  ) {}

  /**
   * Puts outages in order. Those of one node that overlap or touch become one.
   *
   * @param joined is told the line of each that was joined with an earlier one
   */
  static inOrder(columns: OutageColumns, names: readonly string[], joined: (line: number) => void): Outages {
    const { node, from, to, line } = columns;
    const order = ascending(from.subarray(0, columns.length));
    const last = new Float64Array(names.length).fill(-1);
    let kept = 0;
    for (const place of order) {
      const before = last[node[place]!]!;
      if (before < 0 || from[place]! > to[before]!) {
        last[node[place]!] = place;
        order[kept++] = place;
      } else {
        joined(line[place]!);
        to[before] = Math.max(to[before]!, to[place]!);
      }
    }
    const ordered = order.subarray(0, kept);
    sortTies(ordered, from, (a, b) => (names[node[a]!]! < names[node[b]!]! ? -1 : 1));
    columns.keep(ordered);
    return new Outages(columns, names);
  }

  get length(): number {
    return this.columns.length;
  }

  /** The place of its node among those of the record. */
  node(place: number): number {
    return this.columns.node[place]!;
  }

  from(place: number): number {
    return this.columns.from[place]!;
  }

  to(place: number): number {
    return this.columns.to[place]!;
  }

  /** 1 where all of it was down. */
  share(place: number): number {
    return this.columns.share === null ? 1 : this.columns.share[place]!;
  }

  cause(place: number): string | undefined {
    return this.columns.cause === null ? undefined : this.columns.causes[this.columns.cause[place]! - 1];
  }

  at(place: number): Outage {
    const [cause, share] = [this.cause(place), this.share(place)];
    return {
      node: this.names[this.node(place)]!,
      from: this.from(place),
      to: this.to(place),
      ...(cause === undefined ? {} : { cause }),
      ...(share === 1 ? {} : { share }),
      line: this.columns.line[place]!,
    };
  }

  *[Symbol.iterator](): Generator<Outage, void> {
    for (let place = 0; place < this.length; place++) yield this.at(place);
  }
}

/** Sorts each run of places that have the same key. */
function sortTies(order: Uint32Array, keys: Float64Array, compare: (a: number, b: number) => number): void {
  for (let begin = 0, end = 1; end <= order.length; end++) {
    if (end < order.length && keys[order[end]!] === keys[order[begin]!]) continue;
    if (end - begin > 1) order.subarray(begin, end).sort(compare);
    begin = end;
  }
}

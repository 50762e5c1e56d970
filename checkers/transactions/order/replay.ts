import type { BudgetMeter } from '../../budget.js';
import type { Accesses } from '../accesses.js';
import { INITIAL } from '../dependencies.js';

/** Two writers of one key, in their current order. */
export type Pair = readonly [early: number, late: number];

/**
 * A conflict found during replay. To resolve it, one of the pairs of writers in `pairs` must swap order, or the reader
 * must move before the writer `late`.
 */
export interface Dispute {
  readonly pairs: readonly Pair[];
  /** The transaction that read a version overwritten by `late`. Undefined if the conflict is between two writers. */
  readonly reader?: number;
  readonly late: number;
  readonly shownBy: readonly number[];
}

/** Replays transactions in an order that may change between calls, rewinding to the first changed position. */
export abstract class Replay {
  /** The writer of each key's current version. */
  protected readonly latest: Int32Array;
  private place = 0;
  /** The undo log: each write's key, the previous writer, and the position in the order. */
  private readonly keys: number[] = [];
  private readonly overwritten: number[] = [];
  private readonly places: number[] = [];

  /** @param order the points in their current order (see `KnownOrder`). */
  constructor(
    protected readonly accesses: Accesses,
    protected readonly order: Int32Array,
    keyCount: number,
    protected readonly meter: BudgetMeter,
  ) {
    this.latest = new Int32Array(keyCount).fill(INITIAL);
  }

  /** Resumes the replay at position `from` or earlier, and returns the first conflict. */
  next(from: number): Dispute | undefined {
    this.goBackTo(from);
    for (; this.place < this.order.length; this.place++) {
      this.meter.spend(1);
      const dispute = this.step(this.order[this.place] as number);
      if (dispute !== undefined) return dispute;
    }
    return undefined;
  }

  protected abstract step(point: number): Dispute | undefined;

  protected write(key: number, t: number): void {
    this.keys.push(key);
    this.overwritten.push(this.latest[key] as number);
    this.places.push(this.place);
    this.latest[key] = t;
  }

  private goBackTo(place: number): void {
    this.place = Math.min(this.place, place);
    while (this.places.length > 0 && (this.places[this.places.length - 1] as number) >= this.place) {
      this.places.pop();
      this.latest[this.keys.pop() as number] = this.overwritten.pop() as number;
    }
  }
}

/** Replay for serializability: each transaction reads the latest version. */
export class SerialReplay extends Replay {
  protected step(t: number): Dispute | undefined {
    const dispute = staleRead(this.accesses, this.latest, t);
    if (dispute === undefined) for (const key of this.accesses.written[t] as readonly number[]) this.write(key, t);
    return dispute;
  }
}

/**
 * Replay for snapshot isolation: a transaction reads the latest versions at its snapshot, and no other transaction may
 * write its keys before it commits.
 */
export class SnapshotReplay extends Replay {
  /** For each transaction, the version that its snapshot contained for each of the keys that it writes. */
  private readonly based = new Map<number, readonly number[]>();

  protected step(point: number): Dispute | undefined {
    const t = point >> 1;
    const written = this.accesses.written[t] as readonly number[];
    if ((point & 1) === 0) {
      if (written.length > 0) this.based.set(t, written.map((key) => this.latest[key] as number)); // oxfmt-ignore
      return staleRead(this.accesses, this.latest, t);
    }
    const before = this.based.get(t) ?? [];
    const late = written.map((key) => this.latest[key] as number).find((one, i) => one !== before[i]);
    if (late !== undefined) return { pairs: [[t, late]], late, shownBy: [t, late] };
    for (const key of written) this.write(key, t);
    return undefined;
  }
}

function staleRead({ reads }: Accesses, latest: Int32Array, reader: number): Dispute | undefined {
  for (const { key, from } of reads[reader] as (typeof reads)[number]) {
    const late = latest[key] as number;
    if (late !== from) return { pairs: from === INITIAL ? [] : [[from, late]], late, reader, shownBy: [reader, late] };
  }
  return undefined;
}

/**
 * A direct dependency on another transaction. That transaction wrote a version that this one either read or, if
 * `overwritten` is true, replaced.
 */
interface Cause {
  readonly of: number;
  readonly overwritten: boolean;
}

interface OutgoingEdge extends Cause {
  readonly to: number;
}

/**
 * Replay for parallel snapshot isolation. A transaction sees the writers of the versions it read or replaced, and
 * transitively everything that those writers saw. It must not miss any write by those transactions, but it may miss the
 * writes of others.
 */
export class CausalReplay extends Replay {
  private readonly causes: (readonly Cause[])[] = [];

  constructor(
    private readonly placeOf: Int32Array,
    ...of: ConstructorParameters<typeof Replay>
  ) {
    super(...of);
  }

  protected step(t: number): Dispute | undefined {
    const reads = this.accesses.reads[t] as (typeof this.accesses.reads)[number];
    const written = this.accesses.written[t] as readonly number[];
    this.causes[t] = [
      ...reads.map(({ from }) => ({ of: from, overwritten: false })),
      ...written.map((key) => ({ of: this.latest[key] as number, overwritten: true })),
    ].filter(({ of }) => of !== INITIAL);
    for (const { key, from } of reads) {
      if (this.latest[key] === from) continue;
      const way = this.wayFromWriter(t, key, from === INITIAL ? -1 : (this.placeOf[from] as number));
      if (way !== undefined) return missedCause(from, t, way);
    }
    for (const key of written) this.write(key, t);
    return undefined;
  }

  /**
   * Looks for a transaction that the reader depends on and that wrote the key after position `after`. Returns the
   * shortest dependency path from that writer to the reader.
   */
  private wayFromWriter(reader: number, key: number, after: number): OutgoingEdge[] | undefined {
    const by = new Map<number, OutgoingEdge>();
    const open = [reader];
    for (const to of open) {
      for (const cause of this.causes[to] as readonly Cause[]) {
        this.meter.spend(1);
        if (by.has(cause.of) || (this.placeOf[cause.of] as number) <= after) continue;
        by.set(cause.of, { ...cause, to });
        open.push(cause.of);
        if (!(this.accesses.written[cause.of] as readonly number[]).includes(key)) continue;
        const way: OutgoingEdge[] = [];
        for (let step = by.get(cause.of); step !== undefined; step = by.get(step.to)) way.push(step);
        return way;
      }
    }
    return undefined;
  }
}

function missedCause(from: number, reader: number, way: readonly OutgoingEdge[]): Dispute {
  const late = (way[0] as OutgoingEdge).of;
  const overwritten = way.filter((step) => step.overwritten).map(({ of, to }): Pair => [of, to]);
  const pairs: Pair[] = from === INITIAL ? overwritten : [[from, late], ...overwritten];
  return { pairs, late, reader, shownBy: [reader, ...way.map(({ of }) => of), ...pairs.flat()] };
}

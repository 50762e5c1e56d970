import type { BudgetMeter } from '../../budget.js';
import { RW, type Graph } from '../../graph/edges.js';
import type { Accesses } from '../accesses.js';
import { INITIAL } from '../dependencies.js';
import { pointsByTime } from './first-order.js';
import type { KnownOrder } from './moving-order.js';
import type { Transaction } from '../transaction.js';

const NOBODY = -1;
/** The maximum number of blocked transactions to retry when the state of a key changes. */
const WOKEN_MAX = 32;

/**
 * Builds an initial order that respects the known dependencies and explains most reads. It simulates a store that runs
 * the transactions in time order. Before a writer overwrites a version, it waits until every reader of that version has
 * run. Under snapshot isolation (`split`), it also waits while another writer of the key is between its snapshot and
 * its commit. If all transactions are waiting, the earliest proceeds anyway, and `CommitSearch` repairs the order
 * later.
 */
export class LikelyOrder {
  /** The snapshot and commit points in time order. `rank` maps each point to its index in this array. */
  private readonly byTime: Int32Array;
  private readonly rank: Int32Array;
  /** For each point, the number of its predecessors that have not been added to the order yet. */
  private readonly waitsFor: Int32Array;
  private readonly isPlaced: Uint8Array;
  private readonly ready = new Heap();
  private readonly blocked = new Heap();
  /**
   * The state of each key: the points that are blocked on it (`waiting`), the writer of its current version (`latest`),
   * the number of reads of that version that have yet to run (`unread`), and the writer that has taken its snapshot but
   * not committed (`holder`).
   */
  private readonly waiting: (Heap | undefined)[];
  private readonly latest: Int32Array;
  private readonly unread: Int32Array;
  private readonly holder: Int32Array;
  /**
   * The number of reads of each version. Transaction t has one entry per key that it wrote, starting at index
   * `versions[t]`.
   */
  private readonly readsOf: Int32Array;
  private readonly versions: Int32Array;

  constructor(
    private readonly known: KnownOrder,
    /**
     * Additional edges that are likely but not certain. Each leads from one transaction's commit to another's snapshot.
     */
    private readonly hints: Graph | undefined,
    transactions: readonly Transaction[],
    private readonly accesses: Accesses,
    keys: number,
    private readonly meter: BudgetMeter,
  ) {
    const byTime = pointsByTime(transactions, known.split);
    this.byTime = byTime;
    this.rank = new Int32Array(byTime.length);
    for (let rank = 0; rank < byTime.length; rank++) this.rank[byTime[rank] as number] = rank;
    this.isPlaced = new Uint8Array(byTime.length);
    this.waitsFor = new Int32Array(byTime.length);
    for (let point = 0; point < byTime.length; point++) this.eachNext(point, (next) => this.waitsFor[next]!++);
    this.waiting = new Array<Heap | undefined>(keys);
    this.latest = new Int32Array(keys).fill(INITIAL);
    this.holder = new Int32Array(keys).fill(NOBODY);
    this.unread = new Int32Array(keys);
    const { reads, written } = accesses;
    this.versions = new Int32Array(written.length + 1);
    for (const [t, of] of written.entries()) this.versions[t + 1] = (this.versions[t] as number) + of.length;
    this.readsOf = new Int32Array(this.versions[written.length] as number);
    for (const of of reads) {
      for (const { key, from } of of) {
        if (from === INITIAL) this.unread[key]!++;
        else this.readsOf[(this.versions[from] as number) + (written[from] as readonly number[]).indexOf(key)]!++;
      }
    }
  }

  /** Returns the order, or undefined if the dependencies have a cycle. */
  find(): Int32Array | undefined {
    const { byTime, isPlaced } = this;
    const order = new Int32Array(byTime.length);
    let size = 0;
    for (const [rank, point] of byTime.entries()) if (this.waitsFor[point] === 0) this.ready.push(rank);
    this.meter.spend(byTime.length);
    while (size < order.length) {
      const isForced = this.ready.size === 0;
      const rank = (isForced ? this.blocked : this.ready).pop();
      if (rank === undefined) return undefined;
      const point = byTime[rank] as number;
      if (isPlaced[point] === 1) continue;
      const key = isForced ? undefined : this.blockedBy(point);
      this.meter.spend(1);
      if (key !== undefined) {
        (this.waiting[key] ??= new Heap()).push(rank);
        this.blocked.push(rank);
        continue;
      }
      isPlaced[point] = 1;
      order[size++] = point;
      this.run(point);
      this.eachNext(point, (next) => {
        if (--this.waitsFor[next]! === 0) this.ready.push(this.rank[next] as number);
      });
    }
    return order;
  }

  private eachNext(point: number, visit: (next: number) => void): void {
    const { graph, mask, split } = this.known;
    const node = split ? point >> 1 : point;
    const isSnapshot = split && (point & 1) === 0;
    if (isSnapshot) visit(point + 1);
    const stop = graph.start[node + 1] as number;
    for (let at = graph.start[node] as number; at < stop; at++) {
      const kind = graph.kind[at] as number;
      if ((kind & mask) === 0 || (split && (kind === RW) !== isSnapshot)) continue;
      const next = graph.to[at] as number;
      visit(split ? 2 * next + (isSnapshot ? 1 : 0) : next);
    }
    const { hints } = this;
    if (hints === undefined || isSnapshot) return;
    const end = hints.start[node + 1] as number;
    for (let at = hints.start[node] as number; at < end; at++) visit((hints.to[at] as number) * (split ? 2 : 1));
  }

  /** Returns a key that blocks this snapshot or commit point, or undefined if it can run now. */
  private blockedBy(point: number): number | undefined {
    const { split } = this.known;
    const t = split ? point >> 1 : point;
    const written = this.accesses.written[t] as readonly number[];
    if (split && (point & 1) === 0) return written.find((key) => this.holder[key] !== NOBODY);
    return written.find((key) => (this.unread[key] as number) > (split ? 0 : this.ownReads(t, key)));
  }

  /** Counts the transaction's own reads of the key's current version. */
  private ownReads(t: number, key: number): number {
    let count = 0;
    for (const read of this.accesses.reads[t] as (typeof this.accesses.reads)[number]) {
      if (read.key === key && read.from === this.latest[key]) count++;
    }
    return count;
  }

  private run(point: number): void {
    const { split } = this.known;
    const t = split ? point >> 1 : point;
    const written = this.accesses.written[t] as readonly number[];
    if (!split || (point & 1) === 0) {
      for (const { key, from } of this.accesses.reads[t] as (typeof this.accesses.reads)[number]) {
        // Wake the blocked writers as soon as only one read of this version remains, because one of those writers may
        // be the transaction that makes the last read.
        if (from === this.latest[key] && --this.unread[key]! <= 1) this.wake(key);
      }
      if (split) for (const key of written) this.holder[key] = t;
      if (split) return;
    }
    for (let i = 0; i < written.length; i++) {
      const key = written[i] as number;
      this.latest[key] = t;
      this.unread[key] = this.readsOf[(this.versions[t] as number) + i] as number;
      if (this.holder[key] === t) this.holder[key] = NOBODY;
      this.wake(key);
    }
  }

  private wake(key: number): void {
    const waiting = this.waiting[key];
    for (let woken = 0; waiting !== undefined && waiting.size > 0 && woken < WOKEN_MAX; woken++) {
      this.ready.push(waiting.pop() as number);
    }
  }
}

/** A binary min-heap of numbers. */
class Heap {
  private readonly all: number[] = [];

  get size(): number {
    return this.all.length;
  }

  push(one: number): void {
    const { all } = this;
    let at = all.push(one) - 1;
    while (at > 0) {
      const above = (at - 1) >> 1;
      if ((all[above] as number) <= one) break;
      all[at] = all[above] as number;
      at = above;
    }
    all[at] = one;
  }

  pop(): number | undefined {
    const { all } = this;
    const first = all[0];
    const last = all.pop();
    if (last === undefined || all.length === 0) return first;
    let at = 0;
    for (;;) {
      let below = 2 * at + 1;
      if (below + 1 < all.length && (all[below + 1] as number) < (all[below] as number)) below++;
      if (below >= all.length || (all[below] as number) >= last) break;
      all[at] = all[below] as number;
      at = below;
    }
    all[at] = last;
    return first;
  }
}

import type { BudgetMeter } from '../../budget.js';
import { RW, type Graph } from '../../graph/edges.js';

/**
 * The known ordering constraints between points. A point is a moment at which a transaction takes effect. Normally,
 * transaction t is the single point t. If `split` is true, it has two points: 2t for its snapshot, followed by 2t + 1
 * for its commit. A transaction that depends on t takes its snapshot after t's commit, and a transaction that missed a
 * write of t takes its snapshot before t's commit.
 */
export interface KnownOrder {
  readonly graph: Graph;
  /** A mask of the edge kinds to use. */
  readonly mask: number;
  readonly split: boolean;
}

/** The value of `reason` for a permanent edge, meaning one that does not depend on any decision made by the search. */
export const CERTAIN = -1;

/** The memory charged to the budget for each added edge. */
const ADDED_BYTES = 24;
/** Moving this many points costs one step of the budget. */
const MOVES_PER_STEP = 16;
const NONE = -1;

/** A cycle of points. */
export interface PointCycle {
  readonly points: readonly number[];
  /** The `reason` of each edge in the cycle that depends on a search decision and can therefore be retracted. */
  readonly reasons: readonly number[];
}

/**
 * Maintains a topological order of points while edges are added. If a new edge points backwards, everything reachable
 * from its target moves after its source (Marchetti-Spaccamela, Nanni and Rohnert, *Maintaining a topological order
 * under edge insertions*, 1996). Edges can be retracted at any time, because the order stays valid for the remaining
 * ones.
 */
export class MovingOrder {
  /** The position of each point. */
  readonly placeOf: Int32Array;
  /** The first position that has changed since the caller last reset this field. */
  changedFrom = 0;
  private readonly from: number[] = [];
  private readonly to: number[] = [];
  private readonly reason: number[] = [];
  private readonly alive: boolean[] = [];
  /**
   * The added edges, as one linked list per source point. `last` holds each point's newest edge, and `before` links
   * each edge to the next older one.
   */
  private readonly last: Int32Array;
  private readonly before: number[] = [];
  private readonly reachedFrom: Int32Array;
  private readonly reachedBy: Int32Array;
  private readonly round: Int32Array;
  private rounds = 0;

  /** @param at an order of the points that respects the known edges. It is updated in place. */
  constructor(
    private readonly known: KnownOrder,
    readonly at: Int32Array,
    private readonly meter: BudgetMeter,
  ) {
    const size = at.length;
    this.placeOf = new Int32Array(size);
    for (let place = 0; place < size; place++) this.placeOf[at[place] as number] = place;
    this.last = new Int32Array(size).fill(NONE);
    this.reachedFrom = new Int32Array(size);
    this.reachedBy = new Int32Array(size);
    this.round = new Int32Array(size);
  }

  /** Creates an edge and returns its number. The edge is inactive until it is passed to `enforce`. */
  add(from: number, to: number, reason: number): number {
    this.meter.memory.take(ADDED_BYTES);
    const edge = this.from.length;
    this.from.push(from);
    this.to.push(to);
    this.reason.push(reason);
    this.alive.push(false);
    this.before.push(this.last[from] as number);
    this.last[from] = edge;
    return edge;
  }

  /** Activates an edge. If it would close a cycle, returns the cycle and leaves the edge inactive. */
  enforce(edge: number): PointCycle | undefined {
    const from = this.from[edge] as number;
    const to = this.to[edge] as number;
    this.meter.spend(1);
    if ((this.placeOf[from] as number) > (this.placeOf[to] as number)) {
      if (this.reaches(to, from)) return this.cycle(to, from, edge);
      this.moveBehind(from, to);
    }
    this.alive[edge] = true;
    return undefined;
  }

  takeBack(edge: number): void {
    this.alive[edge] = false;
  }

  /**
   * Marks the points that are reachable from `start`, ignoring any that come after `end` in the order. Returns true as
   * soon as `end` is reached.
   */
  private reaches(start: number, end: number): boolean {
    const limit = this.placeOf[end] as number;
    const { graph, mask, split } = this.known;
    this.rounds++;
    const open = [start];
    this.mark(start, NONE, NONE);
    const visit = (from: number, point: number, edge: number): void => {
      if ((this.placeOf[point] as number) > limit || this.round[point] === this.rounds) return;
      this.mark(point, from, edge);
      open.push(point);
    };
    for (let i = 0; i < open.length && this.round[end] !== this.rounds; i++) {
      const point = open[i] as number;
      const node = split ? point >> 1 : point;
      const isSnapshot = split && (point & 1) === 0;
      if (isSnapshot) visit(point, point + 1, NONE);
      const stop = graph.start[node + 1] as number;
      this.meter.spend(1 + stop - (graph.start[node] as number));
      for (let at = graph.start[node] as number; at < stop; at++) {
        const kind = graph.kind[at] as number;
        if ((kind & mask) === 0 || (split && (kind === RW) !== isSnapshot)) continue;
        const next = graph.to[at] as number;
        visit(point, split ? 2 * next + (isSnapshot ? 1 : 0) : next, NONE);
      }
      for (let edge = this.last[point] as number; edge !== NONE; edge = this.before[edge] as number) {
        this.meter.spend(1);
        if (this.alive[edge] === true) visit(point, this.to[edge] as number, edge);
      }
    }
    return this.round[end] === this.rounds;
  }

  private mark(point: number, from: number, edge: number): void {
    this.round[point] = this.rounds;
    this.reachedFrom[point] = from;
    this.reachedBy[point] = edge;
  }

  private cycle(start: number, end: number, closing: number): PointCycle {
    const points: number[] = [];
    const reasons = new Set([this.reason[closing] as number]);
    for (let point = end; point !== NONE; point = this.reachedFrom[point] as number) {
      points.push(point);
      const edge = this.reachedBy[point] as number;
      if (point !== start && edge !== NONE) reasons.add(this.reason[edge] as number);
    }
    reasons.delete(CERTAIN);
    return { points: points.reverse(), reasons: [...reasons] };
  }

  /** Moves the marked points between `first` and `point` to just after `point`, keeping their relative order. */
  private moveBehind(point: number, first: number): void {
    const { at, placeOf } = this;
    const end = placeOf[point] as number;
    const moved: number[] = [];
    let free = placeOf[first] as number;
    this.changedFrom = Math.min(this.changedFrom, free);
    this.meter.spend(Math.ceil((end - free) / MOVES_PER_STEP));
    for (let place = free; place <= end; place++) {
      const one = at[place] as number;
      if (this.round[one] === this.rounds) moved.push(one);
      else {
        at[free] = one;
        placeOf[one] = free++;
      }
    }
    for (const one of moved) {
      at[free] = one;
      placeOf[one] = free++;
    }
  }
}

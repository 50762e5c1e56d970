import type { BudgetMeter } from '../budget.js';
import { RW, type Graph } from './edges.js';

/**
 * A cycle. Edge i leads from `nodes[i]` to the next node and has kind `kinds[i]` and key `keys[i]`. The last edge
 * returns to the first node.
 */
export interface Cycle {
  readonly nodes: readonly number[];
  readonly kinds: readonly number[];
  readonly keys: readonly number[];
}

/** The kind of cycle to search for. */
export interface Wanted {
  /** A mask of the kinds allowed for the first edge. */
  readonly start: number;
  /** A mask of the kinds allowed for the remaining edges. */
  readonly rest: number;
  /**
   * `apart`: the cycle has at least two anti-dependency (rw) edges, and no two of them are adjacent. `paired`: the
   * first two edges are both rw edges.
   */
  readonly pattern: 'any' | 'apart' | 'paired';
}

// Bit flags for the search state. AFTER_RW: the last edge was an rw edge. SECOND_RW: the path has an rw edge besides
// its first edge.
const AFTER_RW = 1;
const SECOND_RW = 2;

/**
 * Yields progressively shorter cycles, trying each possible first edge in graph order, so the result is deterministic.
 * Each visited edge costs one step, and the search stops when the budget is exhausted.
 *
 * @param usable selects the edges that may start a cycle. Defaults to all edges.
 */
export function* shortestCycles(
  graph: Graph,
  wanted: Wanted,
  meter: BudgetMeter,
  usable?: (from: number, to: number) => boolean,
): Generator<Cycle, void> {
  const search = new WalkSearch(graph, wanted, meter);
  let longest = Infinity;
  for (let from = 0; from < graph.nodes; from++) {
    const end = graph.start[from + 1] as number;
    for (let at = graph.start[from] as number; at < end; at++) {
      if (((graph.kind[at] as number) & wanted.start) === 0) continue;
      if (usable !== undefined && !usable(from, graph.to[at] as number)) continue;
      if (meter.out !== undefined) return;
      const cycle = search.from(from, at, longest - 1);
      if (cycle === undefined) continue;
      longest = cycle.nodes.length;
      yield cycle;
    }
  }
}

/** A breadth-first search over pairs of a node and a pattern state. */
class WalkSearch {
  private readonly states: number;
  /**
   * For each search position, the edge that reached it and the previous position. A position is encoded as node ×
   * states + state.
   */
  private readonly by: Int32Array;
  private readonly previous: Int32Array;
  private readonly round: Int32Array;
  private rounds = 0;

  constructor(
    private readonly graph: Graph,
    private readonly wanted: Wanted,
    private readonly meter: BudgetMeter,
  ) {
    this.states = wanted.pattern === 'apart' ? 4 : 1;
    const places = graph.nodes * this.states;
    this.by = new Int32Array(places);
    this.previous = new Int32Array(places);
    this.round = new Int32Array(places);
  }

  /** Finds a cycle of at most `lengthMax` edges that starts with edge `first`. */
  from(source: number, first: number, lengthMax: number): Cycle | undefined {
    const { graph, wanted, states } = this;
    this.rounds++;
    const second = graph.to[first] as number;
    const begin = second * states + (wanted.pattern === 'apart' ? AFTER_RW : 0);
    const goal = source * states + (wanted.pattern === 'apart' ? SECOND_RW : 0);
    this.round[begin] = this.rounds;
    this.by[begin] = first;
    this.previous[begin] = -1;
    let level = [begin];
    for (let length = 2; length <= lengthMax && level.length > 0; length++) {
      const next: number[] = [];
      for (const place of level) {
        const node = Math.floor(place / states);
        const end = graph.start[node + 1] as number;
        this.meter.spend(end - (graph.start[node] as number));
        for (let at = graph.start[node] as number; at < end; at++) {
          const reached = this.step(place, at, length);
          if (reached === -1 || this.round[reached] === this.rounds) continue;
          this.round[reached] = this.rounds;
          this.by[reached] = at;
          this.previous[reached] = place;
          if (reached === goal) return this.walk(source, goal);
          next.push(reached);
        }
      }
      level = next;
    }
    return undefined;
  }

  /** Returns the position that an edge leads to, or -1 if the pattern forbids the edge. */
  private step(place: number, at: number, length: number): number {
    const { graph, wanted, states } = this;
    const kind = graph.kind[at] as number;
    if ((kind & wanted.rest) === 0) return -1;
    if (wanted.pattern === 'paired' && length === 2 && kind !== RW) return -1;
    const to = graph.to[at] as number;
    if (wanted.pattern !== 'apart') return to;
    const state = place % states;
    if (kind !== RW) return to * states + (state & SECOND_RW);
    return (state & AFTER_RW) === 0 ? to * states + (AFTER_RW | SECOND_RW) : -1;
  }

  private walk(source: number, goal: number): Cycle {
    const nodes: number[] = [];
    const kinds: number[] = [];
    const keys: number[] = [];
    for (let place = goal; place !== -1; place = this.previous[place] as number) {
      const edge = this.by[place] as number;
      const before = this.previous[place] as number;
      nodes.unshift(before === -1 ? source : Math.floor(before / this.states));
      kinds.unshift(this.graph.kind[edge] as number);
      keys.unshift(this.graph.key[edge] as number);
    }
    return simple({ nodes, kinds, keys });
  }
}

/** True if no two rw edges of the cycle are adjacent. */
export function rwApart(kinds: readonly number[]): boolean {
  return kinds.every((kind, i) => kind !== RW || kinds.length === 1 || kinds[(i + 1) % kinds.length] !== RW);
}

/**
 * Reduces a closed walk to a simple cycle by splitting it at each repeated node and keeping one half. If the walk has
 * no adjacent rw edges, then at least one half has none either. A half can only gain such a pair if it both starts and
 * ends with an rw edge, and if both halves did, the original walk would already have had two adjacent rw edges.
 */
function simple(walk: Cycle): Cycle {
  const first = new Map<number, number>();
  for (const [to, node] of walk.nodes.entries()) {
    const from = first.get(node);
    if (from === undefined) {
      first.set(node, to);
      continue;
    }
    const inner = slice(walk, (i) => i >= from && i < to);
    return simple(rwApart(inner.kinds) ? inner : slice(walk, (i) => i < from || i >= to));
  }
  return walk;
}

function slice(walk: Cycle, keep: (i: number) => boolean): Cycle {
  const chosen = <T>(list: readonly T[]): T[] => list.filter((_, i) => keep(i));
  return { nodes: chosen(walk.nodes), kinds: chosen(walk.kinds), keys: chosen(walk.keys) };
}

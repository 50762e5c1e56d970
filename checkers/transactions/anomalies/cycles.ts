import type { BudgetMeter, Exhausted } from '../../budget.js';
import { rwApart, shortestCycles, type Cycle, type Wanted } from '../../graph/cycle-search.js';
import {
  components,
  EDGE_BYTES,
  EdgeList,
  NODE_BYTES,
  PROCESS,
  REALTIME,
  RW,
  subgraph,
  WR,
  WW,
  type Graph,
} from '../../graph/edges.js';
import { forbiddenAt, impliesLevel, type AnomalyName, type CycleClass, type IsolationLevel } from '../levels.js';

export interface NamedCycle {
  readonly name: AnomalyName;
  readonly cycle: Cycle;
}

interface Variant {
  readonly suffix: '' | '-process' | '-realtime';
  /** The edge kinds allowed in addition to ww, wr and rw. */
  readonly extra: number;
}

// Session order is a subset of real-time order, so the real-time variant also includes session edges.
const VARIANTS: readonly Variant[] = [
  { suffix: '', extra: 0 },
  { suffix: '-process', extra: PROCESS },
  { suffix: '-realtime', extra: PROCESS | REALTIME },
];

const CYCLES_OF_A_CLASS_MAX = 4;

/**
 * Finds the shortest cycle of each class in each strongly connected component, reporting at most four per class. A
 * class that needs session or real-time edges is searched for only if it would refute a level that is not refuted yet.
 *
 * Computing the components takes linear time. It shows whether there is any cycle, and whether there is a cycle without
 * adjacent rw edges. Finding the shortest cycle of a class is slower, because it needs a search from each of many
 * edges.
 *
 * @returns `anyCycle`, which is false if the graph is acyclic, and `ranOut`, the resource that ended a search early.
 */
export function findCycles(
  graph: Graph,
  refuted: ReadonlySet<IsolationLevel>,
  meter: BudgetMeter,
  report: (found: NamedCycle) => void,
): { readonly anyCycle: boolean; readonly ranOut: Exhausted | undefined } {
  const nothing = meter.take(graph.to.length + graph.nodes, graph.nodes * NODE_BYTES);
  if (nothing !== undefined) return { anyCycle: true, ranOut: nothing };
  const everything = WW | WR | RW | PROCESS | REALTIME;
  const found = components(graph, everything);
  let ranOut: Exhausted | undefined;
  for (const members of found) {
    const part = subgraph(graph, members, everything);
    for (const variant of VARIANTS) {
      const search = new VariantSearch(part, variant, meter, refuted, ({ name, cycle }) =>
        report({ name, cycle: { ...cycle, nodes: cycle.nodes.map((node) => members[node] as number) } }),
      );
      search.run();
      ranOut ??= search.ranOut;
    }
  }
  return { anyCycle: found.length > 0, ranOut };
}

/** Searches one strongly connected component for cycles, using only the edge kinds that the given `Variant` allows. */
class VariantSearch {
  ranOut: Exhausted | undefined;
  private readonly dependencies: number;
  private readonly found = new Map<AnomalyName, number>();

  constructor(
    private readonly graph: Graph,
    private readonly variant: Variant,
    private readonly meter: BudgetMeter,
    private readonly refuted: ReadonlySet<IsolationLevel>,
    private readonly report: (found: NamedCycle) => void,
  ) {
    this.dependencies = WW | WR | variant.extra;
  }

  run(): void {
    const { extra } = this.variant;
    this.inComponents('G0', WW | extra, { start: WW, rest: WW | extra, pattern: 'any' });
    this.inComponents('G1c', this.dependencies, { start: WR, rest: this.dependencies, pattern: 'any' });
    if (!this.open('G-single') && !this.open('G-nonadjacent') && !this.open('G2-item')) return;
    const whole = this.dependencies | RW;
    if (!this.mayLook()) return;
    for (const members of components(this.graph, whole)) this.withReads(subgraph(this.graph, members, whole), members);
  }

  private inComponents(name: CycleClass, mask: number, wanted: Wanted): void {
    if (!this.open(name) || !this.mayLook()) return;
    for (const members of components(this.graph, mask)) {
      this.shortest(name, subgraph(this.graph, members, mask), members, wanted);
    }
  }

  /**
   * Charges the budget for one pass that computes strongly connected components. Returns false if the budget is
   * exhausted.
   */
  private mayLook(): boolean {
    return this.takes(this.graph.to.length);
  }

  /**
   * Charges the budget, and returns false if there is not enough left. If too few steps remain, they are all used up so
   * that no later search can run. Without this rule, a larger budget could find fewer anomalies than a smaller one.
   */
  private takes(steps: number, bytes = 0): boolean {
    const missing = this.meter.take(steps, bytes);
    if (missing === 'steps') this.meter.spend(this.meter.left);
    this.ranOut ??= missing;
    return missing === undefined;
  }

  /** Calls `apartEdges`, or returns undefined if the budget does not allow it. */
  private apart(part: Graph): ReturnType<typeof apartEdges> {
    const bytes = 2 * part.to.length * EDGE_BYTES + 2 * part.nodes * NODE_BYTES;
    if (!this.takes(2 * part.to.length, bytes)) return undefined;
    const found = apartEdges(part);
    this.meter.memory.give(bytes);
    return found;
  }

  private withReads(part: Graph, members: readonly number[]): void {
    const whole = this.dependencies | RW;
    const inApart = this.apart(part);
    if (inApart !== undefined) {
      const single: Wanted = { start: RW, rest: this.dependencies, pattern: 'any' };
      const apart: Wanted = { start: RW, rest: whole, pattern: 'apart' };
      const found = this.open('G-single') && this.shortest('G-single', part, members, single, inApart);
      if (this.open('G-nonadjacent')) this.shortest('G-nonadjacent', part, members, apart, inApart, !found);
    }
    if (this.open('G2-item')) this.shortest('G2-item', part, members, { start: RW, rest: whole, pattern: 'paired' });
  }

  /**
   * True if it is worth searching for a cycle of this class, because finding one would rule out a level that is still
   * possible. Always true for the variant without session and real-time edges.
   */
  private open(name: CycleClass): boolean {
    if (this.variant.suffix === '') return true;
    return forbiddenAt(`${name}${this.variant.suffix}`).some(
      (level) => ![...this.refuted].some((weaker) => impliesLevel(level, weaker)),
    );
  }

  /**
   * Reports the shortest cycle of a class, and returns whether a cycle was found.
   *
   * @param orAny if true and no cycle of this class is found, report a cycle of another class that the search came
   *   across.
   */
  private shortest(
    name: CycleClass,
    part: Graph,
    members: readonly number[],
    wanted: Wanted,
    usable?: (from: number, to: number) => boolean,
    orAny = false,
  ): boolean {
    let best: NamedCycle | undefined;
    let other: NamedCycle | undefined;
    // Use only part of the remaining budget, so that one hard search does not starve the later ones.
    const share = this.meter.part({ steps: Math.ceil(this.meter.left / 4) });
    for (const cycle of shortestCycles(part, wanted, share, usable)) {
      const named = { name: nameOf(cycle), cycle };
      if (named.name.startsWith(name)) best = named;
      else other ??= named;
    }
    if (best === undefined) this.ranOut ??= share.out;
    const chosen = best ?? (orAny ? other : undefined);
    if (chosen === undefined) return false;
    const count = (this.found.get(chosen.name) ?? 0) + 1;
    this.found.set(chosen.name, count);
    if (count > CYCLES_OF_A_CLASS_MAX) return true;
    this.report({
      name: chosen.name,
      cycle: { ...chosen.cycle, nodes: chosen.cycle.nodes.map((node) => members[node] as number) },
    });
    return true;
  }
}

/**
 * Finds the rw edges that lie on a closed walk in which no two rw edges are adjacent. Returns a predicate that matches
 * those edges, or undefined if there are none. It builds a product graph whose nodes are pairs (node, whether the last
 * edge was rw), and selects the edges inside its strongly connected components.
 */
function apartEdges(part: Graph): ((from: number, to: number) => boolean) | undefined {
  const edges = new EdgeList();
  for (let node = 0; node < part.nodes; node++) {
    const end = part.start[node + 1] as number;
    for (let at = part.start[node] as number; at < end; at++) {
      const to = part.to[at] as number;
      if (part.kind[at] === RW) edges.add(2 * node, 2 * to + 1, WW, 0);
      else {
        edges.add(2 * node, 2 * to, WW, 0);
        edges.add(2 * node + 1, 2 * to, WW, 0);
      }
    }
  }
  const found = components(edges.graph(2 * part.nodes), WW);
  if (found.length === 0) return undefined;
  const component = new Int32Array(2 * part.nodes).fill(-1);
  for (const [id, members] of found.entries()) for (const member of members) component[member] = id;
  return (from, to) => component[2 * from] !== -1 && component[2 * from] === component[2 * to + 1];
}

/**
 * Classifies a simple cycle by its edges (Adya 1999; G-nonadjacent as in Elle).
 *
 * @param reasons the kinds of the edges from which the cycle's edges were derived.
 */
export function nameOf({ kinds }: Pick<Cycle, 'kinds'>, reasons: readonly number[] = []): AnomalyName {
  const has = (kind: number): boolean => kinds.includes(kind) || reasons.includes(kind);
  const suffix = has(REALTIME) ? '-realtime' : has(PROCESS) ? '-process' : '';
  return `${classOf(kinds)}${suffix}`;
}

function classOf(kinds: readonly number[]): CycleClass {
  const reads = kinds.filter((kind) => kind === RW).length;
  if (reads === 0) return kinds.includes(WR) ? 'G1c' : 'G0';
  if (reads === 1) return 'G-single';
  return rwApart(kinds) ? 'G-nonadjacent' : 'G2-item';
}

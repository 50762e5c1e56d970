import type { BudgetMeter } from '../../budget.js';
import { shortestCycles, type Cycle, type Wanted } from '../../graph/cycle-search.js';
import { EdgeList, NO_KEY, PROCESS, REALTIME, RW, WR, WW } from '../../graph/edges.js';
import type { Accesses } from '../accesses.js';
import { INITIAL } from '../dependencies.js';
import type { Sees } from '../levels.js';
import type { Pair } from '../order/replay.js';

/** An ordering between two transactions, with its justification. */
export interface Link {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  readonly key: number;
  /**
   * The justification of this link: the links from which it follows, an empty list if the history shows it directly, or
   * `assumed` if it is the assumption in one branch of a case split.
   */
  readonly why: readonly Link[] | 'assumed';
}

/** One case of a proof: an assumed order of the writers, and the cycle that shows this order to be impossible. */
export interface Case {
  readonly assumed: readonly Link[];
  readonly cycle: readonly Link[];
}

const GIVEN: readonly Link[] = [];
const DEPENDS = WW | WR | PROCESS | REALTIME;
const ALL = DEPENDS | RW;
const CASES_MAX = 8;

/** The kinds of cycle that each visibility rule forbids. They differ in how many rw edges they may contain. */
const FORBIDDEN: Readonly<Partial<Record<Sees, readonly Wanted[]>>> = {
  versions: [
    { start: DEPENDS, rest: DEPENDS, pattern: 'any' },
    { start: RW, rest: DEPENDS, pattern: 'any' },
  ],
  snapshot: [
    { start: DEPENDS, rest: DEPENDS, pattern: 'any' },
    { start: RW, rest: DEPENDS, pattern: 'any' },
    { start: RW, rest: ALL, pattern: 'apart' },
  ],
  latest: [
    { start: DEPENDS, rest: DEPENDS, pattern: 'any' },
    { start: RW, rest: DEPENDS, pattern: 'any' },
    { start: RW, rest: ALL, pattern: 'any' },
  ],
};

/**
 * Builds a readable proof that a small set of transactions has no commit order. It derives write orders and
 * anti-dependencies from the known links until a cycle appears. If no cycle appears, it picks two writers and considers
 * each of their two orders as a separate case.
 */
export class OrderProof {
  private readonly nodes: number;
  /** The writers of each key. */
  private readonly writers: readonly (readonly number[])[];

  /**
   * @param given the links known in advance: session order, real-time order and, for lists, the order of the appends.
   */
  constructor(
    private readonly accesses: Accesses,
    private readonly given: readonly Link[],
    private readonly sees: Sees,
    keys: number,
    private readonly meter: BudgetMeter,
  ) {
    this.nodes = accesses.written.length;
    const writers: number[][] = Array.from({ length: keys }, () => []);
    for (const [t, written] of accesses.written.entries()) for (const key of written) writers[key]?.push(t);
    this.writers = writers;
  }

  /**
   * Returns a proof with as few cases as possible. Returns undefined if the proof would need more than `CASES_MAX`
   * cases, or if the budget runs out.
   */
  cases(): readonly Case[] | undefined {
    const links = [...this.given];
    for (const [to, reads] of this.accesses.reads.entries()) {
      for (const { from, key } of reads) {
        if (from !== INITIAL) links.push({ from, to, kind: WR, key, why: GIVEN });
        else this.addMissed(links, to, this.writers[key] as readonly number[], key, GIVEN);
      }
    }
    for (let most = 1; most <= CASES_MAX; most++) {
      const found = this.prove(links, [], most);
      if (found !== undefined || this.meter.out !== undefined) return found;
    }
    return undefined;
  }

  private prove(known: readonly Link[], assumed: readonly Link[], most: number): readonly Case[] | undefined {
    const links = [...known];
    this.saturate(links, false);
    // Try direct dependencies first, because they are easier to follow than arguments about visibility.
    const open = this.cycle(links) === undefined ? this.saturate(links, true) : [];
    const cycle = this.cycle(links);
    if (cycle !== undefined) return [{ assumed, cycle }];
    if (most === 1) return undefined;
    for (const [a, b, key] of open) {
      for (let first = 1; first < most; first++) {
        if (this.meter.out !== undefined) return undefined;
        const one = this.assume(links, assumed, [a, b], key, first);
        const other = one && this.assume(links, assumed, [b, a], key, most - one.length);
        if (one !== undefined) {
          if (other !== undefined) return [...one, ...other];
          break;
        }
      }
    }
    return undefined;
  }

  private assume(
    links: readonly Link[],
    assumed: readonly Link[],
    [from, to]: Pair,
    key: number,
    most: number,
  ): readonly Case[] | undefined {
    const link: Link = { from, to, kind: WW, key, why: 'assumed' };
    const more = [...links, link];
    this.addOverwritten(more, link);
    return this.prove(more, [...assumed, link], most);
  }

  /** Adds all links that follow from the dependencies. Returns the pairs of writers whose order is still unknown. */
  private saturate(links: Link[], mustSee: boolean): (readonly [number, number, number])[] {
    for (;;) {
      const before = links.length;
      const open: [number, number, number][] = [];
      const ways = Array.from({ length: this.nodes }, (_, from) => this.waysFrom(links, from));
      for (const [key, writers] of this.writers.entries()) {
        for (const [i, a] of writers.entries()) {
          for (const b of writers.slice(i + 1)) {
            if (links.some((link) => link.kind === WW && link.key === key && isBetween(link, a, b))) continue;
            const link = this.ordered(ways, a, b, key, mustSee) ?? this.ordered(ways, b, a, key, mustSee);
            if (link === undefined) open.push([a, b, key]);
            else {
              links.push(link);
              this.addOverwritten(links, link);
            }
          }
        }
      }
      if (links.length === before) return open;
    }
  }

  /**
   * Returns a ww link if transaction `from` must have written the key before transaction `to`. This is the case if `to`
   * depends on `from`. If `mustSee` is set, it is also the case when some transaction depends on `from` but read the
   * value that `to` wrote.
   */
  private ordered(
    ways: readonly Map<number, readonly Link[]>[],
    from: number,
    to: number,
    key: number,
    mustSee: boolean,
  ): Link | undefined {
    const way = ways[from]?.get(to);
    if (way !== undefined) return { from, to, kind: WW, key, why: way };
    for (const reader of mustSee ? this.accesses.readersOf(key, to) : []) {
      const seen = reader === from ? undefined : ways[from]?.get(reader);
      if (seen !== undefined)
        return { from, to, kind: WW, key, why: [...seen, { from: to, to: reader, kind: WR, key, why: GIVEN }] };
    }
    return undefined;
  }

  private addOverwritten(links: Link[], link: Link): void {
    for (const reader of this.accesses.readersOf(link.key, link.from))
      this.addMissed(links, reader, [link.to], link.key, [link]);
  }

  private addMissed(links: Link[], reader: number, writers: readonly number[], key: number, why: Link['why']): void {
    for (const to of writers) if (to !== reader) links.push({ from: reader, to, kind: RW, key, why });
  }

  /** Returns the shortest dependency path to every transaction reachable from `from`. */
  private waysFrom(links: readonly Link[], from: number): Map<number, readonly Link[]> {
    const ways = new Map<number, readonly Link[]>([[from, []]]);
    for (const [node, way] of ways) {
      this.meter.spend(links.length);
      for (const link of links) {
        if (link.from === node && link.kind !== RW && !ways.has(link.to)) ways.set(link.to, [...way, link]);
      }
    }
    ways.delete(from);
    return ways;
  }

  private cycle(links: readonly Link[]): readonly Link[] | undefined {
    const edges = new EdgeList();
    for (const { from, to, kind, key } of links) edges.add(from, to, kind, key);
    const graph = edges.graph(this.nodes);
    let best: Cycle | undefined;
    for (const wanted of FORBIDDEN[this.sees] ?? []) {
      const found = [...shortestCycles(graph, wanted, this.meter)].at(-1);
      if (found !== undefined && (best === undefined || found.nodes.length < best.nodes.length)) best = found;
    }
    return best?.nodes.map((from, i) => {
      const to = (best.nodes[i + 1] ?? best.nodes[0]) as number;
      const [kind, key] = [best.kinds[i], best.keys[i]];
      return links.find(
        (link) => link.from === from && link.to === to && link.kind === kind && link.key === key,
      ) as Link;
    });
  }
}

function isBetween({ from, to }: Link, a: number, b: number): boolean {
  return (from === a && to === b) || (from === b && to === a);
}

export function inTime(from: number, to: number, kind: typeof PROCESS | typeof REALTIME): Link {
  return { from, to, kind, key: NO_KEY, why: GIVEN };
}

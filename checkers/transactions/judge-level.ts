import type { Allowance, Exhausted } from '../budget.js';
import { EdgeList, PROCESS, REALTIME, RW, WR, WW, type Graph } from '../graph/edges.js';
import type { Accesses } from './accesses.js';
import type { FoundCircle } from './commit-reasons.js';
import type { CommitOrder } from './commit-order.js';
import { CommitSearch, type Searched } from './commit-search.js';
import type { Dependencies } from './dependencies.js';
import { firstOrder } from './first-order.js';
import { inferOrder } from './inferred-order.js';
import { timeOfKeys } from './key-time.js';
import { guaranteeOf, type Guarantee, type IsolationLevel } from './levels.js';
import { LikelyOrder } from './likely-order.js';
import type { KnownOrder } from './moving-order.js';
import type { Table } from './table.js';
import type { TransactionKind } from './transaction.js';
import { uncommittedOrder } from './uncommitted-order.js';
import { addVersionTimes } from './version-time.js';

/**
 * The result for one level: a commit order that proves it, a refutation by a cycle or by the search, or the exhausted
 * resource.
 */
export type Judged =
  | { readonly verdict: 'ok'; readonly certificate: CommitOrder }
  | { readonly verdict: 'violation'; readonly circle?: FoundCircle; readonly shownBy?: readonly number[] }
  | { readonly verdict: 'undecided'; readonly unjudged: Exhausted };

/** The results of the anomaly analysis. */
export interface Looked {
  readonly kind: TransactionKind;
  readonly table: Table;
  readonly dependencies: Dependencies;
  readonly accesses: Accesses;
  /** All known dependencies, including session order and real time. */
  readonly graph: Graph;
}

/** The approximate memory per transaction in a search, for the order of points and the reads and writes. */
const TRANSACTION_BYTES = 160;

/** Checks isolation levels by searching for a commit order that proves them. */
export class LevelJudge {
  /** Caches results by guarantee, because some levels differ only in name. */
  private readonly known = new Map<string, Judged>();
  private timed: Graph | undefined;

  constructor(private readonly looked: Looked) {}

  /** @param level a level that the anomalies found so far do not refute. */
  judge(level: IsolationLevel, allowance: Allowance): Judged {
    const { sees, keeps } = guaranteeOf(level);
    const promise = `${sees}, ${keeps}`;
    const known = this.known.get(promise);
    if (known !== undefined && known.verdict !== 'undecided') return known;
    const judged = this.judgeAnew({ sees, keeps }, allowance);
    this.known.set(promise, judged);
    return judged;
  }

  private judgeAnew(guarantee: Guarantee, allowance: Allowance): Judged {
    const { table, dependencies, accesses, kind } = this.looked;
    const noRoom = allowance.take(table.transactions.length, table.transactions.length * TRANSACTION_BYTES);
    if (noRoom !== undefined) return { verdict: 'undecided', unjudged: noRoom };
    const { sees } = guarantee;
    if (sees === 'latest' || sees === 'snapshot' || sees === 'versions') return this.search(guarantee, allowance);
    const found =
      sees === 'anything'
        ? uncommittedOrder(table, kind, guarantee.keeps)
        : inferOrder(table, dependencies, accesses, guarantee, allowance);
    if ('ranOut' in found) return { verdict: 'undecided', unjudged: found.ranOut };
    if ('circle' in found) return { verdict: 'violation', circle: found.circle };
    return { verdict: 'ok', certificate: { order: this.idsOf(found.order) } };
  }

  private search({ sees, keeps }: Guarantee, allowance: Allowance): Judged {
    const { graph, table, kind } = this.looked;
    const { transactions } = table;
    const time = keeps === 'sessions' ? PROCESS : keeps === 'real time' ? PROCESS | REALTIME : 0;
    const mask = WW | WR | (sees === 'versions' ? 0 : RW) | time;
    const known: KnownOrder = { graph, mask, split: sees === 'snapshot' };
    const missing = allowance.take(graph.to.length);
    if (missing !== undefined) return { verdict: 'undecided', unjudged: missing };
    // A list reveals every append that a read missed, so any topological order of the dependencies explains the reads.
    const isKnown = kind === 'list-append' && sees === 'latest' && keeps !== 'real time of keys';
    const first = isKnown ? firstOrder(known, transactions) : this.likely(known, allowance);
    // The dependencies have a cycle, which the anomaly search would have reported had it not run out of steps.
    if (first === undefined) return { verdict: 'undecided', unjudged: 'steps' };
    const found: Searched = isKnown ? { order: first } : this.searchFrom(known, first, keeps, allowance);
    if ('ranOut' in found) return { verdict: 'undecided', unjudged: found.ranOut };
    if ('refutedBy' in found) return { verdict: 'violation', shownBy: found.refutedBy };
    return {
      verdict: 'ok',
      certificate: known.split ? this.withSnapshots(found.order) : { order: this.idsOf(found.order) },
    };
  }

  /**
   * Guesses an initial order. Most stores respect real time even when they do not promise to, so that is tried first.
   */
  private likely(known: KnownOrder, allowance: Allowance): Int32Array | undefined {
    const { table, accesses } = this.looked;
    const order = (mask: number, hints?: Graph): Int32Array | undefined =>
      new LikelyOrder({ ...known, mask }, hints, table.transactions, accesses, table.keys.length, allowance).find();
    return order(known.mask | RW | PROCESS | REALTIME, this.versionTimes) ?? order(known.mask);
  }

  private get versionTimes(): Graph {
    if (this.timed === undefined) {
      const { table, accesses } = this.looked;
      const edges = new EdgeList();
      addVersionTimes(table, accesses, edges);
      this.timed = edges.graph(table.transactions.length);
    }
    return this.timed;
  }

  private searchFrom(known: KnownOrder, first: Int32Array, keeps: Guarantee['keeps'], allowance: Allowance): Searched {
    const { table, accesses } = this.looked;
    const { transactions, keys } = table;
    const times = keeps === 'real time of keys' ? timeOfKeys(table, accesses) : [];
    return new CommitSearch({ transactions, accesses, keys: keys.length, known, times }, first, allowance).run();
  }

  private idsOf(order: Int32Array): number[] {
    const { table } = this.looked;
    const ids: number[] = [];
    for (const t of order) if (table.tookEffect(t)) ids.push(table.transaction(t).id);
    return ids;
  }

  private withSnapshots(points: Int32Array): CommitOrder {
    const { table } = this.looked;
    const order: number[] = [];
    const snapshots: number[] = [];
    const taken = new Int32Array(table.transactions.length);
    for (const point of points) {
      const t = point >> 1;
      if (!table.tookEffect(t)) continue;
      if ((point & 1) === 0) taken[t] = order.length;
      else {
        order.push(table.transaction(t).id);
        snapshots.push(taken[t] as number);
      }
    }
    return { order, snapshots };
  }
}

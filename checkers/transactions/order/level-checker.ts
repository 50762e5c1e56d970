import type { BudgetMeter, Exhausted } from '../../budget.js';
import { EdgeList, PROCESS, REALTIME, RW, WR, WW, type Graph } from '../../graph/edges.js';
import type { Accesses } from '../accesses.js';
import type { FoundCycle } from '../explain/commit-reasons.js';
import type { CommitOrder } from '../certificate/commit-order.js';
import { CommitSearch, type Searched } from './commit-search.js';
import type { Dependencies } from '../dependencies.js';
import { firstOrder } from './first-order.js';
import { inferOrder } from './inferred-order.js';
import { timeOfKeys } from './key-time.js';
import { guaranteeOf, type Guarantee, type IsolationLevel } from '../levels.js';
import { LikelyOrder } from './likely-order.js';
import type { KnownOrder } from './moving-order.js';
import type { Table } from '../table.js';
import type { TransactionKind } from '../transaction.js';
import { uncommittedOrder } from './uncommitted-order.js';
import { addVersionTimes } from './version-time.js';

/**
 * The result for one level. This is a commit order that proves the level, or a violation (shown by a cycle or by an
 * exhaustive search), or the resource that ran out.
 */
export type LevelOutcome =
  | { readonly verdict: 'ok'; readonly certificate: CommitOrder }
  | { readonly verdict: 'violation'; readonly cycle?: FoundCycle; readonly shownBy?: readonly number[] }
  | { readonly verdict: 'undecided'; readonly unjudged: Exhausted };

/** The results of the anomaly analysis. */
export interface Analysed {
  readonly kind: TransactionKind;
  readonly table: Table;
  readonly dependencies: Dependencies;
  readonly accesses: Accesses;
  /** All known dependencies, including session order and real time. */
  readonly graph: Graph;
}

/**
 * The approximate memory that a search needs per transaction, in bytes. It covers the transaction's position in the
 * order, and its reads and writes.
 */
const TRANSACTION_BYTES = 160;

/** Checks isolation levels by searching for a commit order that proves them. */
export class LevelChecker {
  /**
   * Results are cached by the guarantee that a level makes, because some levels with different names make the same
   * guarantee.
   */
  private readonly known = new Map<string, LevelOutcome>();
  private timed: Graph | undefined;

  constructor(private readonly analysed: Analysed) {}

  /**
   * Searches for a commit order that proves a level.
   *
   * @param level a level that is not refuted by any anomaly found so far.
   */
  judge(level: IsolationLevel, meter: BudgetMeter): LevelOutcome {
    const { sees, keeps } = guaranteeOf(level);
    const promise = `${sees}, ${keeps}`;
    const known = this.known.get(promise);
    if (known !== undefined && known.verdict !== 'undecided') return known;
    const judged = this.checkGuarantee({ sees, keeps }, meter);
    this.known.set(promise, judged);
    return judged;
  }

  private checkGuarantee(guarantee: Guarantee, meter: BudgetMeter): LevelOutcome {
    const { table, dependencies, accesses, kind } = this.analysed;
    const exceeded = meter.take(table.transactions.length, table.transactions.length * TRANSACTION_BYTES);
    if (exceeded !== undefined) return { verdict: 'undecided', unjudged: exceeded };
    const { sees } = guarantee;
    if (sees === 'latest' || sees === 'snapshot' || sees === 'versions') return this.search(guarantee, meter);
    const found =
      sees === 'anything'
        ? uncommittedOrder(table, kind, guarantee.keeps)
        : inferOrder(table, dependencies, accesses, guarantee, meter);
    if ('ranOut' in found) return { verdict: 'undecided', unjudged: found.ranOut };
    if ('cycle' in found) return { verdict: 'violation', cycle: found.cycle };
    return { verdict: 'ok', certificate: { order: this.idsOf(found.order) } };
  }

  private search({ sees, keeps }: Guarantee, meter: BudgetMeter): LevelOutcome {
    const { graph, table, kind } = this.analysed;
    const { transactions } = table;
    const time = keeps === 'sessions' ? PROCESS : keeps === 'real time' ? PROCESS | REALTIME : 0;
    const mask = WW | WR | (sees === 'versions' ? 0 : RW) | time;
    const known: KnownOrder = { graph, mask, split: sees === 'snapshot' };
    const missing = meter.take(graph.to.length);
    if (missing !== undefined) return { verdict: 'undecided', unjudged: missing };
    // Reading a list reveals exactly which appends the reader missed. All dependencies are therefore known, and any
    // topological order of the dependency graph explains the reads.
    const isKnown = kind === 'list-append' && sees === 'latest' && keeps !== 'real time of keys';
    const first = isKnown ? firstOrder(known, transactions) : this.likely(known, meter);
    // The dependencies contain a cycle. The anomaly search did not report it, so that search must have run out of
    // steps.
    if (first === undefined) return { verdict: 'undecided', unjudged: 'steps' };
    const found: Searched = isKnown ? { order: first } : this.searchFrom(known, first, keeps, meter);
    if ('ranOut' in found) return { verdict: 'undecided', unjudged: found.ranOut };
    if ('refutedBy' in found) return { verdict: 'violation', shownBy: found.refutedBy };
    return {
      verdict: 'ok',
      certificate: known.split ? this.withSnapshots(found.order) : { order: this.idsOf(found.order) },
    };
  }

  /**
   * Guesses an initial order. Most stores respect real time even when they do not promise to, so an order that respects
   * real time is tried first.
   */
  private likely(known: KnownOrder, meter: BudgetMeter): Int32Array | undefined {
    const { table, accesses } = this.analysed;
    const order = (mask: number, hints?: Graph): Int32Array | undefined =>
      new LikelyOrder({ ...known, mask }, hints, table.transactions, accesses, table.keys.length, meter).find();
    return order(known.mask | RW | PROCESS | REALTIME, this.versionTimes) ?? order(known.mask);
  }

  private get versionTimes(): Graph {
    if (this.timed === undefined) {
      const { table, accesses } = this.analysed;
      const edges = new EdgeList();
      addVersionTimes(table, accesses, edges);
      this.timed = edges.graph(table.transactions.length);
    }
    return this.timed;
  }

  private searchFrom(known: KnownOrder, first: Int32Array, keeps: Guarantee['keeps'], meter: BudgetMeter): Searched {
    const { table, accesses } = this.analysed;
    const { transactions, keys } = table;
    const times = keeps === 'real time of keys' ? timeOfKeys(table, accesses) : [];
    return new CommitSearch({ transactions, accesses, keys: keys.length, known, times }, first, meter).run();
  }

  private idsOf(order: Int32Array): number[] {
    const { table } = this.analysed;
    const ids: number[] = [];
    for (const t of order) if (table.tookEffect(t)) ids.push(table.transaction(t).id);
    return ids;
  }

  private withSnapshots(points: Int32Array): CommitOrder {
    const { table } = this.analysed;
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

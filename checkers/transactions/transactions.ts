import type { History, Value } from '../../engine/history.js';
import { bySimplicity, type Anomaly } from './anomaly.js';
import { BudgetMeter, DEFAULT_BUDGET, type Budget, type Exhausted, type Spent } from '../budget.js';
import type { CommitOrder } from './certificate/commit-order.js';
import { Analysis } from './analysis.js';
import {
  countsTime,
  impliesLevel,
  LEVELS,
  standing,
  UnknownLevelError,
  type AnomalyName,
  type IsolationLevel,
  type Standing,
} from './levels.js';
import type { IsolationVerdict } from './isolation-verdicts.js';
import { explainMissingOrders } from './explain/missing-order.js';
import { transactionsFrom } from './initial-values.js';
import type { Phenomenon } from './phenomena.js';
import type { TransactionKind } from './transaction.js';

/** The options of `transactions`. */
export interface TransactionOptions {
  /** The data type of the keys. The default, `auto`, infers it from the `append` and `w` steps. */
  readonly kind?: TransactionKind | 'auto';
  /** The isolation level to check, or `all`. Defaults to `strict-serializable`. */
  readonly consistency?: IsolationLevel | 'all';
  /** For registers: the initial value, or a function that returns it for each key. Defaults to null. */
  readonly initial?: Value | ((key: Value) => Value) | undefined;
  /** For registers: assume that each key is linearizable, so that real time also orders its versions. */
  readonly linearizableKeys?: boolean;
  /**
   * Set to false if the event order is only meaningful within each process. Levels that depend on real time are then
   * left out.
   */
  readonly hasTimes?: boolean;
  /** Limits for the whole check. Omitted limits come from `DEFAULT_BUDGET`. */
  readonly budget?: Partial<Budget>;
  /** Polled every few thousand steps. Return true to cancel the check. */
  readonly shouldStop?: () => boolean;
}

/** The size of the dependency graph, which may be incomplete if the budget ran out. */
export interface GraphTaken {
  readonly transactions: number;
  readonly edges: number;
  /** False if some edges did not fit in the memory budget. */
  readonly complete: boolean;
}

/** The result of `transactions`. */
export interface TransactionsResult extends Standing, Spent {
  /**
   * The verdict for the requested level. `undecided` means that the budget ran out before the level was proved or
   * refuted.
   */
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** The level that was requested. */
  readonly consistency: IsolationLevel | 'all';
  /** The verdict of every level, strongest first. */
  readonly levels: readonly IsolationVerdict[];
  readonly kind: TransactionKind;
  /**
   * The number of transactions that took effect: the committed ones, and the indeterminate ones whose writes were read.
   */
  readonly transactions: number;
  /**
   * Examples of every anomaly found, including anomalies that the requested level allows. Only a few examples are kept
   * for each anomaly name.
   */
  readonly anomalies: readonly Anomaly[];
  /** The number of occurrences of each anomaly. */
  readonly counts: Readonly<Partial<Record<AnomalyName, number>>>;
  /** The number of occurrences of each SQL phenomenon. */
  readonly phenomena: Readonly<Record<Phenomenon, number>>;
  /** The assumptions made, one sentence each. */
  readonly assumptions: readonly string[];
  /** The size of the graph of dependencies, session order and real time. */
  readonly graph: GraphTaken;
  /** A commit order that proves the requested level. */
  readonly certificate?: CommitOrder;
  /** The resource that ran out before a requested level was decided. */
  readonly exhausted?: Exhausted;
}

/** True if the anomaly refutes the requested level. */
export function breaks({ refutes }: Pick<Anomaly, 'refutes'>, asked: IsolationLevel | 'all'): boolean {
  return refutes.some((weaker) => asked === 'all' || impliesLevel(asked, weaker));
}

/**
 * Checks the isolation of a history of transactions. Like Elle (Kingsbury and Alvaro, VLDB 2020), it first looks for
 * anomalies, most of which are dependency cycles (Adya 1999). It then searches for a commit order that explains every
 * read. An `ok` result has that order as its `certificate`, and a `violation` lists the anomalies.
 *
 * Each operation is one transaction whose value lists its steps: `['append', 'x', 1]`, `['w', 'x', 1]` or `['r', 'x',
 * null]`. Each value may be written to a key only once.
 *
 * @throws HistoryError if the history is not well-formed or breaks these rules.
 * @throws UnknownLevelError if `options.consistency` is not an isolation level.
 * @example
 * ```ts
 * import { readHistory, transactions } from 'splitbrain/checkers';
 *
 * // Write skew: each transaction misses the other's append.
 * const { history } = readHistory(`
 * {:type :invoke, :process 0, :f :txn, :value [[:r :x nil] [:append :y 1]]}
 * {:type :invoke, :process 1, :f :txn, :value [[:r :y nil] [:append :x 2]]}
 * {:type :ok, :process 0, :f :txn, :value [[:r :x nil] [:append :y 1]]}
 * {:type :ok, :process 1, :f :txn, :value [[:r :y nil] [:append :x 2]]}
 * `);
 * transactions(history, { consistency: 'serializable' }).verdict; // => "violation"
 * transactions(history, { consistency: 'snapshot-isolation' }).verdict; // => "ok"
 * ```
 */
export function transactions(history: History, options: TransactionOptions = {}): TransactionsResult {
  const consistency = options.consistency ?? 'strict-serializable';
  if (consistency !== 'all' && !LEVELS.includes(consistency)) throw new UnknownLevelError(consistency);
  const { kind, transactions: all } = transactionsFrom(history, options.kind ?? 'auto', options.initial);
  const meter = new BudgetMeter({ ...DEFAULT_BUDGET, ...options.budget }, options.shouldStop);
  const linearizableKeys = options.linearizableKeys === true;
  const analysis = new Analysis(all, kind, { linearizableKeys }, meter, options.shouldStop);
  analysis.checkLevels(consistency);
  explainMissingOrders(analysis, { linearizableKeys }, meter);
  analysis.release();
  const { table, findings, dependencies } = analysis;
  const known = options.hasTimes === false ? LEVELS.filter((level) => !countsTime(level)) : LEVELS;
  const anomalies = findings.anomalies
    .filter(({ refutes }) => refutes.length === 0 || refutes.some((level) => known.includes(level)))
    .sort(bySimplicity);
  const counts = [...findings.counts].filter(([name]) => options.hasTimes !== false || !name.endsWith('-realtime'));
  const levels = analysis.verdicts.rows(anomalies).filter(({ level }) => known.includes(level));
  const { verdict, unjudged } = verdictAbout(levels, consistency);
  const certificate = levels.find(({ level }) => level === consistency)?.certificate;
  return {
    verdict,
    consistency,
    levels,
    kind,
    transactions: all.reduce((sum, _, t) => sum + (table.tookEffect(t) ? 1 : 0), 0),
    anomalies,
    counts: Object.fromEntries(counts),
    ...standing(findings.refuted, known),
    phenomena: findings.phenomena(),
    assumptions: dependencies.assumptions,
    graph: { transactions: all.length, edges: analysis.edgeCount, complete: analysis.isWhole },
    ...meter.spent,
    ...(certificate !== undefined && { certificate }),
    ...(unjudged !== undefined && unjudged !== 'not asked for' && { exhausted: unjudged }),
  };
}

function verdictAbout(
  levels: readonly IsolationVerdict[],
  asked: IsolationLevel | 'all',
): { verdict: IsolationVerdict['verdict']; unjudged: IsolationVerdict['unjudged'] } {
  const about = asked === 'all' ? levels : levels.filter(({ level }) => level === asked);
  const broken = about.some(({ verdict }) => verdict === 'violation');
  const open = about.find(({ verdict }) => verdict === 'undecided');
  return {
    verdict: broken ? 'violation' : open === undefined ? 'ok' : 'undecided',
    unjudged: open?.unjudged,
  };
}

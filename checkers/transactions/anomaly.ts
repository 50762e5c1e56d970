import type { ProcessId, Value } from '../../engine/history.js';
import type { Micros } from '../../engine/time.js';
import { showValue } from '../values.js';
import { forbiddenAt, type AnomalyName, type IsolationLevel } from './levels.js';
import { describePhenomena, PHENOMENA, phenomenonOf, type Phenomenon } from './phenomena.js';
import type { Table } from './table.js';
import { textOf } from './transaction.js';

/** A transaction as it appears in evidence. It is plain data, with enough detail to draw it. */
export interface ShownTransaction {
  /** The `index` of its invocation. */
  readonly id: number;
  /** The name used in messages, such as `T4`. */
  readonly name: string;
  readonly process: ProcessId;
  readonly node?: string;
  /** The steps, such as `r x = [1], append y 2`. */
  readonly text: string;
  readonly outcome: 'ok' | 'failed' | 'unknown';
  /** The history position of the invocation. */
  readonly call: number;
  /** The history position of the completion, or null if the outcome is unknown. */
  readonly return: number | null;
  /** The time of the invocation, in microseconds. */
  readonly invokedAt: Micros;
  /** The time of the completion in microseconds, or null if the outcome is unknown. */
  readonly returnedAt: Micros | null;
}

/** One edge of a dependency cycle: `from` must precede `to`. */
export interface CycleStep {
  /** The `id` of the source transaction. */
  readonly from: number;
  /** The `id` of the target transaction. */
  readonly to: number;
  /**
   * `ww`: `to` overwrote a write of `from`. `wr`: `to` read a write of `from`. `rw`: `from` missed a write of `to`.
   * `process`: session order. `realtime`: `from` completed before `to` began.
   */
  readonly type: 'ww' | 'wr' | 'rw' | 'process' | 'realtime';
  /** The key of a `ww`, `wr` or `rw` edge. */
  readonly key?: Value;
  /** The reason for the edge, such as `T4 read x = [1] without T2's append of 2`. */
  readonly says: string;
}

/** One anomaly found in a history of transactions, with its evidence. */
export interface Anomaly {
  readonly name: AnomalyName;
  /** The common textbook name, if it differs from `name`. */
  readonly alias?: string;
  /** The name in the SQL standard or in Berenson et al.'s critique of it (1995), such as `write skew (A5B)`. */
  readonly sql?: string;
  /** The codes of the phenomena in `sql`. */
  readonly phenomena: readonly Phenomenon[];
  /** A description of what happened, with the values involved. */
  readonly says: string;
  /** The weakest isolation levels that this anomaly violates. */
  readonly refutes: readonly IsolationLevel[];
  readonly key?: Value;
  /** The transactions involved. */
  readonly transactions: readonly ShownTransaction[];
  /**
   * The edges of the cycle, or an empty list if the anomaly is not a cycle. The last edge ends where the first begins.
   */
  readonly cycle: readonly CycleStep[];
  /**
   * Present if the order of some writes is unknown and every possible order leads to a cycle. The list has one entry
   * for each possible order.
   */
  readonly cases?: readonly RefutedCase[];
}

export interface RefutedCase {
  /** The assumption for this case, such as `T0 committed before T1`. */
  readonly assumed: string;
  readonly cycle: readonly CycleStep[];
}

/** The alias of a `G0-realtime` in which a list has gone on without an acknowledged append. */
export const LOST_APPEND = 'lost append';

const SHOWN_MAX = 4;

/**
 * Collects anomalies. For each type of anomaly, it counts all occurrences and keeps a few examples, preferring those
 * that involve few transactions.
 */
export class Findings {
  readonly counts = new Map<AnomalyName, number>();
  readonly refuted = new Set<IsolationLevel>();
  readonly anomalies: Anomaly[] = [];
  private readonly seen = new Map<Phenomenon, number>();

  constructor(private readonly table: Table) {}

  /**
   * Records one occurrence of an anomaly.
   *
   * @param involved the indices of the transactions.
   * @param says builds the description. It is called only if the anomaly is kept as an example.
   */
  add(
    name: AnomalyName,
    involved: readonly number[],
    says: () => string,
    more: {
      key?: Value;
      cycle?: readonly CycleStep[];
      alias?: string | undefined;
      phenomena?: readonly Phenomenon[];
      refutes?: readonly IsolationLevel[];
      cases?: readonly RefutedCase[];
    } = {},
  ): void {
    const refutes = more.refutes ?? forbiddenAt(name);
    const phenomena = more.phenomena ?? phenomenonOf(name);
    const isNew = refutes.some((level) => !this.refuted.has(level));
    for (const level of refutes) this.refuted.add(level);
    for (const one of phenomena) this.seen.set(one, (this.seen.get(one) ?? 0) + 1);
    const count = (this.counts.get(name) ?? 0) + 1;
    this.counts.set(name, count);
    const at = this.placeFor(name, count, isNew, involved.length, refutes);
    if (at === undefined) return;
    const sql = describePhenomena(phenomena);
    this.anomalies[at] = {
      name,
      ...(more.alias !== undefined && { alias: more.alias }),
      ...(sql !== '' && { sql }),
      phenomena,
      says: says(),
      refutes,
      ...(more.key !== undefined && { key: more.key }),
      transactions: [...new Set(involved)].map((t) => shown(this.table, t)),
      cycle: more.cycle ?? [],
      ...(more.cases !== undefined && { cases: more.cases }),
    };
  }

  /** Records that an existing anomaly violates additional levels. Returns false if there is no such anomaly. */
  refuteMore(name: AnomalyName, says: string, levels: readonly IsolationLevel[]): boolean {
    const at = this.anomalies.findIndex((one) => one.name === name && one.says === says);
    const found = this.anomalies[at];
    if (found === undefined) return false;
    this.anomalies[at] = { ...found, refutes: [...new Set([...found.refutes, ...levels])] };
    for (const level of levels) this.refuted.add(level);
    return true;
  }

  /**
   * Returns the index at which to store an example of an anomaly, or undefined to discard it. Once there are enough
   * examples of one type, a new example can replace a stored one that involves more transactions. It does so only if it
   * violates every isolation level that the stored example violates.
   */
  private placeFor(
    name: AnomalyName,
    count: number,
    isNew: boolean,
    size: number,
    refutes: readonly IsolationLevel[],
  ): number | undefined {
    if (count <= SHOWN_MAX || isNew) return this.anomalies.length;
    const larger = this.anomalies.findIndex(
      (one) => one.name === name && sizeOf(one) > size && one.refutes.every((level) => refutes.includes(level)),
    );
    return larger === -1 ? undefined : larger;
  }

  /** Returns how often each SQL phenomenon was found. */
  phenomena(): Readonly<Record<Phenomenon, number>> {
    return Object.fromEntries(PHENOMENA.map((one) => [one, this.seen.get(one) ?? 0])) as Record<Phenomenon, number>;
  }
}

function shown(table: Table, t: number): ShownTransaction {
  const transaction = table.transaction(t);
  return {
    id: transaction.id,
    name: table.nameOf(t),
    process: transaction.process,
    ...(transaction.node !== undefined && { node: transaction.node }),
    text: transaction.operations
      .map((step) => (step.f === 'r' && transaction.outcome !== 'ok' ? `r ${showValue(step.key)}` : textOf(step)))
      .join(', '),
    outcome: transaction.outcome,
    call: transaction.call,
    return: transaction.return === Infinity ? null : transaction.return,
    invokedAt: transaction.invokedAt,
    returnedAt: transaction.returnedAt ?? null,
  };
}

export function sizeOf({ cycle, transactions }: Pick<Anomaly, 'cycle' | 'transactions'>): number {
  return Math.max(cycle.length, transactions.length);
}

/** Orders anomalies for a reader. A lost append comes first among the smallest, because it causes many of the others. */
export function bySimplicity(a: Anomaly, b: Anomaly): number {
  return proofSizeOf(a) - proofSizeOf(b) || Number(b.alias === LOST_APPEND) - Number(a.alias === LOST_APPEND);
}

/** Counts the transactions that prove an anomaly. A cycle of writes also needs a reader that reveals their order. */
function proofSizeOf(anomaly: Anomaly): number {
  if (anomaly.alias === LOST_APPEND) return anomaly.cycle.length;
  return sizeOf(anomaly) + (anomaly.name === 'G0' ? 1 : 0);
}

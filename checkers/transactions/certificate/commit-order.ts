import type { History, Value } from '../../../engine/history.js';
import { partitionPoint } from '../../partition-point.js';
import { ValueMap } from '../../value-map.js';
import { transactionsFrom } from '../initial-values.js';
import { guaranteeOf, type Guarantee, type IsolationLevel } from '../levels.js';
import type { Transaction, TransactionKind } from '../transaction.js';
import { INITIAL, VersionsInOrder, type ReadInOrder } from './versions-in-order.js';

/** A commit order that proves an isolation level: replaying it reproduces the result of every read. */
export interface CommitOrder {
  /** The `id` of each transaction (the `index` of its invocation), in commit order. */
  readonly order: readonly number[];
  /**
   * For snapshot levels only: for each transaction in `order`, the number of transactions that had committed when it
   * took its snapshot.
   */
  readonly snapshots?: readonly number[];
}

type Fault = string | undefined;

/**
 * Verifies a commit order independently of the search. It replays the order and compares each read with what the level
 * allows it to see. The versions of a key are ordered by the commits of their writers.
 *
 * @param options `initial` is the initial value of the registers, or a function of the key. It defaults to null.
 * @returns a description of the flaw, or undefined if the order is valid.
 * @throws HistoryError in the same cases as `transactions`.
 */
export function commitOrderFault(
  history: History,
  level: IsolationLevel,
  proof: CommitOrder,
  options: { kind?: TransactionKind; initial?: Value | ((key: Value) => Value) | undefined } = {},
): Fault {
  const { kind, transactions } = transactionsFrom(history, options.kind ?? 'auto', options.initial);
  const left = new Map(transactions.map((t) => [t.id, t]));
  const order: Transaction[] = [];
  for (const id of proof.order) {
    const t = left.get(id);
    if (t === undefined || t.outcome === 'failed') return `T${id} did not commit, or appears twice in the order`;
    left.delete(id);
    order.push(t);
  }
  // An indeterminate transaction that is not in the order is treated as aborted. Only read uncommitted allows reading
  // its writes.
  const undone = [...left.values()];
  const missing = undone.find(({ outcome }) => outcome === 'ok');
  if (missing !== undefined) return `T${missing.id} committed, but is not in the order`;
  const guarantee = guaranteeOf(level);
  const versions = new VersionsInOrder(order, guarantee.sees, kind);
  const replay = new Replay(order, versions, guarantee, proof.snapshots ?? []);
  return versions.enter(undone) ?? first(order, (t, at) => replay.timeFault(t, at) ?? replay.visibilityFault(t, at));
}

function first<T>(all: readonly T[], faultOf: (one: T, at: number) => Fault): Fault {
  for (let at = 0; at < all.length; at++) {
    const fault = faultOf(all[at] as T, at);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

/** Replays a commit order once. Transactions are identified by their position in the order. */
class Replay {
  /**
   * For each transaction, `previous` holds the preceding transaction in its session, and `causes` holds the
   * transactions that it directly depends on.
   */
  private readonly previous: number[] = [];
  private readonly causes: (readonly number[])[] = [];
  private readonly sessions = new ValueMap<number>();
  /**
   * The most recently invoked transaction replayed so far, for each session or key. Transactions that only read the key
   * are tracked separately, in `readersCalled`.
   */
  private readonly called = new ValueMap<Transaction>();
  private readonly readersCalled = new ValueMap<Transaction>();

  constructor(
    private readonly order: readonly Transaction[],
    private readonly versions: VersionsInOrder,
    private readonly guarantee: Guarantee,
    private readonly snapshots: readonly number[],
  ) {}

  /**
   * Verifies that the order respects real time: if `t` returned before another transaction was invoked, `t` must come
   * first. Depending on the level, this rule applies globally, per session or per key.
   */
  timeFault(t: Transaction, at: number): Fault {
    const { keeps } = this.guarantee;
    if (keeps === 'nothing') return undefined;
    const ofKeys = keeps === 'real time of keys';
    const used = t.operations.filter(({ f }) => f !== 'r' || t.outcome === 'ok').map(({ key }) => key);
    return first(ofKeys ? used : [keeps === 'sessions' ? t.process : null], (scope) => {
      const reads = ofKeys && lastBelow(this.versions.key(scope).writers, at + 1) !== at;
      const last = reads ? this.called.get(scope) : later(this.called.get(scope), this.readersCalled.get(scope));
      if (last !== undefined && t.return < last.call) {
        return `T${t.id} returned before T${last.id} was invoked, but is ordered after it`;
      }
      // Readers of the same version may be in any order.
      const among = reads ? this.readersCalled : this.called;
      among.set(scope, later(reads ? among.get(scope) : last, t) as Transaction);
      return undefined;
    });
  }

  /**
   * Verifies that each read returns an existing version, and that no transaction visible to the reader has overwritten
   * that version.
   */
  visibilityFault(t: Transaction, at: number): Fault {
    const reads = t.outcome === 'ok' ? this.versions.readsOf(at) : [];
    if (typeof reads === 'string') return reads;
    const { sees } = this.guarantee;
    const previous = this.sessions.get(t.process) ?? INITIAL;
    this.sessions.set(t.process, at);
    this.previous.push(previous);
    const written = t.operations.filter(({ f }) => f !== 'r');
    const overwritten = written.map(({ key }) => lastBelow(this.versions.key(key).writers, at));
    const besides = sees === 'causes' ? [previous] : sees === 'versions' ? overwritten : [];
    this.causes.push([...reads.map(({ from }) => from), ...besides]);
    const end = sees === 'snapshot' ? this.snapshots[at] : at;
    if (end === undefined || !(end >= 0 && end <= at))
      return `T${t.id} has no snapshot at or before its position in the order`;
    const late = sees === 'snapshot' ? this.missingInSnapshot(t, end, at, overwritten) : undefined;
    if (late !== undefined)
      return `T${t.id} took its snapshot before ${this.versions.nameOf(late)} committed, but must see that transaction`;
    return first(reads, (read, i) => {
      const { key, from, says } = read;
      if (from >= end) return `${says()}, written by ${this.versions.nameOf(from)}, which committed after the snapshot`;
      if (lastBelow(key.writers, end) <= from) return undefined;
      const seen = this.seenBy(at, reads, i);
      const stale = key.writers.find(
        (position) => position > from && position < end && (seen === 'all' || seen.has(position)),
      );
      return stale === undefined
        ? undefined
        : `${says()}, but must see ${this.versions.nameOf(stale)}, which overwrote that value`;
    });
  }

  /**
   * Looks for a transaction that is missing from the snapshot of `t` although it should be included. The snapshot must
   * include earlier writers of the keys that `t` writes. Depending on the level, it must also include the transactions
   * that precede `t` in its session or in real time.
   */
  private missingInSnapshot(
    t: Transaction,
    end: number,
    at: number,
    overwritten: readonly number[],
  ): number | undefined {
    const { keeps } = this.guarantee;
    const missed = overwritten.find((position) => position >= end);
    if (missed !== undefined || keeps === 'nothing') return missed;
    if (keeps === 'sessions') return (this.previous[at] as number) >= end ? this.previous[at] : undefined;
    for (let position = end; position < at; position++)
      if ((this.order[position] as Transaction).return < t.call) return position;
    return undefined;
  }

  /**
   * Returns the transactions that must be visible to read `i` of the transaction at position `at`. Transactions that
   * committed before the version that was read may be left out, because they cannot have overwritten it.
   */
  private seenBy(at: number, reads: readonly ReadInOrder[], i: number): ReadonlySet<number> | 'all' {
    const { sees, keeps } = this.guarantee;
    if (sees === 'latest' || sees === 'snapshot') return 'all';
    if (sees === 'committed') return new Set();
    if (sees === 'read before') return new Set(reads.slice(0, i).map(({ from }) => from));
    const { from: floor } = reads[i] as ReadInOrder;
    const seen = new Set(this.causes[at]);
    if (sees === 'read') {
      let position = keeps === 'sessions' ? (this.previous[at] as number) : INITIAL;
      for (; position > floor; position = this.previous[position] as number) seen.add(position);
      return seen;
    }
    // Set iteration also visits the items added during the loop.
    for (const position of seen)
      if (position > floor) for (const cause of this.causes[position] as number[]) seen.add(cause);
    return seen;
  }
}

function later(a: Transaction | undefined, b: Transaction | undefined): Transaction | undefined {
  return a === undefined || (b !== undefined && b.call > a.call) ? b : a;
}

/** Returns the last of the sorted `positions` that is below `end`, or INITIAL if there is none. */
function lastBelow(positions: readonly number[], end: number): number {
  return positions[partitionPoint(positions, (position) => position < end) - 1] ?? INITIAL;
}

import type { History, Value } from '../../../engine/index.js';
import { transactionsOf, type CommitOrder, type MicroOperation, type Transaction } from '../../../checkers/index.js';

/**
 * Brute-force definitions of the isolation levels for small histories, which try every commit order and every snapshot.
 * Sets of transactions are bit masks.
 *
 * This code is independent of `commitOrderFault`, and the two must agree.
 */

/** The earlier transactions that a transaction must see, as in the table of levels in the docs. */
type MustSee = 'nothing' | 'read before' | 'read' | 'wr session +' | 'wr ww +' | 'snapshot' | 'everything';
type Keeps = 'session' | 'real time' | 'real time of keys' | 'nothing';

const LEVELS = {
  'read-uncommitted': ['nothing', 'nothing'],
  'read-committed': ['nothing', 'nothing'],
  'monotonic-atomic-view': ['read before', 'nothing'],
  'read-atomic': ['read', 'nothing'],
  'parallel-snapshot-isolation': ['wr ww +', 'nothing'],
  'snapshot-isolation': ['snapshot', 'nothing'],
  'repeatable-read': ['everything', 'nothing'],
  serializable: ['everything', 'nothing'],
  'serializable-with-linearizable-keys': ['everything', 'real time of keys'],
  'strong-session-read-uncommitted': ['nothing', 'session'],
  'strong-session-read-committed': ['nothing', 'session'],
  'strong-session-monotonic-atomic-view': ['read before', 'session'],
  'strong-session-read-atomic': ['read', 'session'],
  causal: ['wr session +', 'session'],
  'strong-session-snapshot-isolation': ['snapshot', 'session'],
  'strong-session-repeatable-read': ['everything', 'session'],
  'strong-session-serializable': ['everything', 'session'],
  'strong-read-uncommitted': ['nothing', 'real time'],
  'strong-read-committed': ['nothing', 'real time'],
  'strong-snapshot-isolation': ['snapshot', 'real time'],
  'strong-repeatable-read': ['everything', 'real time'],
  'strict-serializable': ['everything', 'real time'],
} as const satisfies Record<string, readonly [MustSee, Keeps]>;

export type OracleLevel = keyof typeof LEVELS;
export const ORACLE_LEVELS = Object.keys(LEVELS) as OracleLevel[];

/**
 * Ranks how wrong a read is, regardless of the commit order. Each rank is named after the levels that still allow such
 * a read.
 */
const BAD = { never: 0, 'below read atomic': 1, 'read uncommitted': 2, nowhere: 3 } as const;

interface ReadFrom {
  readonly key: number;
  readonly step: number;
  /** The writer of the version, or -1 for the initial version. */
  readonly from: number;
}

/** Precomputed facts about a history, shared by all levels. Transactions and keys are identified by index. */
interface Facts {
  readonly all: readonly Transaction[];
  readonly bad: number;
  /** The writers of each key. */
  readonly writers: readonly number[];
  readonly reads: readonly (readonly ReadFrom[])[];
  /** For each key, the sequences of writers seen by list reads. Each must be a prefix of the true order. */
  readonly shown: readonly (readonly (readonly number[])[])[];
  /** For each transaction, its predecessors in the session and in real time. */
  readonly session: readonly number[];
  readonly returned: readonly number[];
  /** For each transaction, the keys it wrote and the keys it accessed. */
  readonly writes: readonly number[];
  readonly touches: readonly number[];
}

export class IsolationOracle {
  private readonly facts: Facts;
  /**
   * The same facts, restricted to the transactions that definitely committed. Read uncommitted uses these, because it
   * allows reading aborted writes.
   */
  private readonly answered: Facts;

  constructor(
    private readonly history: History,
    private readonly initial: Value = null,
  ) {
    this.facts = factsOf(history, this.initial, committed);
    this.answered = factsOf(history, this.initial, (all) => all.filter(({ outcome }) => outcome === 'ok'));
  }

  /** True if the level holds. */
  allows(level: OracleLevel): boolean {
    return this.order(level) !== undefined;
  }

  /** Returns the first order that proves the level. */
  order(level: OracleLevel): CommitOrder | undefined {
    const facts = isDirty(level) ? this.answered : this.facts;
    const { all, bad } = facts;
    if (bad > worstAllowed(level)) return undefined;
    const search = new Replayed(facts, level);
    const found = (): boolean => {
      if (search.order.length === all.length) return true;
      for (let t = 0; t < all.length; t++) {
        if ((search.placed & (1 << t)) !== 0) continue;
        const snapshot = search.snapshotFor(t);
        if (snapshot === undefined) continue;
        search.push(t, snapshot);
        if (found()) return true;
        search.pop();
      }
      return false;
    };
    return found() ? search.proof() : undefined;
  }

  /** The committed transactions, in invocation order. */
  someOrder(): CommitOrder {
    return { order: this.facts.all.map(({ id }) => id) };
  }

  /** True if this order, with its snapshots if it has any, proves the level. */
  confirms(level: OracleLevel, { order, snapshots }: CommitOrder): boolean {
    const facts = isDirty(level) ? this.factsWith(order) : this.facts;
    const { all, bad } = facts;
    if (bad > worstAllowed(level) || order.length !== all.length) return false;
    const replayed = new Replayed(facts, level);
    return order.every((id, at) => {
      const t = all.findIndex((one) => one.id === id);
      if (t === -1 || (replayed.placed & (1 << t)) !== 0) return false;
      const snapshot = LEVELS[level][0] === 'snapshot' ? snapshots?.[at] : at;
      if (snapshot === undefined || !replayed.fits(t, snapshot)) return false;
      replayed.push(t, snapshot);
      return true;
    });
  }

  /** An indeterminate transaction counts as committed if it is in the order. */
  private factsWith(order: readonly number[]): Facts {
    const isIncluded = ({ id, outcome }: Transaction): boolean =>
      outcome === 'ok' || (outcome === 'unknown' && order.includes(id));
    return factsOf(this.history, this.initial, (all) => all.filter(isIncluded));
  }
}

function isDirty(level: OracleLevel): boolean {
  return level.endsWith('read-uncommitted');
}

function worstAllowed(level: OracleLevel): number {
  if (isDirty(level)) return BAD['read uncommitted'];
  return level.endsWith('read-committed') || level.endsWith('monotonic-atomic-view') ? BAD['below read atomic'] : 0;
}

/**
 * A commit order under construction. It tests whether the definition of a level allows a transaction to commit next.
 */
class Replayed {
  readonly order: number[] = [];
  /** The transactions in the order so far. */
  placed = 0;
  private readonly snapshots: number[] = [];
  /** The predecessors of each transaction in the order. */
  private readonly before: number[] = [];
  /** For each transaction, the transactions that it must see. Used by levels where visibility is transitive. */
  private readonly past: number[] = [];
  private readonly sees: MustSee;
  private readonly keeps: Keeps;
  private readonly dirty: boolean;

  constructor(
    private readonly facts: Facts,
    level: OracleLevel,
  ) {
    [this.sees, this.keeps] = LEVELS[level];
    this.dirty = isDirty(level);
  }

  push(t: number, snapshot: number): void {
    this.before[t] = this.placed;
    this.past[t] = this.mustSee(t, Infinity);
    this.order.push(t);
    this.snapshots.push(snapshot);
    this.placed |= 1 << t;
  }

  pop(): void {
    this.placed &= ~(1 << (this.order.pop() as number));
    this.snapshots.pop();
  }

  proof(): CommitOrder {
    const order = this.order.map((t) => (this.facts.all[t] as Transaction).id);
    return this.sees === 'snapshot' ? { order, snapshots: [...this.snapshots] } : { order };
  }

  /** Returns a snapshot with which this transaction may commit next. */
  snapshotFor(t: number): number | undefined {
    const now = this.order.length;
    if (this.sees !== 'snapshot') return this.fits(t, now) ? now : undefined;
    for (let snapshot = now; snapshot >= 0; snapshot--) if (this.fits(t, snapshot)) return snapshot;
    return undefined;
  }

  /** True if this transaction may commit next. */
  fits(t: number, snapshot: number): boolean {
    if (!Number.isInteger(snapshot) || snapshot < 0 || snapshot > this.order.length) return false;
    const { session, returned, reads, writers } = this.facts;
    const inSnapshot = this.order.slice(0, snapshot).reduce((sum, one) => sum | (1 << one), 0);
    const kept = this.keeps === 'session' ? session[t]! : this.keeps === 'real time' ? returned[t]! : 0;
    // All required predecessors must be in the order, and in the snapshot if there is one.
    if ((kept & ~inSnapshot) !== 0) return false;
    if (!this.growsAsShown(t)) return false;
    if (this.dirty) return true;
    if (this.keeps === 'real time of keys' && !this.keysKeepTime(t)) return false;
    if (this.sees === 'snapshot' && (this.writersOfItsKeys(t) & ~inSnapshot) !== 0) return false;
    return reads[t]!.every(({ key, from, step }) => {
      if (from !== -1 && (inSnapshot & (1 << from)) === 0) return false;
      const since = from === -1 ? this.placed : this.placed & ~this.before[from]! & ~(1 << from);
      const must = this.sees === 'snapshot' ? inSnapshot : this.mustSee(t, step);
      return (since & must & writers[key]!) === 0;
    });
  }

  /** Returns the transactions that must be visible at this step. */
  private mustSee(t: number, step: number): number {
    const { reads, session } = this.facts;
    const from = (until: number): number =>
      reads[t]!.reduce((sum, read) => (read.from === -1 || read.step >= until ? sum : sum | (1 << read.from)), 0);
    switch (this.sees) {
      case 'nothing':
        return 0;
      case 'read before':
        return from(step);
      case 'read':
        return from(Infinity) | (this.keeps === 'session' ? session[t]! : 0);
      case 'wr session +':
        return this.withPasts(from(Infinity) | session[t]!);
      case 'wr ww +':
        return this.withPasts(from(Infinity) | this.writersOfItsKeys(t));
      default:
        return this.placed;
    }
  }

  private withPasts(direct: number): number {
    return this.order.reduce((sum, one) => ((direct & (1 << one)) === 0 ? sum : sum | this.past[one]!), direct);
  }

  /** Returns the transactions already in the order that wrote any key that this transaction writes. */
  private writersOfItsKeys(t: number): number {
    const { writers } = this.facts;
    return this.placed & writers.reduce((sum, of) => ((of & (1 << t)) === 0 ? sum : sum | of), 0);
  }

  /** True if every list read is a prefix of the appends in this order. */
  private growsAsShown(t: number): boolean {
    return this.facts.shown.every((lists, key) => {
      const writers = this.facts.writers[key]!;
      if ((writers & (1 << t)) === 0) return true;
      const place = this.order.filter((one) => (writers & (1 << one)) !== 0).length;
      return lists.every((list) => place >= list.length || list[place] === t);
    });
  }

  /**
   * True if the transaction respects real time on every key: it must not follow a transaction on that key that was
   * invoked after it returned. Two readers of the same version may be in either order.
   */
  private keysKeepTime(t: number): boolean {
    const { returned, writers, touches } = this.facts;
    return writers.every((of, key) => {
      if ((touches[t]! & (1 << key)) === 0) return true;
      return this.order.every((one, at) => {
        if ((touches[one]! & (1 << key)) === 0 || (returned[one]! & (1 << t)) === 0) return true;
        return [...this.order.slice(at), t].every((between) => (of & (1 << between)) === 0);
      });
    });
  }
}

/** Returns the committed transactions, including indeterminate ones whose writes were read. */
function committed(given: readonly Transaction[]): Transaction[] {
  const read = (key: Value, value: Value): boolean =>
    given.some(({ outcome, operations }) =>
      operations.some(
        (o) => outcome === 'ok' && o.f === 'r' && same(o.key, key) && (same(o.value, value) || isIn(value, o.value)),
      ),
    );
  return given.filter(
    ({ outcome, operations }) =>
      outcome === 'ok' || (outcome === 'unknown' && operations.some((o) => o.f !== 'r' && read(o.key, o.value))),
  );
}

function same(a: Value, b: Value): boolean {
  return a === b || (typeof a === 'object' && typeof b === 'object' && JSON.stringify(a) === JSON.stringify(b));
}

function isIn(value: Value, list: Value): boolean {
  return Array.isArray(list) && list.some((one: Value) => same(one, value));
}

function factsOf(
  history: History,
  initial: Value,
  committedOf: (all: readonly Transaction[]) => readonly Transaction[],
): Facts {
  const { kind, transactions } = transactionsOf(history, 'auto');
  const all = committedOf(transactions);
  const failed = transactions.filter((one) => !all.includes(one));
  const names = [...new Set(transactions.flatMap(({ operations }) => operations.map((o) => JSON.stringify(o.key))))];
  const keyOf = ({ key }: MicroOperation): number => names.indexOf(JSON.stringify(key));
  const maskOf = (which: (one: Transaction) => boolean): number =>
    all.reduce((sum, one, t) => (which(one) ? sum | (1 << t) : sum), 0);
  const keysOf = (t: Transaction, which: (o: MicroOperation) => boolean): number =>
    t.operations.reduce((sum, o) => (which(o) ? sum | (1 << keyOf(o)) : sum), 0);
  const writes = all.map((t) => keysOf(t, (o) => o.f !== 'r'));
  const shown: number[][][] = names.map(() => []);
  const found: Found = { all, failed, initial, bad: 0, shown: (o) => shown[keyOf(o)]! };
  const readsOf = (t: Transaction, at: number): ReadFrom[] =>
    t.operations.flatMap((o, step) => {
      if (o.f !== 'r' || t.outcome !== 'ok') return [];
      const from = kind === 'rw-register' ? versionRead(found, at, step) : listRead(found, at, step);
      return from === undefined ? [] : [{ key: keyOf(o), step, from }];
    });
  const reads = all.map(readsOf);
  return {
    all,
    bad: found.bad,
    writers: names.map((_, key) => maskOf((t) => (writes[all.indexOf(t)]! & (1 << key)) !== 0)),
    reads,
    shown,
    session: all.map((t) => maskOf((one) => one.process === t.process && one.call < t.call)),
    returned: all.map((t) => maskOf((one) => one.return < t.call)),
    writes,
    touches: all.map((t) => keysOf(t, (o) => o.f !== 'r' || t.outcome === 'ok')),
  };
}

interface Found {
  readonly all: readonly Transaction[];
  readonly failed: readonly Transaction[];
  readonly initial: Value;
  bad: number;
  readonly shown: (o: MicroOperation) => number[][];
}

/** Returns a transaction's writes to the key of this step. */
function written(t: Transaction, { key }: MicroOperation): { value: Value; step: number }[] {
  return t.operations.flatMap((o, step) => (o.f !== 'r' && same(o.key, key) ? [{ value: o.value, step }] : []));
}

function isBad(found: Found, how: keyof typeof BAD): undefined {
  found.bad = Math.max(found.bad, BAD[how]);
}

/** Returns the writer of the register version read, or undefined if it is the reader itself or unknown. */
function versionRead(found: Found, reader: number, step: number): number | undefined {
  const { all, failed, initial } = found;
  const { operations } = all[reader]!;
  const read = operations[step]!;
  const own = written(all[reader]!, read).findLast((one) => one.step < step);
  if (own !== undefined) {
    if (same(own.value, read.value)) return undefined;
    isBad(found, 'below read atomic');
  }
  if (same(read.value, initial)) return -1;
  const writes = (t: Transaction): boolean => written(t, read).some(({ value }) => same(value, read.value));
  const writer = all.findIndex(writes);
  if (writer === -1) return isBad(found, failed.some(writes) ? 'read uncommitted' : 'nowhere');
  const versions = written(all[writer]!, read);
  if (writer === reader) {
    return isBad(
      found,
      versions.some((one) => one.step > step && same(one.value, read.value)) ? 'read uncommitted' : 'never',
    );
  }
  if (!same(versions.at(-1)!.value, read.value)) isBad(found, 'read uncommitted');
  return writer;
}

/** Returns the last transaction other than the reader that appended to the list read, or -1 if there is none. */
function listRead(found: Found, reader: number, step: number): number | undefined {
  const { all, failed } = found;
  const read = all[reader]!.operations[step]!;
  const whole = (read.value ?? []) as readonly Value[];
  if (new Set(whole.map((one) => JSON.stringify(one))).size < whole.length) return isBad(found, 'nowhere');
  const writerOf = (value: Value): number =>
    all.findIndex((t) => written(t, read).some((one) => same(one.value, value)));
  const list = whole.filter((value) => {
    if (writerOf(value) !== -1 || !failed.some((t) => written(t, read).some((one) => same(one.value, value))))
      return true;
    isBad(found, 'read uncommitted');
    return false;
  });
  // The list must consist of whole transactions' appends, except that the last transaction may be partial.
  const writers = list.map(writerOf).filter((t, i, of) => t !== of[i - 1]);
  const complete = writers.flatMap((t) => (t === -1 ? [] : written(all[t]!, read)));
  if (writers.includes(-1) || new Set(writers).size < writers.length) return isBad(found, 'nowhere');
  if (list.some((value, i) => !same(value, complete[i]!.value))) return isBad(found, 'nowhere');
  const last = writers.at(-1);
  found.shown(read).push(writers);
  const own = written(all[reader]!, read).filter((one) => one.step < step);
  const ends = last === reader ? list.length - (complete.length - written(all[reader]!, read).length) : 0;
  if (ends !== own.length) isBad(found, ends > own.length ? 'read uncommitted' : 'below read atomic');
  if (last !== reader && complete.length > list.length) isBad(found, 'read uncommitted');
  return (last === reader ? writers.at(-2) : last) ?? -1;
}

import type { Value } from '../../engine/history.js';
import { HistoryError, type HistoryProblem } from '../history/well-formed.js';
import { canonical, showValue } from '../values.js';
import type { MicroOperation, Transaction } from './transaction.js';

type Atom = string | number | bigint | boolean | null;

/**
 * Converts a value to a primitive that can be used as a Map key. Two values give the same primitive if and only if they
 * are equal.
 */
export function atomOf(value: Value): Atom {
  if (typeof value === 'object' && value !== null) return `\u0000${canonical(value)}`;
  if (typeof value === 'string' && value.startsWith('\u0000')) return `\u0000${canonical(value)}`;
  return value;
}

/** One write by a transaction. A key and a value identify at most one write. */
export interface Write {
  /** The index of the writing transaction, in invocation order. */
  readonly by: number;
  readonly key: number;
  readonly value: Value;
  /** The index of this step within its transaction. */
  readonly step: number;
  /** The same transaction's previous write to this key. */
  readonly previous: Write | undefined;
  /** True if no later step of the transaction writes this key. */
  final: boolean;
  /** For lists: true if some read contains the value. */
  seen: boolean;
  /** For lists: the position in the version order, or -1 if it has none. */
  place: number;
  /**
   * For lists: the id of the last scan that came across this value. Each scan goes through the result of one read, so
   * finding the value twice in the same scan reveals a duplicate.
   */
  look: number;
}

/** One read by a committed transaction. */
export interface Read {
  readonly by: number;
  readonly key: number;
  readonly value: Value;
  readonly step: number;
  /** True if the transaction had not written the key before this read. */
  readonly external: boolean;
}

export interface Key {
  readonly name: Value;
  readonly writes: Map<Atom, Write>;
  readonly reads: Read[];
}

/**
 * The outcome of a transaction. If the client does not know whether it committed, the outcome is `seen` when one of its
 * writes was read, and `unseen` otherwise.
 */
export type Fate = 'aborted' | 'committed' | 'unseen' | 'seen';

/** An index of all reads and writes, by key and by transaction. */
export class Table {
  readonly keys: Key[] = [];
  readonly fates: Fate[];
  /** The transactions that access some key more than once. */
  readonly returning: number[] = [];
  /** The writes and reads of each transaction, in program order. */
  readonly writesOf: Write[][] = [];
  readonly readsOf: Read[][] = [];
  private readonly keyIds = new Map<Atom, number>();
  private readonly problems: HistoryProblem[] = [];

  /** @throws HistoryError if two transactions that did not fail write the same value to the same key. */
  constructor(readonly transactions: readonly Transaction[]) {
    this.fates = transactions.map(({ outcome }) =>
      outcome === 'ok' ? 'committed' : outcome === 'failed' ? 'aborted' : 'unseen',
    );
    for (const [t, transaction] of transactions.entries()) this.enter(transaction, t);
    if (this.problems.length > 0) throw new HistoryError(this.problems);
  }

  private enter(transaction: Transaction, t: number): void {
    // Most transactions only read or only write, so both lists start as shared empty arrays and are allocated on
    // demand.
    let writes: Write[] = NO_WRITES;
    let reads: Read[] = NO_READS;
    let returns = false;
    const { operations } = transaction;
    for (let step = 0; step < operations.length; step++) {
      const { f, key: name, value } = operations[step] as MicroOperation;
      const key = this.keyOf(name);
      const last = lastOf(writes, key);
      returns ||= last !== undefined || touches(operations, step, name);
      if (f === 'r') {
        if (transaction.outcome !== 'ok') continue;
        const read: Read = { by: t, key, value, step, external: last === undefined };
        if (reads === NO_READS) reads = [read];
        else reads.push(read);
        (this.keys[key] as Key).reads.push(read);
      } else {
        if (last !== undefined) last.final = false;
        const write: Write = { by: t, key, value, step, previous: last, final: true, seen: false, place: -1, look: 0 };
        if (writes === NO_WRITES) writes = [write];
        else writes.push(write);
        this.claim(write, transaction);
      }
    }
    if (returns) this.returning.push(t);
    this.writesOf.push(writes);
    this.readsOf.push(reads);
  }

  private claim(write: Write, transaction: Transaction): void {
    const { writes, name } = this.keys[write.key] as Key;
    const atom = atomOf(write.value);
    const first = writes.get(atom);
    // A failed write may be retried with the same value.
    if (first === undefined || (this.fates[first.by] === 'aborted' && first.by !== write.by)) writes.set(atom, write);
    else if (this.fates[write.by] !== 'aborted' || first.by === write.by) {
      this.problems.push({
        code: 'bad-input',
        at: transaction.call,
        index: transaction.id,
        message: `writes ${showValue(write.value)} to ${showValue(name)}, but so does ${this.nameOf(first.by)}`,
        expected: 'a value that was not written to this key before',
        hint: 'Each read must identify the write it saw, so use a unique value for every write, for example from a counter.',
      });
    }
  }

  private keyOf(name: Value): number {
    const atom = atomOf(name);
    const known = this.keyIds.get(atom);
    if (known !== undefined) return known;
    const id = this.keys.length;
    this.keyIds.set(atom, id);
    this.keys.push({ name, writes: new Map(), reads: [] });
    return id;
  }

  key(id: number): Key {
    return this.keys[id] as Key;
  }

  /** True if the transaction committed, or if its outcome is unknown but one of its writes was read. */
  tookEffect(t: number): boolean {
    const fate = this.fates[t];
    return fate === 'committed' || fate === 'seen';
  }

  /** Records that a write of this transaction was read. An indeterminate transaction is then treated as committed. */
  see(t: number): void {
    if (this.fates[t] === 'unseen') this.fates[t] = 'seen';
  }

  transaction(t: number): Transaction {
    return this.transactions[t] as Transaction;
  }

  /**
   * Returns a step's value as recorded in the history, for messages. It differs from `value` for a read of an initial
   * value.
   */
  recorded({ by, step }: Read | Write): Value {
    const { recorded, value } = this.transaction(by).operations[step] as MicroOperation;
    return recorded ?? value;
  }

  nameOf(t: number): string {
    return `T${this.transaction(t).id}`;
  }
}

const NO_WRITES: Write[] = [];
const NO_READS: Read[] = [];

function lastOf(writes: readonly Write[], key: number): Write | undefined {
  for (let i = writes.length - 1; i >= 0; i--) if ((writes[i] as Write).key === key) return writes[i];
  return undefined;
}

/** True if a step before `end` accesses the same key. */
function touches(operations: readonly MicroOperation[], end: number, name: Value): boolean {
  const atom = atomOf(name);
  for (let i = 0; i < end; i++) if (atomOf((operations[i] as MicroOperation).key) === atom) return true;
  return false;
}

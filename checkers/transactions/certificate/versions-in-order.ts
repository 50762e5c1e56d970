import type { Value } from '../../../engine/history.js';
import { ValueMap } from '../../value-map.js';
import { sameValue, showValue } from '../../values.js';
import type { Sees } from '../levels.js';
import { listOf, textOf, type Transaction, type TransactionKind } from '../transaction.js';

/**
 * Transactions are identified by their position in the commit order. These two sentinel values stand for the initial
 * state and for a transaction that is not in the order.
 */
export const INITIAL = -1;
const ABORTED = -2;

/** The transaction and step that wrote a value, and whether it was that transaction's last write to the key. */
interface Write {
  readonly value: Value;
  readonly by: number;
  readonly step: number;
  last: boolean;
}

/** The versions of one key under a commit order. */
export interface KeyInOrder {
  readonly byValue: ValueMap<Write>;
  /** All writes in order. For a list, this is its final contents. */
  readonly writes: Write[];
  /** The positions of the transactions that write the key. */
  readonly writers: number[];
}

export interface ReadInOrder {
  readonly key: KeyInOrder;
  /** The position of the writer, or INITIAL. */
  readonly from: number;
  /** Describes the read, for messages. */
  readonly says: () => string;
}

/** The versions of all keys, ordered by the commits of their writers. */
export class VersionsInOrder {
  private readonly keys = new ValueMap<KeyInOrder>();
  /** True if a transaction may read uncommitted writes. */
  private readonly dirty: boolean;
  /** True if reads must agree with the transaction's own earlier writes. */
  private readonly agrees: boolean;

  constructor(
    private readonly order: readonly Transaction[],
    sees: Sees,
    private readonly kind: TransactionKind,
  ) {
    this.dirty = sees === 'anything';
    this.agrees = !this.dirty && sees !== 'committed' && sees !== 'read before';
  }

  /** Indexes all writes. Returns an error message if a value is written twice, which would make reads ambiguous. */
  enter(undone: readonly Transaction[]): string | undefined {
    for (const { operations } of undone) {
      for (const [step, { f, key, value }] of operations.entries()) {
        if (f !== 'r') this.key(key).byValue.set(value, { value, by: ABORTED, step, last: true });
      }
    }
    for (const [by, { id, operations }] of this.order.entries()) {
      for (const [step, operation] of operations.entries()) {
        if (operation.f === 'r') continue;
        const { value } = operation;
        const { writes, writers, byValue } = this.key(operation.key);
        if ((byValue.get(value)?.by ?? ABORTED) !== ABORTED)
          return `T${id} performed ${textOf(operation)}, but that value was already written`;
        const before = writes.at(-1);
        if (before?.by === by) before.last = false;
        else writers.push(by);
        const write = { value, by, step, last: true };
        writes.push(write);
        byValue.set(value, write);
      }
    }
    return undefined;
  }

  key(name: Value): KeyInOrder {
    const known = this.keys.get(name);
    if (known !== undefined) return known;
    const key: KeyInOrder = { byValue: new ValueMap(), writes: [], writers: [] };
    if (this.kind === 'rw-register') key.byValue.set(null, { value: null, by: INITIAL, step: 0, last: true });
    this.keys.set(name, key);
    return key;
  }

  /**
   * Returns the reads in which the transaction at position `at` saw another transaction's write or the initial value.
   * Returns an error message instead if a read is invalid no matter which transactions were visible to it.
   */
  readsOf(at: number): readonly ReadInOrder[] | string {
    const { id, operations } = this.order[at] as Transaction;
    const reads: ReadInOrder[] = [];
    const own = new Map<KeyInOrder, Value[]>();
    for (const [step, operation] of operations.entries()) {
      const key = this.key(operation.key);
      const before = own.get(key) ?? [];
      if (operation.f !== 'r') {
        before.push(operation.value);
        own.set(key, before);
        continue;
      }
      const says = (): string => `T${id} performed ${textOf(operation)}`;
      const sourceOf = this.kind === 'rw-register' ? this.sourceOfValue : this.sourceOfList;
      const from = sourceOf.call(this, key, operation.value, at, step, before);
      if (typeof from === 'string') return `${says()}, ${from}`;
      if (from > at) return `${says()}, written by ${this.nameOf(from)}, which committed later`;
      if (!this.dirty && from !== at) reads.push({ key, from, says });
    }
    return reads;
  }

  private sourceOfValue(
    key: KeyInOrder,
    value: Value,
    at: number,
    step: number,
    own: readonly Value[],
  ): number | string {
    if (own.length > 0 && sameValue(own.at(-1), value)) return at;
    const write = key.byValue.get(value);
    if (write === undefined) return 'which no transaction in the order wrote';
    if (this.dirty) return at;
    if (write.by === ABORTED) return 'which was written by an aborted transaction';
    if (own.length > 0 && this.agrees) return `after it had written ${showValue(own.at(-1))}`;
    if (write.by === at) return write.step > step ? 'before writing that value itself' : at;
    return write.last ? write.by : `which ${this.nameOf(write.by)} itself overwrote`;
  }

  /**
   * A list read must be a prefix of the final list that ends at a transaction boundary, optionally followed by the
   * reader's own appends.
   */
  private sourceOfList(
    key: KeyInOrder,
    value: Value,
    at: number,
    step: number,
    own: readonly Value[],
  ): number | string {
    const { writes, byValue } = key;
    const undone = new ValueMap<true>();
    // Under read uncommitted, ignore the first occurrence of each aborted append. A duplicate is kept, so that the
    // comparison below fails.
    const isShown = (one: Value): boolean => !this.dirty || byValue.get(one)?.by !== ABORTED || !undone.add(one, true);
    const list = listOf(value).filter(isShown);
    const odd = list.findIndex((one, i) => !sameValue(one, writes[i]?.value));
    if (odd !== -1) return `but this order does not put ${showValue(list[odd])} at that position`;
    if (this.dirty) return at;
    const { length } = list;
    let base = length;
    while (writes[base - 1]?.by === at) base--;
    if (base < length && (writes[length - 1] as Write).step > step) return 'which includes its own later append';
    if (this.agrees && length - base !== own.length) return `after it had appended ${showValue(own)}`;
    const last = writes[base - 1];
    if (last === undefined) return INITIAL;
    return writes[base]?.by === last.by ? `which has only some of ${this.nameOf(last.by)}’s appends` : last.by;
  }

  nameOf(place: number): string {
    return `T${(this.order[place] as Transaction).id}`;
  }
}

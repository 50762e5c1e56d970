import { isObject } from '../../base/objects.js';
import { ContainerDraft, PART, PRINTED, printed } from '../content/container-draft.js';

/**
 * An iterator over a Map or Set that the handler may modify during iteration. The first modification copies the
 * collection, and iteration continues in the copy. As a result, it behaves like a native iterator: it visits newly
 * added entries and skips deleted ones.
 */
class DraftIterator implements IterableIterator<unknown> {
  declare [Symbol.iterator]: () => this;
  private passed = 0;

  constructor(
    private keys: Iterator<unknown>,
    private readonly valueOf: (key: unknown) => unknown,
  ) {}

  next(): IteratorResult<unknown> {
    const next = this.keys.next();
    this.passed++;
    return next.done === true ? next : { done: false, value: this.valueOf(next.value) };
  }

  continueIn(copy: Iterator<unknown>): void {
    for (let i = 0; i < this.passed; i++) copy.next();
    this.keys = copy;
  }
}

abstract class CollectionDraft<Container extends Map<unknown, unknown> | Set<unknown>> extends ContainerDraft<
  Container,
  unknown
> {
  private walks: DraftIterator[] | null = null;

  override changing(): Container {
    const copy = super.changing();
    for (const walk of this.walks ?? []) walk.continueIn(copy.keys());
    this.walks = null;
    return copy;
  }

  walk(valueOf: (key: unknown) => unknown): DraftIterator {
    const walk = new DraftIterator(this.latest().keys(), valueOf);
    if (!this.isCopied) (this.walks ??= []).push(walk);
    return walk;
  }

  delete(key: unknown): boolean {
    return this.latest().has(key) && this.changing().delete(key);
  }

  clear(): void {
    if (this.latest().size > 0) this.changing().clear();
  }
}

export class MapDraft extends CollectionDraft<Map<unknown, unknown>> {
  protected copyOf(original: Map<unknown, unknown>): Map<unknown, unknown> {
    return new Map(original);
  }

  protected read(whole: Map<unknown, unknown>, key: unknown): unknown {
    return whole.get(key);
  }

  protected write(whole: Map<unknown, unknown>, key: unknown, value: unknown): void {
    whole.set(key, value);
  }

  get(key: unknown): unknown {
    const value = this.latest().get(key);
    return isObject(value) ? this.member(key, value) : value;
  }

  set(key: unknown, value: unknown): void {
    if (!this.isThere(key, value) || (value === undefined && !this.latest().has(key))) this.put(key, value);
  }
}

/** The draft state of a Set. Its members are strings and numbers, so they never need drafts themselves. */
export class SetDraft extends CollectionDraft<Set<unknown>> {
  protected copyOf(original: Set<unknown>): Set<unknown> {
    return new Set(original);
  }

  protected read(): undefined {}
  protected write(): void {}
}

/**
 * A draft that behaves like a Map, including for `instanceof`, but is not backed by a native Map. A test
 * compares its methods with those of `Map.prototype`. A missing one would throw instead of treating the map as empty.
 */
export class DraftMap {
  readonly [PART]: MapDraft;

  constructor(part: MapDraft) {
    this[PART] = part;
  }

  get size(): number {
    return this[PART].latest().size;
  }

  has(key: unknown): boolean {
    return this[PART].latest().has(key);
  }

  get(key: unknown): unknown {
    return this[PART].get(key);
  }

  set(key: unknown, value: unknown): this {
    this[PART].set(key, value);
    return this;
  }

  getOrInsert(key: unknown, value: unknown): unknown {
    if (!this.has(key)) this.set(key, value);
    return this.get(key);
  }

  getOrInsertComputed(key: unknown, compute: (key: unknown) => unknown): unknown {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key);
  }

  delete(key: unknown): boolean {
    return this[PART].delete(key);
  }

  clear(): void {
    this[PART].clear();
  }

  keys(): DraftIterator {
    return this[PART].walk((key) => key);
  }

  values(): DraftIterator {
    return this[PART].walk((key) => this.get(key));
  }

  entries(): DraftIterator {
    return this[PART].walk((key) => [key, this.get(key)]);
  }

  [Symbol.iterator](): DraftIterator {
    return this.entries();
  }

  forEach(visit: (value: unknown, key: unknown, map: this) => void, self?: unknown): void {
    for (const key of this.keys()) visit.call(self, this.get(key), key, this);
  }
}

/** The Set counterpart of `DraftMap`. */
export class DraftSet {
  readonly [PART]: SetDraft;

  constructor(part: SetDraft) {
    this[PART] = part;
  }

  get size(): number {
    return this[PART].latest().size;
  }

  has(member: unknown): boolean {
    return this[PART].latest().has(member);
  }

  add(member: unknown): this {
    if (!this.has(member)) this[PART].changing().add(member);
    return this;
  }

  delete(member: unknown): boolean {
    return this[PART].delete(member);
  }

  clear(): void {
    this[PART].clear();
  }

  keys(): DraftIterator {
    return this[PART].walk((member) => member);
  }

  values(): DraftIterator {
    return this.keys();
  }

  entries(): DraftIterator {
    return this[PART].walk((member) => [member, member]);
  }

  [Symbol.iterator](): DraftIterator {
    return this.keys();
  }

  forEach(visit: (member: unknown, again: unknown, set: this) => void, self?: unknown): void {
    for (const member of this) visit.call(self, member, member, this);
  }

  union(other: ReadonlySetLike<unknown>): Set<unknown> {
    return this[PART].latest().union(other);
  }

  intersection(other: ReadonlySetLike<unknown>): Set<unknown> {
    return this[PART].latest().intersection(other);
  }

  difference(other: ReadonlySetLike<unknown>): Set<unknown> {
    return this[PART].latest().difference(other);
  }

  symmetricDifference(other: ReadonlySetLike<unknown>): Set<unknown> {
    return this[PART].latest().symmetricDifference(other);
  }

  isSubsetOf(other: ReadonlySetLike<unknown>): boolean {
    return this[PART].latest().isSubsetOf(other);
  }

  isSupersetOf(other: ReadonlySetLike<unknown>): boolean {
    return this[PART].latest().isSupersetOf(other);
  }

  isDisjointFrom(other: ReadonlySetLike<unknown>): boolean {
    return this[PART].latest().isDisjointFrom(other);
  }
}

/**
 * The prototype of all built-in iterators. It provides `Symbol.iterator` and, in newer runtimes, helpers such as `map`
 * and `filter`.
 */
const ITERATOR = Object.getPrototypeOf(Object.getPrototypeOf([][Symbol.iterator]())) as object;
Object.setPrototypeOf(DraftIterator.prototype, ITERATOR);
for (const [kind, like] of [
  [DraftMap, Map],
  [DraftSet, Set],
] as const) {
  Object.setPrototypeOf(kind.prototype, like.prototype as object);
  Object.assign(kind.prototype, { constructor: like, [PRINTED]: printed });
}

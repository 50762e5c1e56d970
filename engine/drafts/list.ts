import { isObject } from '../../base/objects.js';
import { FieldsDraft } from './fields.js';
import { asTarget, type AnyContainerDraft, type DraftScope } from '../content/container-draft.js';

type List = unknown[];
type Visit<Result> = (item: unknown, index: number, list: object) => Result;

/**
 * The draft state of an array, and the handler of its proxy.
 *
 * The array methods here behave exactly like the built-in ones, but avoid going through the proxy for each element. A
 * test compares the two implementations on random programs.
 */
export class ListDraft extends FieldsDraft {
  readonly draft: object;
  /** The bound `at` method, cached because a step often calls it many times. */
  private boundAt: ListDraft['at'] | null = null;

  constructor(original: List, parent: AnyContainerDraft | null, step: DraftScope) {
    super(original, parent, step);
    this.draft = new Proxy(asTarget([]), this);
  }

  protected override copyOf(original: object): object {
    return (original as List).slice();
  }

  // These overrides duplicate the methods of `FieldsDraft` so that the JIT compiler sees only arrays here, which is
  // faster.

  protected override read(list: object, key: PropertyKey): unknown {
    return (list as List)[key as number];
  }

  protected override write(list: object, key: PropertyKey, value: unknown): void {
    if (key === (list as List).length) (list as List).push(value);
    else (list as List)[key as number] = value;
  }

  protected override lookUp(target: object, key: PropertyKey): unknown {
    if (key === 'length') return this.list.length;
    if (key === 'at') return (this.boundAt ??= this.at.bind(this));
    const method = METHODS[key];
    if (method !== undefined) return method.bind(this);
    const index = asIndex(key);
    return typeof index === 'number' ? this.item(index) : super.lookUp(target, key);
  }

  override set(target: object, key: PropertyKey, value: unknown): boolean {
    return super.set(target, asIndex(key), value);
  }

  override getOwnPropertyDescriptor(target: object, key: PropertyKey): PropertyDescriptor | undefined {
    const descriptor = super.getOwnPropertyDescriptor(target, key);
    // A property that is non-configurable on the proxy's target must be reported as non-configurable.
    return key === 'length' && !this.isLocked ? { ...descriptor, enumerable: false, configurable: false } : descriptor;
  }

  private get list(): List {
    return this.latest() as List;
  }

  private item(index: number): unknown {
    const value = this.list[index];
    return isObject(value) ? this.member(index, value) : value;
  }

  at(index: number): unknown {
    const from = Math.trunc(index) || 0;
    const { length } = this.list;
    return from >= length || from < -length ? undefined : this.item(from < 0 ? from + length : from);
  }

  push(...items: readonly unknown[]): number {
    if (this.isLocked) return Array.prototype.push.call(this.draft, ...items);
    for (const item of items) this.put(this.list.length, item);
    return this.list.length;
  }

  slice(from = 0, to?: number): List {
    const part = this.list.slice(from, to);
    const start = Math.trunc(from) || 0;
    const first = start < 0 ? Math.max(0, start + this.list.length) : start;
    for (let i = 0; i < part.length; i++) if (isObject(part[i])) part[i] = this.item(first + i);
    return part;
  }

  indexOf(item: unknown, from?: number): number {
    return Array.prototype.indexOf.call(this.searchedFor(item), item, from);
  }

  includes(item: unknown, from?: number): boolean {
    return Array.prototype.includes.call(this.searchedFor(item), item, from);
  }

  /** An object must be compared with the drafts of the elements, but a scalar needs no proxy. */
  private searchedFor(item: unknown): object {
    return isObject(item) ? this.draft : this.list;
  }

  *values(): Generator<unknown> {
    for (let i = 0; i < this.list.length; i++) yield this.item(i);
  }

  /** Returns the index of the first element that passes `test`, skipping holes, or -1. */
  private search(test: Visit<unknown>, self: unknown): number {
    const { length } = this.list;
    for (let i = 0; i < length; i++) if (i in this.list && test.call(self, this.item(i), i, this.draft)) return i;
    return -1;
  }

  some(test: Visit<unknown>, self?: unknown): boolean {
    return this.search(test, self) >= 0;
  }

  every(test: Visit<unknown>, self?: unknown): boolean {
    return this.search((item, i, list) => !test.call(self, item, i, list), undefined) < 0;
  }

  forEach(visit: Visit<unknown>, self?: unknown): void {
    this.search((item, i, list) => {
      visit.call(self, item, i, list);
      return false;
    }, undefined);
  }

  filter(test: Visit<unknown>, self?: unknown): List {
    const passed: List = [];
    this.forEach((item, i, list) => {
      if (test.call(self, item, i, list)) passed.push(item);
    });
    return passed;
  }

  map(change: Visit<unknown>, self?: unknown): List {
    const changed: List = new Array<unknown>(this.list.length);
    this.forEach((item, i, list) => (changed[i] = change.call(self, item, i, list)));
    return changed;
  }
}

/**
 * Converts an index key to a number, since a proxy receives `list[5]` as the string "5". Other keys are returned
 * unchanged.
 */
function asIndex(key: PropertyKey): PropertyKey {
  if (typeof key !== 'string') return key;
  const index = Number(key) >>> 0;
  return String(index) === key ? index : key;
}

type Method = (this: ListDraft, ...given: never[]) => unknown;
const { push, slice, indexOf, includes, values, some, every, forEach, filter, map } =
  ListDraft.prototype as unknown as Record<string, Method>;
/** The reimplemented array methods, by name. */
const METHODS = Object.assign(Object.create(null) as object, {
  push,
  slice,
  indexOf,
  includes,
  values,
  some,
  every,
  forEach,
  filter,
  map,
  [Symbol.iterator]: values,
}) as Readonly<Record<PropertyKey, Method | undefined>>;

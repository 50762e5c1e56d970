import { isObject } from '../../base/objects.js';
import { constantNumbers, kindOfPart, reordered, type Reordering } from './state-text.js';

/**
 * Returns a copy of a model's state that behaves like the original. It keeps the order of collections, shared objects and
 * cycles. A constant is not copied, so `state.status === OPEN` still holds. Nor is an instance of a class.
 *
 * @param reorder applies to each collection whose keys are not objects
 */
export function copyState<State>(state: State, reorder?: Reordering): State {
  return isObject(state) ? (new StateCopier(reorder).copyObject(state) as State) : state;
}

type Fields = Record<string, unknown>;

class StateCopier {
  private readonly copies = new Map<object, object>();

  constructor(private readonly reorder: Reordering | undefined) {}

  copy(value: unknown): unknown {
    if (!isObject(value) || constantNumbers.has(value)) return value;
    return this.copies.get(value) ?? this.copyObject(value);
  }

  copyObject(value: object): object {
    switch (kindOfPart(value)) {
      case 'record':
        return this.frozenLike(value, this.copyRecord(value as Fields));
      case 'list':
        return this.frozenLike(value, this.copyList(value as unknown[]));
      case 'map':
        return this.copyMap(value as Map<unknown, unknown>);
      case 'set':
        return this.copySet(value as Set<unknown>);
      case 'numbers':
        return this.remember(value, Uint8Array.prototype.slice.call(value));
      case 'instance':
        return value;
    }
  }

  private copyRecord(record: Fields): Fields {
    const names = reordered(Object.keys(record), this.reorder) as string[];
    const copy =
      this.reorder === undefined ? { ...record } : Object.fromEntries(names.map((name) => [name, record[name]]));
    if (Object.getPrototypeOf(record) === null) Object.setPrototypeOf(copy, null);
    this.remember(record, copy);
    for (const name of names) if (isObject(copy[name])) copy[name] = this.copy(copy[name]);
    return copy;
  }

  private copyList(list: unknown[]): unknown[] {
    // Unlike a spread, `slice` keeps the holes of a sparse list.
    const copy = this.remember(list, list.slice());
    for (let i = 0; i < copy.length; i++) if (isObject(copy[i])) copy[i] = this.copy(copy[i]);
    return copy;
  }

  private copyMap(map: Map<unknown, unknown>): Map<unknown, unknown> {
    const copy = this.remember(map, new Map<unknown, unknown>());
    for (const key of reordered([...map.keys()], this.reorder)) copy.set(this.copy(key), this.copy(map.get(key)));
    return copy;
  }

  private copySet(set: Set<unknown>): Set<unknown> {
    const copy = this.remember(set, new Set<unknown>());
    for (const member of reordered([...set], this.reorder)) copy.add(this.copy(member));
    return copy;
  }

  private frozenLike(original: object, copy: object): object {
    if (!Object.isFrozen(original)) return copy;
    const isConstant = Object.entries(copy).every(([name, part]) => Object.is(part, (original as Fields)[name]));
    return isConstant ? this.remember(original, original) : Object.freeze(copy);
  }

  private remember<Copy extends object>(original: object, copy: Copy): Copy {
    this.copies.set(original, copy);
    return copy;
  }
}

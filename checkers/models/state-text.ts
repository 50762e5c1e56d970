import { isObject } from '../../base/objects.js';

/** Thrown for a part of a state that a copy would not preserve. */
export class UncopyablePart extends Error {
  /** The fields and indices that lead to the part, such as `.queue[0]`. */
  path = '';
}

/** The constants that `ModelConstants` has found. The number tells two constants with equal contents apart. */
export const constantNumbers = new WeakMap<object, number>();

/** Returns the keys of a record or a map, or the members of a set, in another order. It may change its argument. */
export type Reordering = (keys: unknown[]) => unknown[];

/** Applies a reordering, unless a key is an object. */
export function reordered(keys: unknown[], reorder: Reordering | undefined): unknown[] {
  return reorder === undefined || keys.some(isObject) ? keys : reorder(keys);
}

/**
 * Returns a string that identifies a model's state. Unlike `canonical`, it has everything that the model's code can
 * observe: the order of fields, maps and sets, shared objects, holes, and `-0`. An object that has occurred before is
 * written as its number, so `{ first: job, queue: [job] }` becomes `{"first":{"id":7},"queue":[@1]}`.
 *
 * @throws UncopyablePart unless the state is plain data
 */
export function stateText(state: unknown, reorder?: Reordering): string {
  return new StateWriter(reorder).textOf(state);
}

/** Classifies an object in a state. `numbers` is a typed array, and a subclass of `Map` is an `instance`. */
export function kindOfPart(value: object): 'record' | 'list' | 'map' | 'set' | 'numbers' | 'instance' {
  // Counting the prototypes also works for objects of another realm, as under some test runners.
  const prototype = Object.getPrototypeOf(value) as object | null;
  const second = prototype && (Object.getPrototypeOf(prototype) as object | null);
  if (second === null) return 'record';
  if (Object.getPrototypeOf(second) !== null) return ArrayBuffer.isView(value) ? 'numbers' : 'instance';
  if (Array.isArray(value)) return 'list';
  if (value instanceof Map) return 'map';
  return value instanceof Set ? 'set' : 'instance';
}

class StateWriter {
  /** The number of each object, in the order of their first occurrences. */
  private readonly numbers = new Map<object, number>();

  constructor(private readonly reorder: Reordering | undefined) {}

  textOf(value: unknown): string {
    if (!isObject(value)) return scalarText(value);
    const number = this.numbers.get(value);
    if (number !== undefined) return `@${number}`;
    this.numbers.set(value, this.numbers.size);
    const constant = constantNumbers.get(value);
    return constant === undefined ? this.objectText(value) : `constant ${constant} ${this.objectText(value)}`;
  }

  private objectText(value: object): string {
    switch (kindOfPart(value)) {
      case 'record':
        return marksOf(value) + this.recordText(value);
      case 'list':
        return marksOf(value) + this.listText(value as unknown[]);
      case 'map':
        return this.mapText(value as Map<unknown, unknown>);
      case 'set':
        return this.setText(value as Set<unknown>);
      case 'numbers':
        return `${value.constructor.name}[${(value as Uint8Array).join()}]`;
      case 'instance':
        throw new UncopyablePart(`an instance of the class ${value.constructor?.name}`);
    }
  }

  private recordText(record: object): string {
    const [symbol] = Object.getOwnPropertySymbols(record);
    if (symbol !== undefined) throw new UncopyablePart(`a record with the hidden field ${String(symbol)}`);
    const fields = (reordered(Object.getOwnPropertyNames(record), this.reorder) as string[]).map((name) => {
      const field = Object.getOwnPropertyDescriptor(record, name)!;
      if (field.enumerable !== true) throw new UncopyablePart(`a record with the hidden field ${name}`);
      if (!('value' in field)) throw new UncopyablePart(`a record with the accessor ${name}`);
      return `${JSON.stringify(name)}:${this.partText(field.value, name)}`;
    });
    return `{${fields.join()}}`;
  }

  private listText(list: readonly unknown[]): string {
    // Names come after all indices.
    const last = Object.keys(list).at(-1);
    if (last !== undefined && !/^\d+$/.test(last)) throw new UncopyablePart(`a list with the field ${last}`);
    const items = list.map((item, i) => this.partText(item, i));
    // A hole joins as an empty string, so a final one needs a comma.
    const endsWithHole = list.length > 0 && !(list.length - 1 in list);
    return `[${items.join()}${endsWithHole ? ',' : ''}]`;
  }

  private mapText(map: ReadonlyMap<unknown, unknown>): string {
    refuseFields(map, 'a map');
    const entries = reordered([...map.keys()], this.reorder).map((key) => {
      const keyText = this.textOf(key);
      return `${keyText}=>${this.partText(map.get(key), `get(${keyText})`)}`;
    });
    return `Map{${entries.join()}}`;
  }

  private setText(set: ReadonlySet<unknown>): string {
    refuseFields(set, 'a set');
    const members = reordered([...set], this.reorder).map((member, i) => this.partText(member, i));
    return `Set{${members.join()}}`;
  }

  private partText(part: unknown, name: string | number): string {
    try {
      return this.textOf(part);
    } catch (error) {
      const step = typeof name === 'number' ? `[${name}]` : `.${name}`;
      if (error instanceof UncopyablePart) error.path = step + error.path;
      throw error;
    }
  }
}

/** A frozen constant differs from an equal record, and a record without a prototype has no `toString`. */
function marksOf(value: object): string {
  return (Object.isFrozen(value) ? 'frozen ' : '') + (Object.getPrototypeOf(value) === null ? 'bare ' : '');
}

function scalarText(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function' || typeof value === 'symbol') throw new UncopyablePart(`a ${typeof value}`);
  return Object.is(value, -0) ? '-0' : String(value);
}

function refuseFields(collection: object, what: string): void {
  const [name] = Object.keys(collection);
  if (name !== undefined) throw new UncopyablePart(`${what} with the field ${name}`);
}

import { isObject } from '../../base/objects.js';

/** Thrown for a part of a state that a copy would not preserve. */
export class UncopyablePart extends Error {
  /** The fields and indices that lead to the part, such as `.queue[0]`. */
  path = '';
}

/**
 * Returns a string that identifies a model's state. Unlike `canonical`, it has everything that the model's code can
 * observe: the order of fields, maps and sets, shared objects, holes, and `-0`. An object that has occurred before is
 * written as its number, so `{ first: job, queue: [job] }` becomes `{"first":{"id":7},"queue":[@1]}`.
 *
 * @throws UncopyablePart unless the state is plain data
 */
export function stateText(state: unknown): string {
  return textOf(state, new Map());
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

/** The number of each object, in the order of their first occurrences. */
type Numbers = Map<object, number>;

function textOf(value: unknown, numbers: Numbers): string {
  if (!isObject(value)) return scalarText(value);
  const number = numbers.get(value);
  if (number !== undefined) return `@${number}`;
  numbers.set(value, numbers.size);
  switch (kindOfPart(value)) {
    case 'record':
      return marksOf(value) + recordText(value, numbers);
    case 'list':
      return marksOf(value) + listText(value as unknown[], numbers);
    case 'map':
      refuseFields(value, 'a map');
      return `Map{${Array.from(value as Map<unknown, unknown>, (entry) => entryText(entry, numbers)).join()}}`;
    case 'set':
      refuseFields(value, 'a set');
      return `Set{${Array.from(value as Set<unknown>, (member, i) => partText(member, i, numbers)).join()}}`;
    case 'numbers':
      return `${value.constructor.name}[${(value as Uint8Array).join()}]`;
    case 'instance':
      throw new UncopyablePart(`an instance of the class ${value.constructor?.name}`);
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

function recordText(record: object, numbers: Numbers): string {
  const fields = Reflect.ownKeys(record).map((name) => {
    const field = Object.getOwnPropertyDescriptor(record, name)!;
    if (typeof name === 'symbol' || field.enumerable !== true)
      throw new UncopyablePart(`a record with the hidden field ${String(name)}`);
    if (!('value' in field)) throw new UncopyablePart(`a record with the accessor ${name}`);
    return `${JSON.stringify(name)}:${partText(field.value, name, numbers)}`;
  });
  return `{${fields.join()}}`;
}

function listText(list: readonly unknown[], numbers: Numbers): string {
  // Names come after all indices.
  const last = Object.keys(list).at(-1);
  if (last !== undefined && !/^\d+$/.test(last)) throw new UncopyablePart(`a list with the field ${last}`);
  const items = list.map((item, i) => partText(item, i, numbers));
  // A hole joins as an empty string, so a final one needs a comma.
  const endsWithHole = list.length > 0 && !(list.length - 1 in list);
  return `[${items.join()}${endsWithHole ? ',' : ''}]`;
}

function entryText([key, value]: readonly [unknown, unknown], numbers: Numbers): string {
  const keyText = textOf(key, numbers);
  return `${keyText}=>${partText(value, `get(${keyText})`, numbers)}`;
}

function refuseFields(collection: object, what: string): void {
  const [name] = Object.keys(collection);
  if (name !== undefined) throw new UncopyablePart(`${what} with the field ${name}`);
}

function partText(part: unknown, name: string | number, numbers: Numbers): string {
  try {
    return textOf(part, numbers);
  } catch (error) {
    if (error instanceof UncopyablePart)
      error.path = (typeof name === 'number' ? `[${name}]` : `.${name}`) + error.path;
    throw error;
  }
}

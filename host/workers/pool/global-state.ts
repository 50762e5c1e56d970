import { isObject } from '../../../base/objects.js';

/** `Array.prototype.last` is this many properties away from the global object. */
const DEPTH = 3;
/** splitbrain's own zod adds globals when it is first used, and its compiler changes the format of stack traces. */
const OUR_OWN = /^__zod_|^(prepareStackTrace|stackTraceLimit)$/;

/**
 * Notes the global variables, their members and the environment variables.
 *
 * @returns a function that returns true if one of them has since been added, replaced or removed
 */
export function watchGlobalState(): () => boolean {
  // Some of Node's globals load their module when they are examined, and that module adds further globals.
  propertiesOf(globalThis);
  const before = new Map<object, Map<PropertyKey, PropertyDescriptor>>();
  let owners: object[] = [globalThis, process.env];
  for (let depth = 0; depth < DEPTH; depth++) {
    for (const owner of owners) before.set(owner, propertiesOf(owner));
    const values = owners.flatMap((owner) => Array.from(before.get(owner)!.values(), ({ value }): unknown => value));
    owners = values.filter(hasProperties).filter((value) => !before.has(value));
  }
  return () => [...before].some(([owner, properties]) => hasChanged(owner, properties));
}

function hasProperties(value: unknown): value is object {
  return isObject(value) || typeof value === 'function';
}

function propertiesOf(owner: object): Map<PropertyKey, PropertyDescriptor> {
  const keys = Reflect.ownKeys(owner).filter((key) => !OUR_OWN.test(String(key)));
  return new Map(keys.map((key) => [key, Reflect.getOwnPropertyDescriptor(owner, key)!]));
}

function hasChanged(owner: object, before: ReadonlyMap<PropertyKey, PropertyDescriptor>): boolean {
  const now = propertiesOf(owner);
  if (now.size !== before.size) return true;
  return [...now].some(([key, { value, get }]) => {
    const old = before.get(key);
    if (old === undefined) return true;
    // Node loads many globals on first use, and then replaces their getters with their values.
    const expected: unknown = old.get !== undefined && get === undefined ? old.get.call(owner) : old.value;
    return !Object.is(value, expected) || (get !== undefined && get !== old.get);
  });
}

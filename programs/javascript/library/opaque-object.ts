import { getOrInsert } from '../../../base/maps.js';

/** An object whose copy may lack state, which is in private fields, a closure or a `WeakMap`. */
export interface OpaqueObject {
  /** A phrase such as `an instance of Todos`. */
  readonly description: string;
  readonly hasPublicData: boolean;
}

/** The reading of a private field that a compiler has turned into a `WeakMap`, or of one that was written so. */
const WEAK_FIELD = /PrivateFieldGet|_private_field_get|__privateGet|\.get\(this\)/;

const knownClasses = new WeakMap<object, boolean>();

/** Returns undefined if the enumerable fields seem to be all the state that the object has. */
export function asOpaque(original: object, hasPublicData: boolean): OpaqueObject | undefined {
  const classes = classesOf(original);
  const isOpaque = hasPublicData ? classes.some(hasPrivateFields) : [original, ...classes].some(hasMethods);
  if (!isOpaque) return undefined;
  const name = classes[0]?.constructor?.name;
  return { description: name ? `an instance of ${name}` : 'an object with methods', hasPublicData };
}

/** Returns the chain of prototypes, without `Object.prototype` at its end. */
function classesOf(value: object): object[] {
  const prototype = Reflect.getPrototypeOf(value);
  return prototype === null || Reflect.getPrototypeOf(prototype) === null ? [] : [prototype, ...classesOf(prototype)];
}

/** Nothing but the source of a class shows its private fields. Private methods and static fields hold no state of an instance. */
function hasPrivateFields(prototype: object): boolean {
  return getOrInsert(knownClasses, prototype, () => {
    const source = String(prototype.constructor);
    const namesIn = (pattern: RegExp): Set<string> =>
      new Set(Array.from(source.matchAll(pattern), ([, name]) => name!));
    const stateless = namesIn(/(?<!\.)#([\w$]+)\s*\(/g).union(namesIn(/\bstatic\s+#([\w$]+)/g));
    return !namesIn(/\.#([\w$]+)/g).isSubsetOf(stateless) || WEAK_FIELD.test(source);
  });
}

function hasMethods(owner: object): boolean {
  return Object.entries(Object.getOwnPropertyDescriptors(owner)).some(
    ([name, member]) => name !== 'constructor' && ('get' in member || typeof member.value === 'function'),
  );
}

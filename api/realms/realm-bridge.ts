// A test in a `node:vm` context exchanges values with splitbrain in the main realm: the state of handlers, results and
// errors. Each realm has its own standard classes, so `instanceof Map` would be false for a map from the other side.

/** The prototypes that each standard class has in the bridged realms. */
const PROTOTYPES = (['Array', 'Error', 'Map', 'Promise', 'Set'] as const).map((name) => [name, new WeakSet()] as const);

let testRealm = globalThis;

/** Makes `instanceof` hold for the standard classes across the main realm and the realm of a test file. */
export function bridgeTo(realm: typeof globalThis): void {
  testRealm = realm;
  for (const [name, prototypes] of PROTOTYPES) {
    shareInstances(globalThis[name], prototypes);
    shareInstances(realm[name], prototypes);
  }
  // `toEqual` compares the constructors of collections. They have no literals, so the realms can share their classes.
  for (const shared of [Map, Set]) {
    realm[shared.name as 'Map' | 'Set'].prototype.constructor = shared;
    Reflect.set(realm, shared.name, shared);
  }
}

/** The console of the running test file, whose output the test runner shows with the test. */
export function testConsole(): Console {
  return testRealm.console;
}

function shareInstances(standard: { readonly prototype: object }, prototypes: WeakSet<object>): void {
  if (prototypes.has(standard.prototype)) return;
  prototypes.add(standard.prototype);
  function hasInstance(this: unknown, value: unknown): boolean {
    // Subclasses inherit this method.
    if (this !== standard) return Function.prototype[Symbol.hasInstance].call(this, value);
    if (Object(value) !== value) return false;
    for (let one = Reflect.getPrototypeOf(value as object); one !== null; one = Reflect.getPrototypeOf(one))
      if (prototypes.has(one)) return true;
    return false;
  }
  Reflect.defineProperty(standard, Symbol.hasInstance, { value: hasInstance, configurable: true });
}

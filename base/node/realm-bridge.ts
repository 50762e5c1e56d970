// A test in a `node:vm` context exchanges values with code in the main realm: state, results and errors. Each realm has
// its own classes, so `instanceof Map` would be false for a map from the other side.

import { InternalError, ProtocolFault, ReplayMismatch, UsageError } from '../errors.js';

interface Class {
  readonly prototype: object;
}

/** This realm's classes whose instances cross to the other realm. */
export const BRIDGED_CLASSES: readonly Class[] = [
  Array,
  Error,
  Map,
  Promise,
  Set,
  Uint8Array,
  InternalError,
  ProtocolFault,
  ReplayMismatch,
  UsageError,
];

/** The prototypes that each of those classes has in the bridged realms. */
const PROTOTYPES = BRIDGED_CLASSES.map(() => new WeakSet());

let testRealm = globalThis;

/** Makes `instanceof` hold across this realm and another, given the other realm's `BRIDGED_CLASSES`. */
export function bridgeClasses(others: readonly Class[]): void {
  for (const classes of [BRIDGED_CLASSES, others]) classes.forEach((one, i) => shareInstances(one, PROTOTYPES[i]!));
}

/** Prepares the realm of a CommonJS test file, which gets all its results from this realm. */
export function adoptTestRealm(realm: typeof globalThis): void {
  testRealm = realm;
  // `toEqual` compares the constructors of collections. They have no literals, so the realms can share their classes.
  for (const shared of [Map, Set]) {
    realm[shared.name as 'Map' | 'Set'].prototype.constructor = shared;
    Reflect.set(realm, shared.name, shared);
  }
  // The engine extends this realm's function during a step, so that it can copy drafts.
  realm.structuredClone = (value, options) => structuredClone(value, options);
}

/** The console of the running test file, whose output the test runner shows with the test. */
export function testConsole(): Console {
  return testRealm.console;
}

/** The global objects that the code of a test may have. */
export function testRealms(): (typeof globalThis)[] {
  return [...new Set([globalThis, testRealm])];
}

function shareInstances(bridged: Class, prototypes: WeakSet<object>): void {
  if (prototypes.has(bridged.prototype)) return;
  prototypes.add(bridged.prototype);
  function hasInstance(this: unknown, value: unknown): boolean {
    // Subclasses inherit this method.
    if (this !== bridged) return Function.prototype[Symbol.hasInstance].call(this, value);
    if (Object(value) !== value) return false;
    for (let one = Reflect.getPrototypeOf(value as object); one !== null; one = Reflect.getPrototypeOf(one))
      if (prototypes.has(one)) return true;
    return false;
  }
  Reflect.defineProperty(bridged, Symbol.hasInstance, { value: hasInstance, configurable: true });
}

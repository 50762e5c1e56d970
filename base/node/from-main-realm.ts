// Jest and vitest's vm pools load splitbrain in a `node:vm` context. Programs run in the main realm, with Node's own
// modules, so only a second instance of the runtime, in that realm, can replace their globals. The engine and the
// checkers stay with the test, because strict comparisons reject objects from another realm.

import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { BRIDGED_CLASSES, type adoptTestRealm, type bridgeClasses } from './realm-bridge.js';

interface Bridge {
  readonly adoptTestRealm: typeof adoptTestRealm;
  readonly bridgeClasses: typeof bridgeClasses;
}

/** Returns the main realm's instance of a function in `program-factories.ts`, or undefined to use the caller's own. */
export function mainRealmFactory(name: string): unknown {
  bridgeToMainRealm();
  return (requireInMainRealm('realms/program-factories.js') as Record<string, unknown> | undefined)?.[name];
}

/**
 * Loads a public module for a CommonJS test, whose runner cannot load an ES module in the test's own realm.
 *
 * @param file a path in `dist`, such as `api/testing.js`
 */
export function fromMainRealm(file: string): unknown {
  bridgeToMainRealm()?.adoptTestRealm(globalThis);
  return requireInMainRealm(file);
}

/** Prepares this realm to exchange values with code in the main realm. In the main realm, it does nothing. */
export function bridgeToMainRealm(): Bridge | undefined {
  const bridge = requireInMainRealm('realms/realm-bridge.js') as Bridge | undefined;
  bridge?.bridgeClasses(BRIDGED_CLASSES);
  return bridge;
}

/** @returns undefined in the main realm */
function requireInMainRealm(file: string): unknown {
  if (Object.getPrototypeOf(runInThisContext) === Function.prototype) return undefined;
  // Test runners replace `process` and `node:module`. "This context" is the one that `node:vm` itself belongs to.
  const main = runInThisContext('process') as NodeJS.Process;
  // The package root is two folders above this module, both in the source tree and in the bundle.
  return main.getBuiltinModule('node:module').createRequire(fileURLToPath(import.meta.url))(`../../dist/${file}`);
}

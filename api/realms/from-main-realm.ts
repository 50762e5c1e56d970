import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import type * as Bridge from './realm-bridge.js';

/**
 * Returns the main realm's instance of a module, if a test runner has loaded this file in a `node:vm` context, as Jest
 * and vitest's `vmThreads` do. Programs run in the main realm, with Node's own modules, so only an instance of
 * splitbrain in that realm can replace their globals.
 *
 * @param file a path in `dist`, such as `api/testing.js`
 * @returns undefined in the main realm, and if this version of Node cannot `require` an ES module
 */
export function fromMainRealm(file: string): unknown {
  if (Object.getPrototypeOf(runInThisContext) === Function.prototype) return undefined;
  // Test runners replace `process` and `node:module`. "This context" is the one that `node:vm` itself belongs to.
  const main = runInThisContext('process') as NodeJS.Process;
  if (Reflect.get(main.features, 'require_module') !== true) return undefined;
  // The package root is two folders above this module, both in the source tree and in the bundle.
  const require = main.getBuiltinModule('node:module').createRequire(fileURLToPath(import.meta.url));
  (require('../../dist/realms/realm-bridge.js') as typeof Bridge).bridgeTo(globalThis);
  return require(`../../dist/${file}`);
}

import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { ambientSourcesOf } from '../../../base/ambient-sources.js';
import { poisonSource, trap, withPoisonedBuiltIns, type PoisonProperty } from '../../../base/poison-globals.js';

/**
 * The Node functions whose results depend on the machine or the time. Pure functions such as `createHash` are allowed.
 */
const MODULES: readonly (readonly [module: object, name: string, poisoned: RegExp])[] = [
  [os, 'os', /^[a-z]/],
  [fs, 'fs', /^[a-z]/],
  [childProcess, 'child_process', /^[a-z]/],
  [crypto, 'crypto', /^(random|generate|getRandom)/],
];

/** Runs a synchronous `action` with every source of nondeterminism replaced by a stub that throws. */
export function withPoisonedGlobals<T>(action: () => T): T {
  try {
    return withPoisonedBuiltIns(action, poisonNode);
  } finally {
    syncBuiltinESMExports();
  }
}

function poisonNode(poison: PoisonProperty): void {
  for (const source of ambientSourcesOf({}, (id) => process.getBuiltinModule(id))) poisonSource(poison, source);
  poison(globalThis, 'process', { value: poisonedProcess() });
  for (const [module, prefix, poisoned] of MODULES) {
    for (const [name, value] of Object.entries(module)) {
      if (typeof value === 'function' && poisoned.test(name))
        poison(module, name, { value: trap(`${prefix}.${name}`) });
    }
  }
  syncBuiltinESMExports();
}

/** A `process` that throws on any access, except for `env.NODE_ENV`, which immer reads. */
function poisonedProcess(): object {
  const asked = (name: string, inner: Record<string, unknown>): object =>
    new Proxy(inner, {
      get: (_, field) => (Object.hasOwn(inner, field) ? inner[String(field)] : trap(`${name}.${String(field)}`)()),
      has: (_, field) => trap(`${name}.${String(field)}`)(),
      ownKeys: trap(name),
    });
  return asked('process', { env: asked('process.env', { NODE_ENV: undefined }) });
}

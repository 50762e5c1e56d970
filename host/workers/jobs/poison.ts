import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { ambientSourcesOf, type AmbientSource } from '../../../base/ambient-sources.js';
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

/**
 * Runs a synchronous `action` with every source of nondeterminism replaced by a stub that throws.
 *
 * @param allowsReadings true to leave the real clocks and randomness as they are
 */
export function withPoisonedGlobals<T>(action: () => T, allowsReadings = false): T {
  try {
    return withPoisonedBuiltIns(
      action,
      (poison) => poisonNode(poison, allowsReadings),
      allowsReadings ? readings() : [],
    );
  } finally {
    syncBuiltinESMExports();
  }
}

function readings(): Pick<AmbientSource, 'owner' | 'key'>[] {
  const sources = ambientSourcesOf(globalThis, (id) => process.getBuiltinModule(id));
  const holders = ['performance', 'crypto'].map((key) => ({ owner: globalThis, key }));
  return [...sources.filter(({ kind }) => kind !== 'timer'), ...holders];
}

function poisonNode(poison: PoisonProperty, allowsReadings: boolean): void {
  for (const source of ambientSourcesOf({}, (id) => process.getBuiltinModule(id))) poisonSource(poison, source);
  const { hrtime, uptime } = process;
  poison(globalThis, 'process', { value: poisonedProcess(allowsReadings ? { hrtime, uptime } : {}) });
  for (const [module, prefix, poisoned] of MODULES) {
    for (const [name, value] of Object.entries(module)) {
      if (typeof value === 'function' && poisoned.test(name))
        poison(module, name, { value: trap(`${prefix}.${name}`) });
    }
  }
  syncBuiltinESMExports();
}

/** A `process` that throws on any access, except for `allowed` and for `env.NODE_ENV`, which immer reads. */
function poisonedProcess(allowed: object): object {
  const asked = (name: string, inner: Record<string, unknown>): object =>
    new Proxy(inner, {
      get: (_, field) => (Object.hasOwn(inner, field) ? inner[String(field)] : trap(`${name}.${String(field)}`)()),
      has: (_, field) => trap(`${name}.${String(field)}`)(),
      ownKeys: trap(name),
    });
  return asked('process', { ...allowed, env: asked('process.env', { NODE_ENV: undefined }) });
}

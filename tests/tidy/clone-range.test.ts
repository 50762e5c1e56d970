import { readFileSync } from 'node:fs';
import { satisfies } from 'semver';
import { expect, it } from 'vitest';
import { CLONE_RANGE, cloneRefusal } from '../../bin/clone-range.js';

/** The bundler's fallback for platforms without a native binary, which npm does not install elsewhere. */
const WASM_FALLBACK = ['node_modules/@rolldown/binding-wasm32-wasi', 'node_modules/@napi-rs/wasm-runtime'];

const lock = JSON.parse(readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'));
const declaredRanges = Object.keys(lock.packages)
  .filter((path) => !WASM_FALLBACK.includes(path))
  .flatMap((path) => lock.packages[path].engines?.node ?? []);

const numbers = [...Array(40).keys()];
const versions = numbers.flatMap((major) => numbers.map((minor) => `${major}.${minor}.0`));
const inRange = versions.filter((version) => satisfies(version, CLONE_RANGE));

it('the range for a clone has exactly the versions of Node that every locked package supports', () => {
  const ranges = [...new Set(declaredRanges)];
  expect(inRange).toEqual(versions.filter((version) => ranges.every((range) => satisfies(version, range))));
});

it('exactly the versions outside that range are refused', () => {
  expect(versions.filter((version) => cloneRefusal(version) === null)).toEqual(inRange);
});

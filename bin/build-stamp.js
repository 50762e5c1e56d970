// Detects whether dist is up to date. Modification times give a cheap answer; if they suggest a change (as in a fresh
// clone, or after saving an unchanged file), content hashes decide.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** @typedef {'code' | 'page' | 'types'} Target The command and package, the visualizer, or the declarations. */

const root = fileURLToPath(new URL('../', import.meta.url));
/** The modules that cannot affect each target. */
const unrelatedTo = { code: ['visualizer'], types: ['visualizer', 'cli'], page: ['runtime', 'runner', 'cli', 'api'] };
const buildScripts = [
  'tsconfig.base.json',
  'tsconfig.declarations.json',
  'tools/bundle.js',
  'tools/bundle-types.js',
  'tools/inline-facades.js',
  'tools/licences.js',
  'tools/require-entries.js',
  'tools/start-up-chunks.js',
  'tools/style-sheets.js',
];
const sourceFile = /\.(ts|tsx|json|html|css|svg|yaml|yml|md)$/;
/** Notes on surviving mutants, which do not affect the build. */
const explanations = 'mutants.yaml';

/**
 * The top-level folders that hold the product's source: every TypeScript project except tests and tooling.
 * @returns {string[]}
 */
export function sourceModules() {
  const tooling = ['bench', 'bin', 'site', 'tests', 'tools'];
  return readdirSync(root).filter((name) => !tooling.includes(name) && existsSync(`${root}${name}/tsconfig.json`));
}

/**
 * Returns the source files of a target, sorted and relative to the checkout.
 * @param {Target} target
 * @returns {string[]}
 */
export function sourcesOf(target) {
  /** @type {string[]} */
  const files = buildScripts.filter((path) => existsSync(root + path));
  /** @param {string} folder */
  const walk = (folder) => {
    for (const entry of readdirSync(root + folder, { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory() && entry.name !== 'node_modules') walk(path);
      else if (entry.isFile() && sourceFile.test(entry.name) && entry.name !== explanations) files.push(path);
    }
  };
  for (const module of sourceModules()) if (!unrelatedTo[target].includes(module)) walk(module);
  return files.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}

/**
 * Hashes the current sources of a target. Call it before building, so that a file saved during the build counts as
 * newer.
 * @param {Target} target
 * @returns {{ target: Target, takenMs: number, files: Record<string, string> }}
 */
export function takeStamp(target) {
  const takenMs = Date.now();
  /** @type {Record<string, string>} */
  const files = {};
  for (const path of sourcesOf(target)) files[path] = digest(path);
  return { target, takenMs, files };
}

/** @param {ReturnType<typeof takeStamp>} stamp */
export function writeStamp(stamp) {
  mkdirSync(`${root}dist`, { recursive: true });
  const path = stampPath(stamp.target);
  writeFileSync(path, JSON.stringify(stamp.files, null, 1));
  utimesSync(path, stamp.takenMs / 1000, stamp.takenMs / 1000);
}

/**
 * Returns the first source that changed since the last build, or null if dist is up to date.
 * @param {Target} target
 * @returns {string | null}
 */
export function staleSource(target) {
  /** @type {Record<string, string>} */
  let built;
  let builtMs;
  try {
    builtMs = statSync(stampPath(target)).mtimeMs;
    built = JSON.parse(readFileSync(stampPath(target), 'utf8'));
  } catch {
    return 'the sources';
  }
  const nowMs = Date.now();
  const sources = sourcesOf(target);
  let touched = false;
  for (const path of sources) {
    if (path in built && statSync(root + path).mtimeMs < builtMs) continue;
    if (built[path] !== digest(path)) return path;
    touched = true;
  }
  const present = new Set(sources);
  for (const path of Object.keys(built)) if (!present.has(path)) return `the removal of ${path}`;
  if (touched) remember(stampPath(target), nowMs);
  return null;
}

/** Updates the stamp's time, so that the next start does not hash the same files again. */
function remember(/** @type {string} */ path, /** @type {number} */ nowMs) {
  try {
    utimesSync(path, nowMs / 1000, nowMs / 1000);
  } catch {
    // If dist is read-only, the next start is only slower.
  }
}

function digest(/** @type {string} */ path) {
  return createHash('sha256')
    .update(readFileSync(root + path))
    .digest('hex')
    .slice(0, 16);
}

export function stampPath(/** @type {Target} */ target) {
  return `${root}dist/.stamp-${target}.json`;
}

// `npm run build` rebuilds the targets whose sources changed. `npm run build -- code` (or `page`, `types`) builds one.
// `npm run build -- quick` builds just enough to run the command after an edit; tests and packing replace that build.
// Nothing is type-checked here; `npm run lint` does that.
//
// `npm ci` and an installation from a git URL run this script as `postprepare`, and `npm pack` runs it as `prepack`.
// With a `prepare` script, npm would warn everyone who installs the tarball about an install script.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { staleCommandSource, staleSource, stampPath, takeStamp, writeStamp } from '../bin/build-stamp.js';
import { nodeRefusal } from '../bin/node-refusal.js';

/** @typedef {import('../bin/build-stamp.js').Target} Target */

const root = fileURLToPath(new URL('../', import.meta.url));
const lock = `${root}dist/.lock`;
const lockWaitMsMax = 180_000;

/** The Node script that builds each target, with its arguments. */
const scripts = /** @type {const} */ ({
  code: ['tools/bundle.js'],
  page: ['node_modules/vite/bin/vite.js', 'build', '--config', 'visualizer/vite.config.ts'],
  types: ['tools/bundle-types.js'],
  quick: ['tools/bundle.js', 'quick'],
});
/** These targets write the same files, so building one invalidates the other. */
const commandTargets = /** @type {Target[]} */ (['code', 'quick']);

/**
 * Builds a target if its sources changed.
 * @param {Target} target
 * @returns {{ ok: boolean, output: string }}
 */
export function build(target) {
  return locked(() => {
    if (target === 'quick') {
      removeIfStale('page', 'dist/visualizer');
      removeIfStale('types', 'dist/types');
    }
    const changed = target === 'quick' ? staleCommandSource() : staleSource(target);
    if (changed === null) return { ok: true, output: '' };
    const stamp = takeStamp(target);
    // A build that fails has removed the old output, so undoing the edit must not make the old stamp valid again.
    const replacedTargets = commandTargets.includes(target) ? commandTargets : [target];
    for (const replaced of replacedTargets) rmSync(stampPath(replaced), { force: true });
    const [script, ...args] = scripts[target];
    const built = node(script, ...args);
    if (built.ok) writeStamp(stamp);
    return built;
  });
}

/** Removes outdated output, because some of its readers check no stamp, such as `npm pack --ignore-scripts`. */
function removeIfStale(/** @type {Target} */ target, /** @type {string} */ folder) {
  if (!existsSync(root + folder) || staleSource(target) === null) return;
  rmSync(stampPath(target), { force: true });
  rmSync(root + folder, { recursive: true });
}

/** @returns {{ ok: boolean, output: string }} */
function node(/** @type {string} */ script, /** @type {string[]} */ ...args) {
  // Under vitest, NODE_ENV is "test", for which Vite would build a larger page with debugging information.
  const env = { ...process.env, NODE_ENV: 'production' };
  const done = spawnSync(process.execPath, [root + script, ...args], { cwd: root, encoding: 'utf8', env });
  return { ok: done.status === 0, output: (done.stdout + done.stderr).trim() };
}

/**
 * Runs one build at a time, so that a test run and a manual build never see half-written files.
 * @template T
 * @param {() => T} work
 * @returns {T}
 */
function locked(work) {
  mkdirSync(`${root}dist`, { recursive: true });
  const deadlineMs = Date.now() + lockWaitMsMax;
  for (;;) {
    try {
      writeFileSync(lock, String(process.pid), { flag: 'wx' });
      break;
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EEXIST') throw error;
      if (!ownerLives()) rmSync(lock, { force: true });
      else if (Date.now() > deadlineMs) throw new Error(`another build holds ${lock}`, { cause: error });
      else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    }
  }
  try {
    return work();
  } finally {
    rmSync(lock, { force: true });
  }
}

function ownerLives() {
  try {
    process.kill(Number(readFileSync(lock, 'utf8')), 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'EPERM';
  }
}

/** Returns the reason why the build cannot start, or null. */
function setupProblem(/** @type {string[]} */ targets) {
  const known = Object.keys(scripts);
  const unknown = targets.find((target) => !known.includes(target));
  if (unknown !== undefined) return `unknown target "${unknown}": choose from ${known.join(', ')}.`;
  if (!existsSync(`${root}node_modules/rolldown`)) return 'the build tools are missing: run `npm ci --include=dev`.';
  return null;
}

function main(/** @type {string[]} */ targets) {
  const refusal = nodeRefusal() ?? setupProblem(targets);
  if (refusal !== null) {
    process.stderr.write(`${refusal}\n`);
    process.exitCode = 1;
    return;
  }
  for (const target of /** @type {Target[]} */ (targets)) {
    const built = build(target);
    if (built.output !== '') process.stderr.write(`${built.output}\n`);
    if (!built.ok) process.exitCode = 1;
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const wanted = process.argv.slice(2);
  main(wanted.length > 0 ? wanted : ['code', 'page', 'types']);
}

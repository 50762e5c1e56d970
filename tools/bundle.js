// Bundles the TypeScript sources into the files that the command and the package load. Shared code goes into
// `dist/chunks/`, so that a program and the command that runs it use one copy of the engine. `node tools/bundle.js
// bench` bundles the benchmarks in the same way. `node tools/bundle.js quick` omits the work that only speeds up the
// command's start or serves the published package.

import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build, rolldown } from 'rolldown';
import { inlineFacades } from './inline-facades.js';
import { licenceNotices } from './licences.js';
import { writeRequireEntries } from './require-entries.js';
import { writeScriptLines } from './script-lines.js';
import { startUpChunks } from './start-up-chunks.js';
import { styleSheets } from './style-sheets.js';

const root = fileURLToPath(new URL('../', import.meta.url));
const resolve = { extensionAlias: { '.js': ['.ts', '.tsx', '.js'] } };

/** This command takes seconds, so it may as well load its code at once. That keeps the package's files few. */
const COMMAND_CHUNKS = [
  {
    name: 'grade',
    test: /[\\/](host[\\/]tasks[\\/]grade[\\/](?!student-process)|teaching[\\/]grading[\\/]grade-goal)/,
  },
];

/** The entry points of the package, the command and the workers: the source file for each path in `dist`. */
function packageEntries() {
  const api = readdirSync(`${root}host/api`)
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `host/api/${file}`);
  const protocols = filesIn('protocols')
    .filter((file) => basename(file) === 'protocol.ts')
    .map((file) => `protocols/${file}`);
  return {
    ...samePaths([...api, ...protocols, 'host/cli/main.ts']),
    // Scenario files get this module in place of `splitbrain/scenarios`, if it is all that they use.
    'harness/define-scenario': 'harness/schema/scenario.ts',
    'realms/program-factories': 'programs/web/program-factories.ts',
    'realms/realm-bridge': 'base/node/realm-bridge.ts',
    // The launcher asks this module which loader the command can use.
    'workers/self-contained': 'host/input/loading/self-contained.ts',
    'workers/worker': 'host/workers/pool/job-worker.ts',
    'workers/init-jobs': 'host/cli/init/worker-jobs.ts',
    'workers/check-worker': 'host/workers/pool/check-worker.ts',
    'workers/search-worker': 'host/tasks/explore/search-worker.ts',
    // Tests import this module, which can only start its workers from dist.
    'runner/search-on-workers': 'host/tasks/explore/search-on-workers.ts',
    'workers/student-process': 'host/tasks/grade/student-process.ts',
    'workers/real-process': 'host/programs/real/child/main.ts',
  };
}

function benchEntries() {
  // The first drafts and the scenarios of `peers` are loaded as users' files are.
  const sources = filesIn('bench').filter(
    (file) => file.endsWith('.ts') && !/node_modules|(first-drafts|peers[\\/]splitbrain)[\\/]/.test(file),
  );
  return samePaths(sources.map((file) => `bench/${file}`));
}

function samePaths(/** @type {string[]} */ files) {
  return Object.fromEntries(files.map((file) => [file.slice(0, -'.ts'.length).replace(/^host\//, ''), file]));
}

/** @returns {string[]} */
function filesIn(/** @type {string} */ folder) {
  return readdirSync(root + folder, { recursive: true, encoding: 'utf8' });
}

/** Removes the output of the previous build, whose sources may no longer exist. The visualizer has its own build. */
function removeScripts() {
  const script = /^(?!visualizer).*\.c?js(\.map(\.gz)?)?$/;
  const table = /^chunks.*\.json$/;
  const isOld = (/** @type {string} */ file) =>
    (script.test(file) || table.test(file)) && file.startsWith('bench') === bench;
  for (const file of filesIn('dist').filter(isOld)) rmSync(`${root}dist/${file}`);
}

/** Writes the CommonJS copies of ES modules that programs/javascript/loader/libraries.ts loads on first use. */
function writeLibraries() {
  return build({
    cwd: root,
    input: { unbash: 'unbash', argon2: '@noble/hashes/argon2.js' },
    platform: 'node',
    output: {
      dir: 'dist/chunks',
      entryFileNames: '[name].cjs',
      format: 'cjs',
      strict: true,
      comments: { jsdoc: false },
    },
  });
}

/** Writes a module that Node loads with `require`, as one file in `dist/workers`. */
function writeCommonJs(/** @type {string} */ input) {
  return build({
    cwd: root,
    input,
    platform: 'node',
    resolve,
    output: {
      file: `dist/workers/${basename(input, '.ts')}.cjs`,
      format: 'cjs',
      strict: true,
      comments: { jsdoc: false },
    },
  });
}

function writeLicences(/** @type {import('rolldown').RolldownOutput['output']} */ files) {
  const moduleIds = files.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
  const notices = licenceNotices([...moduleIds, sqliteBinary]);
  writeFileSync(`${root}dist/LICENSES.txt`, `This folder contains code from the following packages.\n\n${notices}`);
}

/** Explanations name the lines of handlers and of the engine's helpers, so the package has only their source maps. */
function writePublishedMaps(/** @type {import('rolldown').RolldownOutput['output']} */ files) {
  const hasHandlers = (/** @type {string} */ id) => /^(engine|protocols|scenarios)[\\/]/.test(id.slice(root.length));
  const maps = files.flatMap((file) => {
    const map = `${root}dist/${file.fileName}.map`;
    if (file.type !== 'chunk' || !file.moduleIds.some(hasHandlers) || !existsSync(map)) return [];
    return [[basename(file.fileName), gzipSync(readFileSync(map)).toString('base64')]];
  });
  writeFileSync(`${root}dist/chunks/source-maps.json`, JSON.stringify(Object.fromEntries(maps)));
}

const sqliteBinary = fileURLToPath(import.meta.resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm'));
const bench = process.argv[2] === 'bench';
const isPackage = !bench && process.argv[2] !== 'quick';
removeScripts();
const bundler = await rolldown({
  cwd: root,
  input: bench ? benchEntries() : packageEntries(),
  platform: 'node',
  // No module has side effects, so importing one name from an index need not load the rest.
  treeshake: { moduleSideEffects: false },
  plugins: [styleSheets],
  external:
    /^(@cfworker|@resvg|@sinonjs|bullmq|commander|fast-check|fengari|immer|ioredis|jiti|playwright-core|seedrandom|sucrase|tinybench|vitest|xz-decompress)\b/,
  resolve,
  logLevel: 'warn',
  // Automatic merging would make commands load modules that they do not need.
  experimental: { chunkOptimization: false },
  // The bundler requires this setting for named chunks. tests/types/package-names.test.ts checks that no export is added.
  preserveEntrySignatures: 'allow-extension',
});
const draft = isPackage ? await bundler.generate({ minify: false }) : undefined;
const names = draft && startUpChunks(draft.output, root);
const { output } = await bundler.write({
  dir: 'dist',
  chunkFileNames: `${bench ? 'bench' : 'chunks'}/[name]-[hash].js`,
  sourcemap: true,
  plugins: [inlineFacades],
  // The declarations have the doc comments. Here they would only slow down loading.
  comments: { jsdoc: false },
  codeSplitting: {
    includeDependenciesRecursively: false,
    groups: [
      ...(names ? [{ debugName: 'start-up', name: (/** @type {string} */ id) => names.get(id) }] : []),
      // In the benchmarks, such a chunk would import an entry point, and so run it.
      ...(bench ? [] : COMMAND_CHUNKS),
      { name: 'parts', test: /[\\/]protocols[\\/]parts[\\/]/ },
    ],
  },
});
await bundler.close();
if (!bench) {
  copyFileSync(sqliteBinary, `${root}dist/chunks/sqlite3.wasm`);
  await writeRequireEntries(output, root);
  // The script loader replaces Node's loader of ES modules. The code that it has cached is out of date.
  rmSync(`${root}dist/.code-cache`, { recursive: true, force: true });
  if (isPackage) writeScriptLines(output, root);
  await writeCommonJs('host/workers/code-cache/script-loader.ts');
  await writeCommonJs('host/cli/init/record/preload/recorder.ts');
  const libraries = await writeLibraries();
  writeLicences([...output, ...libraries.output]);
  if (isPackage) writePublishedMaps(output);
}

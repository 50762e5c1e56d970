// By default, the bundler writes one chunk for each set of entry points that share code. `splitbrain run` would then
// load 170 files, and Node spends more time on finding and linking a small file than on compiling it.

import { relative, sep } from 'node:path';

/** The entry points whose imports are merged, by a name for their chunks. */
const START_UPS = {
  run: /^host\/cli\/(main|commands\/run)\.ts$/,
  cli: /^host\/cli\/(main|commands\/[\w-]+)\.ts$/,
  fuzz: /^host\/(cli\/(main|commands\/fuzz)|tasks\/campaign\/fuzz|input\/loading\/(self-contained|choose-scenario))\.ts$/,
  worker: /^host\/workers\/pool\/job-worker\.ts$/,
  single: /^host\/workers\/jobs\/run-job\.ts$/,
  seeds: /^host\/workers\/jobs\/seeds-job\.ts$/,
  check: /^host\/workers\/pool\/check-worker\.ts$/,
};

/**
 * Returns a chunk name, such as `engine-cli-worker`, for each module that the command or a worker loads at start-up.
 *
 * Modules share a chunk if they are in the same top-level folder or package, and the same start-ups load them. No
 * start-up therefore loads more code than before, and code for browsers stays apart from code for Node. Imports between
 * folders point one way, so the chunks form no cycle.
 *
 * @param {import('rolldown').RolldownOutput['output']} files a bundle with the default chunks. Unlike the import
 *   statements, it shows which of the modules behind an `index.ts` are needed.
 * @param {string} root
 * @returns {Map<string, string>}
 */
export function startUpChunks(files, root) {
  const chunks = files.filter((file) => file.type === 'chunk');
  const pathOf = (/** @type {string} */ id) => relative(root, id).replaceAll(sep, '/');
  const byFile = new Map(chunks.map((chunk) => [chunk.fileName, chunk]));
  /** @type {Map<string, string>} */
  const names = new Map();
  for (const [startUp, entry] of Object.entries(START_UPS)) {
    const entries = chunks.filter(({ moduleIds }) => moduleIds.some((id) => entry.test(pathOf(id))));
    if (entries.length === 0) throw new Error(`no module matches ${entry}: update tools/start-up-chunks.js`);
    const loaded = new Set(entries);
    for (const chunk of loaded) {
      for (const imported of chunk.imports.map((file) => byFile.get(file))) if (imported) loaded.add(imported);
      // Entry points keep their own files: loading one starts a worker, or is needed for only one command.
      if (entries.includes(chunk)) continue;
      for (const id of chunk.moduleIds) {
        const folder = /^(?:node_modules\/|analysis\/|host\/(?=cli|api))?([\w-]+)\//.exec(
          pathOf(id).replace('base/node/', 'base-node/'),
        )?.[1];
        if (folder !== undefined) names.set(id, `${names.get(id) ?? folder}-${startUp}`);
      }
    }
  }
  return names;
}

// `npm run site` builds the static site in tools/site/dist. VitePress is installed on first use, into tools/site/node_modules.

import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { V8_FLAGS } from './v8-flags.js';

const root = fileURLToPath(new URL('../', import.meta.url));

/** Runs a command in the repository's root, and exits if it fails. */
function run(/** @type {string} */ command, /** @type {string[]} */ ...args) {
  // On Windows, npm is a batch file.
  const shell = command === 'npm' && process.platform === 'win32';
  const { status, error } = spawnSync(command, args, { cwd: root, stdio: 'inherit', shell });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

function node(/** @type {string[]} */ ...args) {
  run(process.execPath, ...V8_FLAGS, ...args);
}

function modifiedMs(/** @type {string} */ path) {
  return statSync(root + path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

if (modifiedMs('tools/site/node_modules/.package-lock.json') < modifiedMs('tools/site/package-lock.json'))
  run('npm', 'ci', '--prefix', 'tools/site', '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund');
node('tools/build.js', 'code', 'page');
node('node_modules/typedoc/bin/typedoc');
node('--import', './tools/register-typescript.js', 'tools/site/generate.ts');
node('tools/site/node_modules/vitepress/bin/vitepress.js', 'build', 'tools/site');
console.log('The site is in tools/site/dist. `npx splitbrain open` serves it.');

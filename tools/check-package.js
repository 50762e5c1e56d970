// Checks the tarball that npm would publish: its manifest with publint, and its types with "Are the types wrong?".

import { execSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';

/** The package has only ES modules. */
const UNSUPPORTED_RESOLUTIONS = ['node10', 'node16-cjs'];
/** A `.node.cjs` entry point returns the namespace of an ES module, so that module's types are the right ones. */
const REQUIRED_ES_MODULE = /\.node\.cjs$/;

/** Returns the tarball, and extracts it into `package` in the folder. */
function pack(/** @type {string} */ folder) {
  const env = { ...process.env, npm_config_pack_destination: folder };
  execSync('npm pack --loglevel=error', { cwd: new URL('../', import.meta.url), env });
  const tarball = readFileSync(join(folder, ...readdirSync(folder)));
  execSync('tar -xzf -', { cwd: folder, input: tarball });
  return new Uint8Array(tarball);
}

async function manifestProblems(/** @type {string} */ pkgDir) {
  const { messages, pkg } = await publint({ pkgDir, pack: false, level: 'warning', strict: true });
  return messages
    .filter(({ code, args }) => !(code === 'EXPORTS_TYPES_INVALID_FORMAT' && args.condition === 'require'))
    .map((message) => formatMessage(message, pkg));
}

async function typeProblems(/** @type {Uint8Array} */ tarball) {
  const contents = createPackageFromTarballData(tarball);
  // The library's own method lists all files on every call, which would take most of the time of this check.
  const search = contents.directoryExists.bind(contents);
  /** @type {Record<string, boolean>} */
  const known = Object.create(null);
  contents.directoryExists = (path) => (known[path] ??= search(path));
  const analysis = await checkPackage(contents);
  if (analysis.types === false) return ['the package has no types'];
  return analysis.problems
    .filter((problem) => !('resolutionKind' in problem && UNSUPPORTED_RESOLUTIONS.includes(problem.resolutionKind)))
    .filter((problem) => !(problem.kind === 'FalseESM' && REQUIRED_ES_MODULE.test(problem.implementationFileName)))
    .map((problem) => JSON.stringify({ ...problem, trace: undefined }));
}

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-package-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
const tarball = pack(folder);
const problems = [...(await manifestProblems(join(folder, 'package'))), ...(await typeProblems(tarball))];
console.log(problems.join('\n') || 'The package has no problems.');
if (problems.length > 0) process.exitCode = 1;

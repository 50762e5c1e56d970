// Checks the tarball that npm would publish: the size of its install, the links in its Markdown, its manifest
// with publint, and its types with "Are the types wrong?".

import { execSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { marked } from 'marked';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';

const ROOT = fileURLToPath(new URL('../', import.meta.url));
const INSTALL_MEGABYTES_MAX = 44;
const BLOCK_BYTES = 4096;
/** The package has only ES modules. */
const UNSUPPORTED_RESOLUTIONS = ['node10', 'node16-cjs'];
/** A `.node.cjs` entry point returns the namespace of an ES module, so that module's types are the right ones. */
const REQUIRED_ES_MODULE = /\.node\.cjs$/;

/** Returns the tarball, and extracts it into `package` in the folder. */
function pack(/** @type {string} */ folder) {
  const env = { ...process.env, npm_config_pack_destination: folder };
  execSync('npm pack --loglevel=error', { cwd: ROOT, env });
  const tarball = readFileSync(join(folder, ...readdirSync(folder)));
  execSync('tar -xzf -', { cwd: folder, input: tarball });
  return new Uint8Array(tarball);
}

/** Returns the space that `du -m` reports for the package and its dependencies, on a disk with blocks of 4 KiB. */
function installMegabytes(/** @type {string} */ pkgDir) {
  /** @type {{ packages: Record<string, { dev?: boolean }> }} */
  const { packages } = JSON.parse(readFileSync(`${ROOT}package-lock.json`, 'utf8'));
  const dependencies = Object.keys(packages).filter((path) => path !== '' && !packages[path]?.dev);
  const paths = [pkgDir, ...dependencies.map((path) => ROOT + path)].flatMap((top) => [
    top,
    ...readdirSync(top, { recursive: true, encoding: 'utf8' }).map((path) => join(top, path)),
  ]);
  const blocks = [...new Set(paths)].reduce((sum, path) => sum + Math.ceil(statSync(path).size / BLOCK_BYTES), 0);
  return (blocks * BLOCK_BYTES) / 2 ** 20;
}

function contentProblems(/** @type {string} */ pkgDir) {
  const files = readdirSync(pkgDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  /** @type {string[]} */
  const problems = [];
  for (const file of files.filter((one) => one.endsWith('.md'))) {
    void marked.walkTokens(marked.lexer(readFileSync(file, 'utf8')), (token) => {
      // The package has no pictures, so a reader sees their descriptions.
      if (token.type === 'image' && token.text === '')
        problems.push(`${relative(pkgDir, file)} has no description of the picture ${token.href}`);
      if (token.type !== 'link') return;
      const [path = ''] = String(token.href).split('#');
      if (URL.canParse(path) || existsSync(join(dirname(file), decodeURI(path)))) return;
      problems.push(`${relative(pkgDir, file)} links to ${path}, which is not in the "files" of package.json`);
    });
  }
  return problems;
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
const unpacked = join(folder, 'package');
const megabytes = installMegabytes(unpacked);
console.log(`An install takes ${megabytes.toFixed(1)} MB.`);
const problems = [
  ...(megabytes > INSTALL_MEGABYTES_MAX ? [`an install must take at most ${INSTALL_MEGABYTES_MAX} MB`] : []),
  ...contentProblems(unpacked),
  ...(await manifestProblems(unpacked)),
  ...(await typeProblems(tarball)),
];
console.log(problems.join('\n') || 'The package has no problems.');
if (problems.length > 0) process.exitCode = 1;

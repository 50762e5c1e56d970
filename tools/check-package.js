// Checks the tarball that npm would publish: the links in its Markdown, its manifest with publint, and its
// types with "Are the types wrong?".

import { execSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { marked } from 'marked';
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

function contentProblems(/** @type {string} */ pkgDir) {
  const files = readdirSync(pkgDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
  /** @type {string[]} */
  const problems = [];
  for (const file of files.filter((one) => one.endsWith('.md'))) {
    void marked.walkTokens(marked.lexer(readFileSync(file, 'utf8')), (token) => {
      if (token.type !== 'link' && token.type !== 'image') return;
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
const problems = [
  ...contentProblems(unpacked),
  ...(await manifestProblems(unpacked)),
  ...(await typeProblems(tarball)),
];
console.log(problems.join('\n') || 'The package has no problems.');
if (problems.length > 0) process.exitCode = 1;

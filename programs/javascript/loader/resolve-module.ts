import { builtinModules } from 'node:module';
import { posix } from 'node:path';
import { importedUrl, pathOfUrl, urlOfPath } from '../../../base/node/native-paths.js';
import { cachedByPath } from './file-cache.js';
import { LoadFailure } from './load-failure.js';
import { exportedTarget, importedTarget, type Mode } from './package-maps.js';
import { isTypeScript, manifestOf, packageFolders, REAL_DISK, type Disk, type Manifest } from './source-files.js';
import { aliasedPaths } from './typescript/tsconfig.js';

// Node's own resolver cannot be used: it has no synchronous entry for `import`, and it never reads a package.json again.

export interface ModuleSearch {
  readonly specifier: string;
  /** Like all paths in the loader, it has the form that `posixPath` returns. */
  readonly importer: string;
  readonly mode: Mode;
  readonly disk: Disk;
  /** The extensions that may be omitted. */
  readonly extensions: readonly string[];
  /** The folders in which packages are looked up. Default: the `node_modules` folders above the importer. */
  readonly folders?: readonly string[] | undefined;
}

/** The keys of `require.extensions` in a new process, separated by commas. */
export const EXTENSIONS = '.js,.json,.node';
export const UNPREFIXED = builtinModules.filter((name) => !name.startsWith('node:'));
/** The built-in modules that need the prefix. The list is fixed, because Node's depends on its version. */
export const PREFIXED = ['node:ffi', 'node:sea', 'node:sqlite', 'node:test', 'node:test/reporters'];
const BUILT_INS = new Set([...PREFIXED, ...UNPREFIXED, ...UNPREFIXED.map((name) => `node:${name}`)]);
const RELATIVE = /^\.\.?(\/|$)/;
const PACKAGE_AND_SUBPATH = /^((?:@[^/]*\/)?[^/]*)(.*)$/s;

export function isBuiltIn(specifier: string): boolean {
  return BUILT_INS.has(specifier);
}

export function isPath(specifier: string): boolean {
  return RELATIVE.test(specifier) || posix.isAbsolute(specifier);
}

const resolvers = cachedByPath((list) => {
  const extensions = list.split(',');
  const resolver = (importer: string, mode: Mode) =>
    cachedByPath((specifier) => searchModule({ specifier, importer, mode, extensions, disk: REAL_DISK }));
  const shared = cachedByPath((file) => ({ import: resolver(file, 'import'), require: resolver(file, 'require') }));
  // Only the importer's folder and language matter.
  return cachedByPath((importer) =>
    shared(posix.join(posix.dirname(importer), isTypeScript(importer) ? 'any.ts' : 'any.js')),
  );
});

/** Like `searchModule` on the real disk, but cached. */
export function resolveModule(specifier: string, importer: string, mode: Mode, extensions = EXTENSIONS): string {
  return resolvers(extensions)(importer)[mode](specifier);
}

/**
 * Returns the real path of a module, or a name such as `node:fs`.
 *
 * @throws LoadFailure if there is no such module
 */
export function searchModule(request: ModuleSearch): string {
  const { specifier, importer, mode, disk } = request;
  if (isBuiltIn(specifier)) return specifier.replace(/^(node:)?/, 'node:');
  if (specifier.startsWith('node:')) {
    const hint = 'check the name; modules that only later versions of Node have are not available';
    throw new LoadFailure(`No such built-in module: ${specifier}`, { code: 'ERR_UNKNOWN_BUILTIN_MODULE', hint });
  }
  if (mode === 'import' && (isPath(specifier) || URL.canParse(specifier))) return found(request, importedPath(request));
  if (isPath(specifier))
    return found(request, posix.resolve(posix.dirname(importer), specifier) + (namesFolder(specifier) ? '/' : ''));
  for (const path of isTypeScript(importer) ? aliasedPaths(specifier, importer) : []) {
    const aliased = searchTypeScript(request, path);
    if (aliased !== undefined) return disk.realPath(aliased);
  }
  const manifest = manifestOf(importer, disk);
  if (!specifier.startsWith('#') || (mode === 'require' && manifest?.imports === undefined))
    return resolvePackage(request, manifest);
  const target = importedTarget(manifest, specifier, mode);
  if (target.startsWith('./')) return mapped(request, manifest!, target);
  return isBuiltIn(target) ? `node:${target}` : resolvePackage({ ...request, specifier: target }, manifest);
}

function resolvePackage(request: ModuleSearch, own: Manifest | undefined): string {
  const { specifier, importer, mode, disk, folders = packageFolders(posix.dirname(importer)) } = request;
  const [, name = '', subpath = ''] = PACKAGE_AND_SUBPATH.exec(specifier)!;
  const exported = (manifest: Manifest): string =>
    mapped(request, manifest, exportedTarget(manifest, `.${subpath}`, mode));
  if (own?.name === name && hasExports(own)) return exported(own);
  const isInstalledIn = (folder: string): boolean => disk.kindOf(posix.join(folder, name)) === 'folder';
  for (const folder of folders) {
    if (disk.kindOf(folder) !== 'folder') continue;
    const manifest = disk.manifestIn(posix.join(folder, name));
    if (manifest !== undefined && hasExports(manifest)) return exported(manifest);
    const path = posix.join(folder, specifier);
    if (mode === 'import' && subpath !== '' && isInstalledIn(folder)) return found(request, path);
    const file = mode === 'import' ? searchFolder(request, path) : search(request, path);
    if (file !== undefined) return disk.realPath(file);
  }
  throw notFound(
    request,
    folders.some(isInstalledIn) ? `check the path, and that ${name} is built` : `install it: npm install ${name}`,
  );
}

/** Finds the file for a path. TypeScript may omit the extension even in an import, or write `x.js` to mean `x.ts`. */
function found(request: ModuleSearch, path: string): string {
  const { specifier, importer, mode, disk } = request;
  const file = isTypeScript(importer) ? searchTypeScript(request, path) : search(request, path);
  if (file === undefined)
    throw notFound(
      request,
      `check the path${RELATIVE.test(specifier) ? ', which is relative to the importing file' : ''}`,
    );
  if (file === path || mode === 'require' || isTypeScript(importer)) return disk.realPath(file);
  const meant = isPath(specifier)
    ? `./${posix.relative(posix.dirname(importer), file)}`
    : specifier + file.slice(path.length);
  const hint = `an import needs the full file name: ${meant.replace(/^\.\/\.\./, '..')}`;
  if (disk.kindOf(path) !== 'folder') throw notFound(request, hint);
  throw new LoadFailure(`Directory import '${specifier}' is not supported`, {
    code: 'ERR_UNSUPPORTED_DIR_IMPORT',
    hint,
  });
}

/** Finds the file for a target in `exports` or `imports`. */
function mapped(request: ModuleSearch, { folder }: Manifest, target: string): string {
  const { disk, importer } = request;
  const path = posix.join(folder, target);
  const file =
    disk.kindOf(path) === 'file' ? path : isTypeScript(importer) ? typeScriptSource(request, path) : undefined;
  if (file === undefined)
    throw notFound(request, `its package.json names ${target}, which is missing: build the package`);
  return disk.realPath(file);
}

function searchTypeScript(request: ModuleSearch, path: string): string | undefined {
  const extensions = ['.ts', '.tsx', ...request.extensions, '.jsx'];
  return typeScriptSource(request, path) ?? search({ ...request, extensions }, path);
}

function typeScriptSource(request: ModuleSearch, path: string): string | undefined {
  return searchFile(request, path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2'), path.endsWith('.js') ? ['x'] : []);
}

function search(request: ModuleSearch, path: string): string | undefined {
  return (namesFolder(path) ? undefined : searchFile(request, path)) ?? searchFolder(request, path);
}

function searchFile({ disk, extensions }: ModuleSearch, path: string, endings = extensions): string | undefined {
  return disk.kindOf(path) === 'file' ? path : withEnding(disk, path, endings);
}

function withEnding(disk: Disk, path: string, endings: readonly string[]): string | undefined {
  return endings.map((ending) => path + ending).find((file) => disk.kindOf(file) === 'file');
}

function searchFolder(request: ModuleSearch, folder: string): string | undefined {
  const { disk, extensions } = request;
  if (disk.kindOf(folder) !== 'folder') return undefined;
  const index = (path: string): string | undefined => withEnding(disk, posix.join(path, 'index'), extensions);
  const main = disk.manifestIn(folder)?.main;
  if (typeof main !== 'string' || main === '') return index(folder);
  return searchFile(request, posix.resolve(folder, main)) ?? index(posix.resolve(folder, main)) ?? index(folder);
}

function importedPath({ specifier, importer }: ModuleSearch): string {
  try {
    return pathOfUrl(importedUrl(specifier, urlOfPath(importer)));
  } catch {
    const details = { code: 'ERR_UNSUPPORTED_ESM_URL_SCHEME', hint: 'import a file or a package' };
    throw new LoadFailure(`Cannot import '${specifier}', which is not the URL of a local file`, details);
  }
}

function namesFolder(path: string): boolean {
  return /(^|\/)\.{0,2}$/.test(path);
}

function hasExports({ exports }: Manifest): boolean {
  return exports !== undefined && exports !== null;
}

function notFound({ specifier, mode }: ModuleSearch, hint: string): LoadFailure {
  const code = mode === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
  const what = mode === 'import' && !isPath(specifier) && !URL.canParse(specifier) ? 'package' : 'module';
  return new LoadFailure(`Cannot find ${what} '${specifier}'`, { code, hint });
}

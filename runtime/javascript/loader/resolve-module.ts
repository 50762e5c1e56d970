import { realpathSync } from 'node:fs';
import { builtinModules } from 'node:module';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { cachedByPath } from './file-cache.js';
import { LoadFailure } from './load-failure.js';
import { exportedTarget, importedTarget, type Mode } from './package-maps.js';
import { isTypeScript, kindOf, manifestIn, manifestOf, packageFolders, type Manifest } from './source-files.js';
import { aliasedPaths } from './tsconfig.js';

// Node's own resolver cannot be used: it has no synchronous entry for `import`, and it never reads a package.json again.

interface Request {
  readonly specifier: string;
  readonly importer: string;
  readonly mode: Mode;
}

const EXTENSIONS = ['.js', '.json', '.node'];
/** The built-in modules that need the prefix. The list is fixed, because Node's depends on its version. */
const PREFIXED = ['node:sea', 'node:sqlite', 'node:test', 'node:test/reporters'];
const RELATIVE = /^\.\.?([/\\]|$)/;
const PACKAGE_AND_SUBPATH = /^((?:@[^/]*\/)?[^/]*)(.*)$/s;

export function isBuiltIn(specifier: string): boolean {
  const name = specifier.replace(/^node:/, '');
  return PREFIXED.includes(specifier) || (!name.startsWith('node:') && builtinModules.includes(name));
}

export function isPath(specifier: string): boolean {
  return RELATIVE.test(specifier) || isAbsolute(specifier);
}

/** Resolves symbolic links, so that a package that pnpm has linked finds its own dependencies. */
export const realPath = cachedByPath((path) => (kindOf(path) === undefined ? path : realpathSync.native(path)));

const resolvers = cachedByPath((importer) => ({
  import: cachedByPath((specifier) => resolveRequest({ specifier, importer, mode: 'import' })),
  require: cachedByPath((specifier) => resolveRequest({ specifier, importer, mode: 'require' })),
}));

/**
 * Returns the real path of a module, or a name such as `node:fs`.
 *
 * @throws LoadFailure if there is no such module
 */
export function resolveModule(specifier: string, importer: string, mode: Mode): string {
  return resolvers(importer)[mode](specifier);
}

function resolveRequest(request: Request): string {
  const { specifier, importer, mode } = request;
  if (isBuiltIn(specifier)) return specifier.replace(/^(node:)?/, 'node:');
  if (specifier.startsWith('node:')) {
    const hint = 'check the name; modules that only later versions of Node have are not available';
    throw new LoadFailure(`No such built-in module: ${specifier}`, { code: 'ERR_UNKNOWN_BUILTIN_MODULE', hint });
  }
  if (mode === 'import' && (isPath(specifier) || URL.canParse(specifier))) return found(request, pathOfUrl(request));
  if (isPath(specifier))
    return found(request, resolve(dirname(importer), specifier) + (namesFolder(specifier) ? sep : ''));
  const aliased = isTypeScript(importer)
    ? aliasedPaths(specifier, importer).map(searchTypeScript).find(Boolean)
    : undefined;
  if (aliased !== undefined) return realPath(aliased);
  const manifest = manifestOf(importer);
  if (!specifier.startsWith('#') || (mode === 'require' && manifest?.imports === undefined))
    return resolvePackage(request, manifest);
  const target = importedTarget(manifest, specifier, mode);
  if (target.startsWith('./')) return mapped(request, manifest!, target);
  return isBuiltIn(target) ? `node:${target}` : resolvePackage({ ...request, specifier: target }, manifest);
}

function resolvePackage(request: Request, own: Manifest | undefined): string {
  const { specifier, importer, mode } = request;
  const [, name = '', subpath = ''] = PACKAGE_AND_SUBPATH.exec(specifier)!;
  const exported = (manifest: Manifest): string =>
    mapped(request, manifest, exportedTarget(manifest, `.${subpath}`, mode));
  if (own?.name === name && hasExports(own)) return exported(own);
  for (const folder of packageFolders(dirname(importer))) {
    if (kindOf(folder) !== 'folder') continue;
    const manifest = manifestIn(join(folder, name));
    if (manifest !== undefined && hasExports(manifest)) return exported(manifest);
    const path = join(folder, specifier);
    if (mode === 'import' && subpath !== '' && kindOf(join(folder, name)) === 'folder') return found(request, path);
    const file = mode === 'import' ? searchFolder(path, EXTENSIONS) : search(path, EXTENSIONS);
    if (file !== undefined) return realPath(file);
  }
  const isInstalled = packageFolders(dirname(importer)).some((folder) => kindOf(join(folder, name)) === 'folder');
  throw notFound(
    request,
    isInstalled ? `check the path, and that ${name} is built` : `install it: npm install ${name}`,
  );
}

/** Finds the file for a path. TypeScript may omit the extension even in an import, or write `x.js` to mean `x.ts`. */
function found(request: Request, path: string): string {
  const { importer, mode } = request;
  const file = isTypeScript(importer) ? searchTypeScript(path) : search(path, EXTENSIONS);
  if (file === undefined) throw notFound(request, 'check the path, which is relative to the importing file');
  if (file === path || mode === 'require' || isTypeScript(importer)) return realPath(file);
  const meant = isPath(request.specifier)
    ? `./${relative(dirname(importer), file)}`
    : request.specifier + file.slice(path.length);
  const hint = `an import needs the full file name: ${meant.replaceAll(sep, '/').replace(/^\.\/\.\./, '..')}`;
  if (kindOf(path) !== 'folder') throw notFound(request, hint);
  throw new LoadFailure(`Directory import '${request.specifier}' is not supported`, {
    code: 'ERR_UNSUPPORTED_DIR_IMPORT',
    hint,
  });
}

/** Finds the file for a target in `exports` or `imports`. */
function mapped(request: Request, { folder }: Manifest, target: string): string {
  const path = join(folder, target);
  const file = kindOf(path) === 'file' ? path : isTypeScript(request.importer) ? typeScriptSource(path) : undefined;
  if (file === undefined)
    throw notFound(request, `its package.json names ${target}, which is missing: build the package`);
  return realPath(file);
}

function searchTypeScript(path: string): string | undefined {
  return typeScriptSource(path) ?? search(path, ['.ts', ...EXTENSIONS]);
}

function typeScriptSource(path: string): string | undefined {
  const source = path.replace(/\.([cm]?)js$/, '.$1ts');
  return kindOf(source) === 'file' ? source : undefined;
}

function search(path: string, extensions: readonly string[]): string | undefined {
  return (namesFolder(path) ? undefined : searchFile(path, ['', ...extensions])) ?? searchFolder(path, extensions);
}

function searchFile(path: string, endings: readonly string[]): string | undefined {
  return endings.map((ending) => path + ending).find((file) => kindOf(file) === 'file');
}

function searchFolder(folder: string, extensions: readonly string[]): string | undefined {
  if (kindOf(folder) !== 'folder') return undefined;
  const index = (path: string): string | undefined => searchFile(join(path, 'index'), extensions);
  const main = manifestIn(folder)?.main;
  if (typeof main !== 'string' || main === '') return index(folder);
  return searchFile(resolve(folder, main), ['', ...extensions]) ?? index(resolve(folder, main)) ?? index(folder);
}

function pathOfUrl({ specifier, importer }: Request): string {
  try {
    return fileURLToPath(new URL(specifier, pathToFileURL(importer)));
  } catch {
    const details = { code: 'ERR_UNSUPPORTED_ESM_URL_SCHEME', hint: 'import a file or a package' };
    throw new LoadFailure(`Cannot import '${specifier}', which is not the URL of a local file`, details);
  }
}

function namesFolder(path: string): boolean {
  return /(^|[/\\])\.{0,2}$/.test(path);
}

function hasExports({ exports }: Manifest): boolean {
  return exports !== undefined && exports !== null;
}

function notFound({ specifier, mode }: Request, hint: string): LoadFailure {
  const code = mode === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
  const what = mode === 'import' && !isPath(specifier) && !URL.canParse(specifier) ? 'package' : 'module';
  return new LoadFailure(`Cannot find ${what} '${specifier}'`, { code, hint });
}

import * as native from 'node:path';
import { posix, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

// A simulated host runs Linux, whatever the real machine runs. On Windows, a real file therefore has two paths:
// `C:\app\main.js` is `/C:/app/main.js` to a program, and `\\server\share\main.js` is `/UNC/server/share/main.js`.
// Elsewhere, the two are equal. The module loader and stack frames use the programs' form.
// Each conversion leaves a path that already has its form unchanged.

/** Returns the path at which programs see a real file. */
export function posixPath(path: string): string {
  if (sep === '/') return path;
  if (path.startsWith('\\\\')) return `/UNC${path.slice(1).replaceAll('\\', '/')}`;
  return /^[a-z]:[\\/]/i.test(path) ? `/${path.replaceAll('\\', '/')}` : path;
}

/** Reverses `posixPath`. */
export function nativePath(path: string): string {
  if (sep === '/') return path;
  if (path.startsWith('/UNC/')) return `\\${path.slice('/UNC'.length).replaceAll('/', '\\')}`;
  const [, drive, rest = ''] = /^\/([a-z]:)(?:\/(.*))?$/i.exec(path) ?? [];
  return drive === undefined ? path : `${drive}\\${rest.replaceAll('/', '\\')}`;
}

/** Returns the functions of `node:path` whose results have the same form as the given path. */
export function pathFunctionsFor(path: string): Pick<typeof posix, 'join' | 'dirname' | 'basename' | 'resolve'> {
  return path.startsWith('/') ? posix : native;
}

/** Returns a real path with `/` as its separator, which is valid on every platform. Print and store paths in this form. */
export function withSlashes(path: string): string {
  return nativePath(path).replaceAll(sep, '/');
}

/** Like `join` of `node:path`, but the result has `/` as its separator. */
export function joinPath(...parts: string[]): string {
  return withSlashes(native.join(...parts));
}

/** Like `relative` of `node:path`, but the result has `/` as its separator. */
export function relativePath(from: string, to: string): string {
  return withSlashes(relative(nativePath(from), nativePath(to)));
}

/** Converts a file URL to a program's path. */
export function pathOfUrl(url: string | URL): string {
  const { hostname, pathname } = new URL(url);
  const isShare = hostname !== '' && sep !== '/';
  return fileURLToPath(isShare ? `file:///UNC/${hostname}${pathname}` : url, { windows: false });
}

/** Reverses `pathOfUrl`. */
export function urlOfPath(path: string): URL {
  return pathToFileURL(path, { windows: false });
}

/** Resolves an import. Against `file:///C:/app/main.js`, the URL standard would turn `/tmp/x.js` into `/C:/tmp/x.js`. */
export function importedUrl(specifier: string, importer: string | URL): URL {
  const isFromRoot = specifier.startsWith('/') && String(importer).startsWith('file:');
  return new URL(specifier, isFromRoot ? 'file:///' : importer);
}

/** Returns a module's `__dirname` and `__filename`. */
export function locationOf(file: string): { readonly dirname: string; readonly filename: string } {
  return { dirname: posix.dirname(file), filename: file };
}

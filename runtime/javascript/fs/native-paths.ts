import { posix, sep } from 'node:path';

// A simulated host runs Linux, whatever the real machine runs. On Windows, a real file therefore has two paths:
// `C:\app\main.js` is `/C:/app/main.js` to a program, and `\\server\share\main.js` is `/UNC/server/share/main.js`.
// Elsewhere, the two are equal. Each conversion leaves a path that already has its form unchanged.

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

/** Returns a module's `__dirname` and `__filename`. */
export function locationOf(file: string): { readonly dirname: string; readonly filename: string } {
  const filename = posixPath(file);
  return { dirname: posix.dirname(filename), filename };
}

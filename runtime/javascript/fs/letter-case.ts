import { existsSync, readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { cachedByPath } from '../loader/file-cache.js';
import { nativePath } from './native-paths.js';

/** Returns the names in a real folder, or none if it cannot be listed. */
const namesIn = cachedByPath((folder): ReadonlySet<string> => {
  try {
    return new Set(readdirSync(nativePath(folder)));
  } catch {
    return new Set();
  }
});

/**
 * Returns a path with each name in the letter case that it has on the real disk. Links are not resolved.
 *
 * @param path a normalized path in the form that `posixPath` returns
 */
export const withRealCase: (path: string) => string = cachedByPath((path) => {
  if (posix.dirname(path) === path) return path;
  const folder = withRealCase(posix.dirname(path));
  const name = posix.basename(path);
  const names = namesIn(folder);
  const isOtherCase = (other: string): boolean => other.toLowerCase() === name.toLowerCase();
  // On Linux, a name that is not listed does not exist. Elsewhere it may also be an alias, such as `PROGRA~1`.
  const isListed = names.has(name) || !existsSync(nativePath(path));
  return posix.join(folder, isListed ? name : ([...names].find(isOtherCase) ?? name));
});

/** True if the real disk has this path only in another letter case. Windows and macOS then find it, but Linux does not. */
export function hasWrongCase(path: string): boolean {
  const normal = posix.resolve(path);
  return withRealCase(normal) !== normal;
}

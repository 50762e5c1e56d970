import { copyFileSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isInside } from './go-packages.js';

/**
 * Creates a folder with the content of another, except for some new or changed files. Unchanged subfolders are links.
 * @param changes the text of each file, by its path in the source
 */
export function mirrorFolder(source: string, target: string, changes: ReadonlyMap<string, string>): void {
  mkdirSync(target);
  for (const [path, text] of changes) if (dirname(path) === source) writeFileSync(join(target, basename(path)), text);
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const [from, to] = [join(source, entry.name), join(target, entry.name)];
    if (changes.has(from)) continue;
    if (entry.isFile()) copyFileSync(from, to);
    else if ([...changes.keys()].some((path) => isInside(path, from))) mirrorFolder(from, to, changes);
    else symlinkSync(from, to, 'junction');
  }
}

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/**
 * The files that an import path can resolve to, following the same rules as the scenario loader. For example,
 * `./vote.js` can refer to `vote.ts`.
 */
const CANDIDATES = [
  (path: string) => path,
  (path: string) => path.replace(/\.([cm]?)js$/, '.$1ts'),
  ...['.ts', '.mts', '.js', '.mjs', '.json', '/index.ts', '/index.js'].map((ending) => (path: string) => path + ending),
];

/**
 * Hashes a scenario file and everything that it imports by relative path, to detect edits.
 *
 * @returns undefined if the file does not exist
 */
export function codeVersion(file: string): string | undefined {
  const texts = new Map<string, string>();
  const add = (path: string): void => {
    const found = CANDIDATES.map((meant) => meant(path)).find((one) => texts.has(one) || textOf(one) !== undefined);
    if (found === undefined || texts.has(found)) return;
    const text = textOf(found)!;
    texts.set(found, text);
    for (const [, imported] of text.matchAll(/\b(?:from|import|require)[\s(]*['"](\.[^'"]+)['"]/g))
      add(resolve(dirname(found), imported!));
  };
  add(resolve(file));
  if (texts.size === 0) return undefined;
  const hash = createHash('sha256');
  for (const text of texts.values()) hash.update(`${text.length}:${text}`);
  return hash.digest('hex').slice(0, 16);
}

function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}

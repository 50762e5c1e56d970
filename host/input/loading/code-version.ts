import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { aliasedPaths, isTypeScript, unlessFailed } from '../../../programs/javascript/loader/index.js';
import { isScript, extensionOf, isYaml, textIfReadable } from '../files/files.js';

/**
 * The files that an import path can resolve to, following the same rules as the scenario loader. For example,
 * `./vote.js` can refer to `vote.ts`.
 */
const CANDIDATES = [
  (path: string) => path,
  (path: string) => path.replace(/\.([cm]?)js$/, '.$1ts'),
  ...['.ts', '.mts', '.js', '.mjs', '.json', '/index.ts', '/index.js', '.cjs', '.cts'].map(
    (ending) => (path: string) => path + ending,
  ),
];

/**
 * Hashes a scenario file, its programs and protocols, and everything that they import from the project, to detect edits.
 *
 * @returns undefined if none of the files exists
 */
export function codeVersion(file: string, programs: readonly string[] = []): string | undefined {
  const texts = sourceTexts([file, ...programs]);
  if (texts.length === 0) return undefined;
  const hash = createHash('sha256');
  for (const text of texts) hash.update(`${text.length}:${text}`);
  return hash.digest('hex').slice(0, 16);
}

/** Returns the contents of the files that exist, and of everything that they import by a relative path or an alias. */
export function sourceTexts(files: readonly string[]): string[] {
  return [...sourceFiles(files).values()];
}

/**
 * Like `sourceTexts`, but keyed by absolute path.
 *
 * @param moreImports returns further files that a file imports
 */
export function sourceFiles(
  files: readonly string[],
  moreImports: (file: string, text: string) => readonly string[] = () => [],
): Map<string, string> {
  const texts = new Map<string, string>();
  const add = (path: string): void => {
    const found = CANDIDATES.map((meant) => meant(path)).find(
      (one) => texts.has(one) || textIfReadable(one) !== undefined,
    );
    if (found === undefined || texts.has(found)) return;
    // Decoding a binary file as text would hide changes to its invalid bytes.
    const text = extensionOf(found) === '.wasm' ? readFileSync(found, 'base64') : textIfReadable(found)!;
    texts.set(found, text);
    for (const [, imported] of text.matchAll(/\b(?:from|import|require)[\s(]*['"]([^'"\n]+)['"]/g))
      for (const meant of importedPaths(imported!, found)) add(meant);
    // The key of a decoder is a port number.
    if (isYaml(found) || isScript(found))
      for (const [, named] of text.matchAll(
        /\b(?:protocol|model|history|\d+)['"]?\s*:\s*['"]?([^'",}\n#]+\.(?:[cm]?[jt]s|ya?ml))\b/g,
      ))
        add(resolve(dirname(found), named!));
    for (const series of seriesFiles(found, text)) add(series);
    for (const more of moreImports(found, text)) add(more);
  };
  for (const file of files) add(resolve(file));
  return texts;
}

/** Returns the paths that a relative import, or an alias of `tsconfig.json`, may refer to. */
function importedPaths(specifier: string, importer: string): readonly string[] {
  if (specifier.startsWith('.')) return [resolve(dirname(importer), specifier)];
  if (!isTypeScript(importer) || /^splitbrain\b/.test(specifier)) return [];
  return (unlessFailed(() => aliasedPaths(specifier, importer)) ?? []).map((path) => resolve(path));
}

/** Returns the file with the recorded load of a YAML scenario, if it names one. */
export function seriesFiles(file: string, text: string): string[] {
  const series = isYaml(file) ? /\bseries:[^]*?\bfile:\s*['"]?([^'",}\n#]+)/.exec(text) : null;
  return series === null ? [] : [resolve(dirname(file), series[1]!.trim())];
}

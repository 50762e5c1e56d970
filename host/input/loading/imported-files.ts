import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isScript, extensionOf, isYaml, textIfReadable } from '../files/files.js';
import { typeScriptSourceOf } from './typescript-source.js';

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
 * Returns the contents of the files that exist, and of everything that they import by a relative path, by absolute path.
 *
 * @param moreImports returns further files that a file imports
 */
export function importedFiles(
  files: readonly string[],
  moreImports: (file: string, text: string) => readonly string[] = () => [],
): Map<string, string> {
  const texts = new Map<string, string>();
  const add = (path: string): void => {
    // A scenario gets the TypeScript file, but a program may get the JavaScript file beside it.
    const source = typeScriptSourceOf(path);
    if (source !== undefined && source !== path) add(source);
    const found = CANDIDATES.map((meant) => meant(path)).find(
      (one) => texts.has(one) || textIfReadable(one) !== undefined,
    );
    if (found === undefined || texts.has(found)) return;
    // Decoding a binary file as text would hide changes to its invalid bytes.
    const text = extensionOf(found) === '.wasm' ? readFileSync(found, 'base64') : textIfReadable(found)!;
    texts.set(found, text);
    for (const specifier of specifiersIn(text)) if (specifier.startsWith('.')) add(resolve(dirname(found), specifier));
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

export function specifiersIn(text: string): string[] {
  return Array.from(text.matchAll(/\b(?:from|import|require)[\s(]*['"]([^'"\n]+)['"]/g), ([, specifier]) => specifier!);
}

/** Returns the file with the recorded load of a YAML scenario, if it names one. */
export function seriesFiles(file: string, text: string): string[] {
  const series = isYaml(file) ? /\bseries:[^]*?\bfile:\s*['"]?([^'",}\n#]+)/.exec(text) : null;
  return series === null ? [] : [resolve(dirname(file), series[1]!.trim())];
}

import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { aliasedPaths, isTypeScript, unlessFailed } from '../../../programs/javascript/loader/index.js';
import { importedFiles, specifiersIn } from './imported-files.js';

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
 * Like `importedFiles`, but also follows the aliases of `tsconfig.json`.
 *
 * @param moreImports returns further files that a file imports
 */
export function sourceFiles(
  files: readonly string[],
  moreImports: (file: string, text: string) => readonly string[] = () => [],
): Map<string, string> {
  return importedFiles(files, (file, text) => [...aliasedImports(file, text), ...moreImports(file, text)]);
}

function aliasedImports(importer: string, text: string): string[] {
  if (!isTypeScript(importer)) return [];
  const bare = specifiersIn(text).filter((specifier) => !/^(\.|splitbrain\b)/.test(specifier));
  return bare
    .flatMap((specifier) => unlessFailed(() => aliasedPaths(specifier, importer)) ?? [])
    .map((path) => resolve(path));
}

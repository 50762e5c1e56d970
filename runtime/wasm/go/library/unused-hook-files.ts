import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_FILE } from '../../go-package-files.js';
import type { GoPackage } from '../go-packages.js';

const BASE_FILE = 'splitbrain.go';
/** The use of a name that `BASE_FILE` does not declare, or an import under another name. */
const MAY_USE_HOOKS =
  /\bsplitbrain\.(?!(Call|Session|Handle|Definite|Serve|Mark|Expose)\b)[A-Z]|^\s*(import +\(?)?(?!import\b)[\w.]+ +"([^"]*\/)?splitbrain"/m;

/**
 * Returns the files with the hooks for libraries, if a program imports their package but does not use them. The linker
 * would drop their code, but they would still reorder the module's constants, and could thereby change a stored run.
 */
export function unusedHookFiles(packages: readonly GoPackage[]): string[] {
  return packages.flatMap(({ ImportPath, Dir = '', GoFiles = [] }) => {
    const files = GoFiles.filter((name) => name !== BASE_FILE && PACKAGE_FILE.test(`${ImportPath}/${name}`));
    if (files.length === 0) return [];
    const importers = packages.filter(({ Imports }) => Imports?.includes(ImportPath));
    return importers.some(mayUseHooks) ? [] : files.map((name) => join(Dir, name));
  });
}

function mayUseHooks({ Dir = '', GoFiles = [] }: GoPackage): boolean {
  return GoFiles.some((name) => MAY_USE_HOOKS.test(readFileSync(join(Dir, name), 'utf8')));
}

import { statSync } from 'node:fs';

/**
 * Returns the TypeScript file that tsc takes for an imported path, if there is one. `./rule.js` means `rule.ts`, even
 * if an earlier output of the compiler lies beside it.
 */
export function typeScriptSourceOf(path: string): string | undefined {
  if (/\.[cm]?js$/.test(path)) return [path.replace(/js$/, 'ts')].find(isFile);
  // A file, in either language, comes before the index of a folder.
  const found = [path, `${path}.ts`, `${path}.js`, `${path}/index.ts`].find(isFile);
  return found?.endsWith('.ts') === true ? found : undefined;
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

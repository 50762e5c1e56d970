import { dirname, extname, resolve } from 'node:path';
import { existsSync } from 'node:fs';
import { createJiti } from 'jiti';
import { isFolder, isYaml, readText, shown } from '../files/files.js';
import { isScript, yamlOfScript } from '../files/script-file.js';

/** What a page has besides the files of its user. */
const OURS = /^splitbrain(\/(engine|checkers|scenarios|fuzz|protocols\/[\w-]+))?$/;
const REQUIRED = /\brequire\("([^"]+)"\)/g;
/** `./protocol.js` may stand for a file in TypeScript. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.js', '.ts'],
  '.mjs': ['.mjs', '.mts'],
  '': ['.ts', '.js', '.mts', '.mjs', '/index.ts', '/index.js'],
};

/**
 * The program that makes a scenario of one's own known to the engine in a page: its file with all that it imports, or its YAML.
 *
 * @returns undefined for one that imports a package, or anything else that a page does not have: its run can then only be looked at
 */
export function ownProgram(file: string): string | undefined {
  const yaml = isYaml(file) ? readText(file) : isScript(file) ? yamlOfScript(file) : null;
  if (yaml !== null) return yaml && `ownText(${JSON.stringify(yaml)}, ${JSON.stringify(shown(file))});`;
  const jiti = createJiti(import.meta.url, { moduleCache: false, fsCache: false });
  const files = [resolve(file)];
  const modules: string[] = [];
  // `files` grows while it is read.
  for (const path of files) {
    const code = jiti.transform({ source: readText(path), filename: path, ts: true, async: false });
    const places: Record<string, number> = {};
    for (const [, asked = ''] of code.matchAll(REQUIRED)) {
      if (OURS.test(asked)) continue;
      const found = asked.startsWith('.') ? sourceOf(resolve(dirname(path), asked)) : undefined;
      if (found === undefined) return undefined;
      if (!files.includes(found)) files.push(found);
      places[asked] = files.indexOf(found);
    }
    modules.push(`[function (exports, module, require) {${code}\n}, ${JSON.stringify(places)}]`);
  }
  return `ownCode([${modules.join(',\n')}], ${JSON.stringify(shown(file))});`;
}

function sourceOf(path: string): string | undefined {
  const ending = extname(path);
  const endings = SOURCES[ending];
  const bare = endings === undefined || ending === '' ? path : path.slice(0, -ending.length);
  return [path, ...(endings ?? SOURCES['']!).map((one) => bare + one)].find(
    (one) => existsSync(one) && !isFolder(one) && /\.m?[jt]s$/.test(one),
  );
}

import { dirname, extname, resolve } from 'node:path';
import { existsSync } from 'node:fs';
import { createJiti } from 'jiti';
import { isScript, isFolder, isYaml, readText, shown } from '../files/files.js';
import { yamlOfScript } from '../files/script-file.js';
import { protocolFilesIn } from './yaml-protocols.js';

/** The modules that the visualizer provides to a user's code. */
const OURS = /^splitbrain(\/(engine|checkers|scenarios|fuzz|protocols\/[\w-]+))?$/;
const REQUIRED = /\brequire\("([^"]+)"\)/g;
/** An import of `./protocol.js` can refer to a TypeScript file. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.js', '.ts'],
  '.mjs': ['.mjs', '.mts'],
  '': ['.ts', '.js', '.mts', '.mjs', '/index.ts', '/index.js'],
};

/**
 * Returns a script that registers a user's scenario in the visualizer: either its YAML with the protocols that it
 * names, or its code. Code is bundled with its imports.
 *
 * @returns undefined if the code imports something that the visualizer lacks, such as a package; the run can then be
 *   viewed but not re-run
 */
export function ownProgram(file: string): string | undefined {
  const yaml = isYaml(file) ? readText(file) : isScript(file) ? yamlOfScript(file) : null;
  if (yaml === undefined) return undefined;
  const name = JSON.stringify(shown(file));
  if (yaml === null) {
    const modules = bundled(file);
    return modules && `ownCode(${modules}, ${name});`;
  }
  const protocols = [...protocolFilesIn(yaml)].map((written) => ({
    written,
    modules: bundled(resolve(dirname(file), written)),
  }));
  if (protocols.some(({ modules }) => modules === undefined)) return undefined;
  const entries = protocols.map(({ written, modules }) => `[${JSON.stringify(written)}, ${modules!}]`);
  return `ownText(${JSON.stringify(yaml)}, ${name}, [${entries.join(',\n')}]);`;
}

/** Returns the source of a list of modules: the file, followed by its imports. */
function bundled(file: string): string | undefined {
  const jiti = createJiti(import.meta.url, { moduleCache: false, fsCache: false });
  const files = [resolve(file)];
  const modules: string[] = [];
  // The loop appends to `files` as it discovers imports.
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
  return `[${modules.join(',\n')}]`;
}

function sourceOf(path: string): string | undefined {
  const ending = extname(path);
  const endings = SOURCES[ending];
  const bare = endings === undefined || ending === '' ? path : path.slice(0, -ending.length);
  return [path, ...(endings ?? SOURCES['']!).map((one) => bare + one)].find(
    (one) => existsSync(one) && !isFolder(one) && /\.m?[jt]s$/.test(one),
  );
}

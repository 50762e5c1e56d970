// Module hooks that let Node import the TypeScript sources as native ES modules. The tests use them, because Vite's
// module runner loads more slowly, and turns every use of an imported name into a getter call, which slows hot loops.

import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { transformSync, TsconfigCache } from 'rolldown/utils';

const tsconfigs = new TsconfigCache();

/**
 * Resolves `./x.js` to `./x.ts` or `./x.tsx` in the sources.
 * @type {import('node:module').ResolveHookSync}
 */
export function resolve(specifier, context, next) {
  const { parentURL } = context;
  if (specifier.startsWith('.') && specifier.endsWith('.js') && parentURL !== undefined && isSource(parentURL)) {
    const urls = ['.ts', '.tsx'].map((extension) => new URL(specifier.slice(0, -3) + extension, parentURL));
    const url = urls.find((candidate) => existsSync(candidate));
    if (url !== undefined) return { url: url.href, shortCircuit: true };
  }
  return next(specifier, context);
}

/** @type {import('node:module').LoadHookSync} */
export function load(url, context, next) {
  const source = url.endsWith('.css?raw') ? `export default ${JSON.stringify(read(url))};` : compile(url);
  return source === undefined ? next(url, context) : { format: 'module', source, shortCircuit: true };
}

function compile(/** @type {string} */ url) {
  if (!isSource(url)) return undefined;
  const { code, map, errors } = transformSync(fileURLToPath(url), read(url), { sourcemap: true }, tsconfigs);
  if (errors.length > 0) throw errors[0];
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`;
}

const isSource = (/** @type {string} */ url) => /^file:.*\.tsx?(\?|$)/.test(url);
const read = (/** @type {string} */ url) => readFileSync(new URL(url), 'utf8');

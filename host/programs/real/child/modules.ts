import { readFileSync } from 'node:fs';
import Module, { type ResolveHookSync } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { WORKING_DIRECTORY } from '../../../../programs/javascript/fs/project-image.js';
import type { ChildSetup } from '../calls.js';
import { override } from './override.js';

/** Returns the hook for `import`. A replacement that imports the module which it replaces gets the real one. */
function resolveHook(urls: Readonly<Record<string, string>>): ResolveHookSync {
  const firstImporters = new Map<string, string | undefined>();
  return (specifier, context, next) => {
    if (!Object.hasOwn(urls, specifier) || context.conditions.includes('require')) return next(specifier, context);
    if (!firstImporters.has(specifier)) firstImporters.set(specifier, context.parentURL);
    if (urls[specifier] !== context.parentURL) return next(urls[specifier]!, context);
    try {
      return next(specifier, context);
    } catch {
      return next(specifier, { ...context, parentURL: firstImporters.get(specifier) });
    }
  };
}

/**
 * Applies the scenario's `replace`, and lets `require` find the project under the working directory.
 *
 * @param project the real folder that `/data` shows
 */
export function redirectModules({ file, replacements, root }: ChildSetup, project: string | undefined): void {
  const data = join(root, WORKING_DIRECTORY);
  const firstImporters = new Map<string, string>();
  override(Module, '_resolveFilename', (resolve, _, request: string, parent?: Module, ...rest: unknown[]) => {
    const isReplaced = Object.hasOwn(replacements, request);
    if (isReplaced && replacements[request] !== parent?.filename) {
      if (!firstImporters.has(request)) firstImporters.set(request, parent?.filename ?? file);
      return replacements[request];
    }
    try {
      return resolve(request, parent, ...rest);
    } catch (error) {
      // The importer of an `import` is known only to the hook, so the main file stands in for it.
      if (isReplaced) return resolve(request, parent, false, { paths: [dirname(firstImporters.get(request) ?? file)] });
      if (project === undefined || !`${request}/`.startsWith(`${data}/`)) throw error;
      return resolve(project + request.slice(data.length), parent, ...rest);
    }
  });
  const urls = Object.entries(replacements).map(([name, file]) => [name, pathToFileURL(file).href] as const);
  if (urls.length > 0) Module.registerHooks({ resolve: resolveHook(Object.fromEntries(urls)) });
}

/** Returns the function that runs a TypeScript program. Files that tsc compiled for the simulation run as that output. */
export async function typeScriptLoader({
  file,
  replacements,
  compilerOutputs,
}: ChildSetup): Promise<() => Promise<unknown>> {
  const { createJiti } = await import('jiti');
  const outputs = JSON.parse(readFileSync(compilerOutputs, 'utf8')) as Record<string, string>;
  const options = { fsCache: false, tsconfigPaths: true, interopDefault: true, alias: replacements };
  const compile = createJiti(file, options).options.transform!;
  const jiti = createJiti(file, {
    ...options,
    transform(input) {
      const source = outputs[input.filename ?? ''];
      return compile(source === undefined ? input : { ...input, source, ts: false });
    },
  });
  // The compiler is loaded on first use, which must not count as the program's time.
  jiti.transform({ source: '', ts: true });
  return () => jiti.import(file);
}

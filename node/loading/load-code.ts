import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti } from 'jiti';
import { UsageError } from '../../engine/errors.js';
import type { Experiment, Scenario } from '../../harness/index.js';
import { codeProblem } from './code-problem.js';
import { isFolder, shown } from '../files/files.js';
import { packageModules } from './package-modules.js';
import { rememberSourceMap } from './user-sources.js';
import { utf16In } from '../files/text-decoding.js';

type LoadExports = (path: string) => unknown;

/**
 * Loads the scenario exported by a TypeScript or JavaScript file.
 *
 * @param load returns the exports of the file at a path
 * @throws UsageError if the file cannot be loaded, or does not export exactly one scenario
 */
export async function loadCode(file: string, load?: LoadExports): Promise<Scenario | Experiment> {
  const [, scenario] = await exportedScenario(file, load);
  return scenario.kind === 'scenario' ? { ...scenario, file: shown(file) } : scenario;
}

/** Like `loadCode`, but returns the scenario unmodified, together with its export name. */
export async function exportedScenario(
  file: string,
  load?: LoadExports,
): Promise<readonly [name: string, Scenario | Experiment]> {
  const exported = await loadExports(file, load);
  const runnable = Object.entries(exported).filter((entry): entry is [string, Scenario | Experiment] =>
    isRunnable(entry[1]),
  );
  const found = runnable.filter(([, one], i) => runnable.findIndex(([, other]) => other === one) === i);
  if (found.length === 0) {
    const names = Object.keys(exported).join(', ') || 'nothing';
    const hint = `expected export const mine = defineScenario({ … }), got ${names}`;
    throw new UsageError('scenario-code', `${shown(file)} exports no scenario`, hint);
  }
  if (found.length > 1) {
    const names = found.map(([, { name }]) => name).join(', ');
    throw new UsageError(
      'scenario-code',
      `${shown(file)} exports ${found.length} scenarios (${names})`,
      'export only one scenario per file',
    );
  }
  return found[0]!;
}

/**
 * Returns the exports of a TypeScript or JavaScript file.
 *
 * @throws UsageError if the file cannot be loaded
 */
export async function loadExports(
  file: string,
  load: LoadExports = (path) => importer().import(path),
): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(file)) throw new UsageError('file', `cannot read ${file}: no such file`);
  if (isFolder(file)) throw new UsageError('file', `cannot read ${file}: it is a folder`);
  try {
    return (await load(resolve(file))) as Readonly<Record<string, unknown>>;
  } catch (error) {
    const isUtf16 = utf16In(readFileSync(file)) !== null;
    throw isUtf16
      ? new UsageError('scenario-code', `${shown(file)} is saved as UTF-16: save it as UTF-8`)
      : codeProblem(file, error);
  }
}

/** Creates a loader that resolves `splitbrain` imports to this copy of the package, wherever the importing file is. */
function importer(): ReturnType<typeof createJiti> {
  const alias = Object.fromEntries(Object.entries(packageModules).map(([name, url]) => [name, fileURLToPath(url)]));
  const options = { alias, moduleCache: false, fsCache: false, sourceMaps: true };
  const compile = createJiti(import.meta.url, options).options.transform!;
  return createJiti(import.meta.url, {
    ...options,
    // Debuggers read the inline source map, but Node does not apply it to the stack traces of code that jiti runs.
    transform(input) {
      const output = compile(input);
      if (input.filename !== undefined) rememberSourceMap(input.filename, output.code);
      return output;
    },
  });
}

function isRunnable(value: unknown): value is Scenario | Experiment {
  const kind = (value as { readonly kind?: unknown } | null | undefined)?.kind;
  return kind === 'scenario' || kind === 'experiment';
}

import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti } from 'jiti';
import { UsageError } from '../../engine/errors.js';
import type { Experiment, Scenario } from '../../scenarios/index.js';
import { codeProblem } from './code-problem.js';
import { isFolder, shown } from '../files/files.js';
import { packageModules } from './package-modules.js';
import { utf16In } from '../files/text-decoding.js';

type LoadExports = (path: string) => unknown;

/**
 * The scenario that a file in TypeScript or JavaScript exports.
 *
 * @param load the exports of the file of this path
 * @throws UsageError where it cannot be loaded, or exports none
 */
export async function loadCode(file: string, load?: LoadExports): Promise<Scenario | Experiment> {
  const [, scenario] = await exportedScenario(file, load);
  return scenario.kind === 'scenario' ? { ...scenario, file: shown(file) } : scenario;
}

/** The same, as the file has it, with the name of the export. */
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
    const hint = `export const mine = defineScenario({ … }) was expected, found ${names}`;
    throw new UsageError('scenario-code', `${shown(file)} exports no scenario`, hint);
  }
  if (found.length > 1) {
    const names = found.map(([, { name }]) => name).join(', ');
    throw new UsageError(
      'scenario-code',
      `${shown(file)} exports ${found.length} scenarios (${names})`,
      'export one a file',
    );
  }
  return found[0]!;
}

/** What a file in TypeScript or JavaScript exports. @throws UsageError where it cannot be loaded */
export async function loadExports(
  file: string,
  load: LoadExports = (path) => importer().import(path),
): Promise<Readonly<Record<string, unknown>>> {
  if (!existsSync(file)) throw new UsageError('file', `cannot read ${file}: there is no such file`);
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

/** What people import by the package's name is this very copy, wherever their file lies. */
function importer(): ReturnType<typeof createJiti> {
  const alias = Object.fromEntries(Object.entries(packageModules).map(([name, url]) => [name, fileURLToPath(url)]));
  return createJiti(import.meta.url, { alias, moduleCache: false, fsCache: false });
}

function isRunnable(value: unknown): value is Scenario | Experiment {
  const kind = (value as { readonly kind?: unknown } | null | undefined)?.kind;
  return kind === 'scenario' || kind === 'experiment';
}

import { existsSync, readFileSync } from 'node:fs';
import { createRequire, Module } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti } from 'jiti';
import { UsageError } from '../../../base/errors.js';
import type { Experiment, Scenario } from '../../../harness/index.js';
import { bridgeToMainRealm } from '../../../base/node/from-main-realm.js';
import { compileActivity, type CompiledScript } from '../../../base/node/tool-activity.js';
import { ANSWER_EXPORT, withOwnInstances } from '../../../teaching/exercises/own-instances.js';
import { activeLoader } from '../../workers/code-cache/active-loader.js';
import { codeProblem } from './code-problem.js';
import { compileCached } from './compile-cache.js';
import { isFolder, shown, textIfReadable } from '../files/files.js';
import { likeTsc } from './like-tsc.js';
import { prepareModules, type OwnModules } from './own-modules.js';
import { packageModules } from './package-modules.js';
import { checkPermitted } from './permitted-code.js';
import { rememberSourceMap } from './user-sources.js';
import { encodingOf } from '../../../base/text-decoding.js';
import { PACKAGE_URL } from '../../../base/node/package-root.js';
import type { PowerOperator } from '../../../programs/javascript/loader/index.js';

/** Returns the exports of the file at an absolute path. */
export type LoadExports = (path: string) => unknown;

/** Thrown for a file that has loaded, but exports no scenario. It may export a protocol instead. */
export class NoScenarioExport extends UsageError {}

const { version: COMPILER_VERSION } = createRequire(import.meta.url)('jiti/package.json') as { version: string };
/** Stands for the part of `splitbrain/scenarios` that defines scenarios. Its equal length keeps source maps valid. */
const DEFINING_ALIAS = 'splitbrain~scenarios';
const DEFINING_MODULE = new URL('dist/harness/define-scenario.js', PACKAGE_URL);
/** An `export` statement, or any use of CommonJS's `exports`. */
const EXPORT = /(^|[;}]|\*\/)\s*export\b|\bexports\b/m;

/**
 * Loads the scenario exported by a TypeScript or JavaScript file.
 *
 * @param load returns the exports of the file at a path
 * @throws UsageError if the file cannot be loaded, or does not export exactly one scenario
 */
export async function loadCode(file: string, load?: LoadExports): Promise<Scenario | Experiment> {
  const [, found, { [ANSWER_EXPORT]: answer }] = await exportedScenario(file, load);
  if (found.kind !== 'scenario') return found;
  // The file defines its protocols, even if it has put them in with `withSettings`.
  const { setProtocols: _, ...scenario } = found;
  // A caller with its own loader has changed the code, which a second evaluation would not reflect.
  if (typeof answer !== 'string' || load !== undefined) return { ...scenario, file: shown(file) };
  const { modules, external } = await prepareModules([resolve(file, '..', answer)], importer({ isCached: false }));
  return { ...scenario, file: shown(file), protocol: withOwnInstances(scenario.protocol, modules, external) };
}

/** Prepares files and their imports to be evaluated once for each node. */
export function ownModules(files: readonly string[], power?: PowerOperator): Promise<OwnModules> {
  return prepareModules(files, importer({ isCached: true, isCopy: true }), power);
}

/** Like `loadCode`, but returns the scenario unmodified, together with its export name and the file's exports. */
export async function exportedScenario(
  file: string,
  load?: LoadExports,
): Promise<readonly [name: string, Scenario | Experiment, exported: Readonly<Record<string, unknown>>]> {
  checkPermitted(file);
  refuseProgram(file);
  const exported = await loadScenarioFile(file, load);
  const runnable = Object.entries(exported).filter((entry): entry is [string, Scenario | Experiment] =>
    isRunnable(entry[1]),
  );
  const found = runnable.filter(([, one], i) => runnable.findIndex(([, other]) => other === one) === i);
  if (found.length === 0) {
    const names = Object.keys(exported).join(', ') || 'nothing';
    const hint = `expected export const mine = defineScenario({ … }), got ${names}`;
    throw new NoScenarioExport('scenario-code', `${shown(file)} exports no scenario`, hint);
  }
  if (found.length > 1) {
    const names = found.map(([, { name }]) => name).join(', ');
    throw new UsageError(
      'scenario-code',
      `${shown(file)} exports ${found.length} scenarios (${names})`,
      'export only one scenario per file',
    );
  }
  return [...found[0]!, exported];
}

/**
 * Loading a file runs it, so a server would open its port and connect to its real database. This check reads only the
 * text. If in doubt, it lets the file through.
 */
function refuseProgram(file: string): void {
  const text = textIfReadable(file);
  // UTF-16 gets an error of its own.
  if (text === undefined || text.includes('\0')) return;
  const isServer = /\.listen\s*\(/.test(text) && !/scenario|splitbrain\//i.test(text);
  if (EXPORT.test(text) && !isServer) return;
  throw new UsageError(
    'scenario-code',
    `${shown(file)} exports no scenario, so it was not run`,
    'expected export const mine = defineScenario({ … }); to write a scenario for an application, run: splitbrain init',
  );
}

/**
 * Returns the exports of a TypeScript or JavaScript file. By default its code is not cached, because students'
 * submissions could read each other in the cache.
 *
 * @throws UsageError if the file cannot be loaded
 */
export async function loadExports(
  file: string,
  load: LoadExports = (path) => importer({ isCached: false }).import(path),
): Promise<Readonly<Record<string, unknown>>> {
  checkPermitted(file);
  if (!existsSync(file)) throw new UsageError('file', `cannot read ${file}: no such file`);
  if (isFolder(file)) throw new UsageError('file', `cannot read ${file}: it is a folder`);
  try {
    return (await load(resolve(file))) as Readonly<Record<string, unknown>>;
  } catch (error) {
    const isUtf16 = encodingOf(readFileSync(file)) !== 'utf-8';
    throw isUtf16
      ? new UsageError('scenario-code', `${shown(file)} is saved as UTF-16: save it as UTF-8`)
      : codeProblem(file, error);
  }
}

/** Like `loadExports`, but caches the code, for a scenario and the protocols and checks that it names. */
export function loadScenarioFile(
  file: string,
  load: LoadExports = (path) => importer({ isCached: true }).import(path),
): Promise<Readonly<Record<string, unknown>>> {
  return loadExports(file, load);
}

interface ImporterOptions {
  readonly isCached: boolean;
  /** True if the files are already loaded, and stack traces must keep the source maps of that code. */
  readonly isCopy?: boolean;
}

/** Creates a loader that resolves `splitbrain` imports to this copy of the package, wherever the importing file is. */
function importer({ isCached, isCopy = false }: ImporterOptions): ReturnType<typeof createJiti> {
  adaptToTestRunner();
  const modules = { ...packageModules, [DEFINING_ALIAS]: DEFINING_MODULE };
  const alias = Object.fromEntries(Object.entries(modules).map(([name, url]) => [name, fileURLToPath(url)]));
  const options = {
    alias,
    virtualModules: fromScriptLoader(modules),
    moduleCache: false,
    fsCache: false,
    sourceMaps: true,
  };
  const compile = likeTsc(createJiti(import.meta.url, options).options.transform!, (key, compute) =>
    isCached ? compileCached(`${COMPILER_VERSION} ${key}`, compute) : compute(),
  );
  return createJiti(import.meta.url, {
    ...options,
    // Debuggers read the inline source map, but Node does not apply it to the stack traces of code that jiti runs.
    transform(input) {
      const output = compile(input);
      const code = withoutUnusedCatalogue(output.code);
      if (input.filename !== undefined && !isCopy) {
        rememberSourceMap(input.filename, output.code);
        compileActivity.publish(asWrapped(input.filename, code, input.async === true));
      }
      return { ...output, code };
    },
  });
}

/** With the script loader, a user's file must get the copy of the engine that this thread runs, and not Node's. */
function fromScriptLoader(modules: Readonly<Record<string, URL>>): Record<string, unknown> {
  const loader = activeLoader;
  if (loader === undefined) return {};
  const lazy = Object.entries(modules).map(([name, url]) => [name, { get: () => loader.load(url) }] as const);
  return Object.defineProperties({}, Object.fromEntries(lazy));
}

/** jiti runs the code of a file as the body of a function. */
function asWrapped(file: string, code: string, isAsync: boolean): CompiledScript {
  const head = `(${isAsync ? 'async ' : ''}function (exports, require, module, __filename, __dirname, jitiImport, jitiESMResolve) { `;
  return { file, code, before: head.length, after: '\n});'.length };
}

/** Makes jiti usable if a test runner has loaded this module in a realm of its own. */
function adaptToTestRunner(): void {
  // jiti evaluates files in the main realm.
  if (bridgeToMainRealm() === undefined) return;
  // The `Module` of vitest's vm pools lacks two things that jiti uses: this function, and a setter for `require`.
  const paths = '_nodeModulePaths';
  if (paths in Module) return;
  Reflect.set(Module, paths, Reflect.get(process.getBuiltinModule('node:module'), paths));
  Object.defineProperty(Module.prototype, 'require', {
    set(this: object, value: unknown) {
      Object.defineProperty(this, 'require', { value, writable: true, configurable: true });
    },
  });
}

/** Most files need only `defineScenario` from `splitbrain/scenarios`, which would load every protocol and scenario. */
function withoutUnusedCatalogue(code: string): string {
  const [statement, name] = /\bvar (\w+) = (?:await jitiImport|require)\("splitbrain\/scenarios"\);/.exec(code) ?? [];
  if (statement === undefined) return code;
  const hasOtherUse = new RegExp(`\\b${name!}\\b(?!\\.defineScenario\\b)`).test(code.replace(statement, ''));
  return hasOtherUse ? code : code.replace(statement, statement.replace('splitbrain/scenarios', DEFINING_ALIAS));
}

function isRunnable(value: unknown): value is Scenario | Experiment {
  const kind = (value as { readonly kind?: unknown } | null | undefined)?.kind;
  return kind === 'scenario' || kind === 'experiment';
}

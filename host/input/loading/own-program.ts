import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { createJiti } from 'jiti';
import { asFunction } from '../../../harness/instances/instrument.js';
import { ANSWER_EXPORT } from '../../../teaching/exercises/own-instances.js';
import { isScript, isYaml, readText, shown, storedPath } from '../files/files.js';
import { likeTsc } from './like-tsc.js';
import { compileModules, hookedFunction } from './own-modules.js';
import { yamlOfScript } from '../files/script-file.js';
import { checkFilesIn, protocolFilesIn } from './yaml-protocols.js';
import { settingFiles } from '../../../harness/protocol-settings.js';
import type { Settings } from '../../../harness/index.js';

/** The modules that the visualizer provides to a user's code. */
const OURS = /^splitbrain(\/(engine|checkers|scenarios|fuzz|exercises|protocols\/[\w-]+))?$/;

/**
 * Returns a script that registers a user's scenario in the visualizer: either its YAML with the files that it
 * names, or its code. Code is bundled with its imports.
 *
 * @returns undefined if the code imports something that the visualizer lacks, such as a package; the run can then be
 *   viewed but not re-run
 */
export function ownProgram(file: string): string | undefined {
  // A scenario from standard input has no file.
  if (!existsSync(file)) return undefined;
  const yaml = yamlOf(file);
  if (yaml === undefined) return undefined;
  const name = JSON.stringify(shown(file));
  if (yaml === null) {
    const modules = bundled(file);
    return modules && `ownCode(${modules}, ${name});`;
  }
  const protocols = codeFilesIn(yaml).map((written) => ({
    written,
    modules: bundled(resolve(dirname(file), written)),
  }));
  if (protocols.some(({ modules }) => modules === undefined)) return undefined;
  const entries = protocols.map(({ written, modules }) => `[${JSON.stringify(written)}, ${modules!}]`);
  return `ownText(${JSON.stringify(yaml)}, ${name}, [${entries.join(',\n')}]);`;
}

/**
 * Like `ownProgram`, but also registers the protocols whose files the settings name.
 *
 * @param file undefined for a built-in scenario
 */
export function programOfRun(file: string | undefined, settings: Settings | undefined): string | undefined {
  const calls = settingFiles(settings).map((path) => {
    const modules = bundled(resolve(storedPath(path)));
    return modules && `ownFork(${modules}, ${JSON.stringify(path)});`;
  });
  if (file !== undefined) calls.push(ownProgram(file));
  return calls.includes(undefined) ? undefined : calls.join('\n');
}

/** Says why `programOfRun` has no script for a run, if an import is the reason. */
export function whyNoProgram(file: string | undefined, settings: Settings | undefined): string | undefined {
  const files = [
    ...settingFiles(settings).map((path) => resolve(storedPath(path))),
    ...(file === undefined || !existsSync(file) ? [] : codeFilesOf(file)),
  ];
  const imports = new Set(files.flatMap((path) => foreignImports(compiled(path))));
  if (imports.size === 0) return undefined;
  const names = [...imports].join(', ');
  return `The code imports ${names}, which a browser does not have, so you cannot inject faults or try other seeds here.`;
}

function codeFilesOf(file: string): string[] {
  const yaml = yamlOf(file);
  return yaml === null ? [file] : codeFilesIn(yaml ?? '').map((written) => resolve(dirname(file), written));
}

/** Returns null for a file of code. */
function yamlOf(file: string): string | null | undefined {
  return isYaml(file) ? readText(file) : isScript(file) ? yamlOfScript(file) : null;
}

function codeFilesIn(yaml: string): string[] {
  return [...new Set([...protocolFilesIn(yaml), ...checkFilesIn(yaml)])];
}

type CompiledModules = ReturnType<typeof compileModules>;

function compiled(file: string): CompiledModules {
  const options = { moduleCache: false, fsCache: false };
  const transform = likeTsc(createJiti(import.meta.url, options).options.transform!);
  return compileModules([file], createJiti(import.meta.url, { ...options, transform }));
}

function foreignImports(modules: CompiledModules): string[] {
  return modules.flatMap(({ externals }) => externals.filter((specifier) => !OURS.test(specifier)));
}

/** Returns the source of a list of modules: the file, followed by its imports. */
function bundled(file: string): string | undefined {
  const modules = compiled(file);
  if (foreignImports(modules).length > 0) return undefined;
  const isGoal = modules[0]!.code.includes(`exports.${ANSWER_EXPORT}`);
  const entries = modules.map(
    (module) => `[${isGoal ? hookedFunction(module) : asFunction(module.code)}, ${JSON.stringify(module.indices)}]`,
  );
  return `[${entries.join(',\n')}]`;
}

import { dirname } from 'node:path';
import type { Program } from 'acorn';
import { unlessFailed } from '../load-failure.js';
import { sourceText } from '../source-files.js';
import { storedResult } from '../stored-result.js';
import { compileInProject } from './compile-project.js';
import { compileAlone, compilerFor, missingCompiler, type Compilation, type Compiler } from './compiler.js';
import { ambientEnumIn, mayUseDeclarations } from './const-enums.js';
import { stripTypes } from './strip-types.js';
import { optionsIn, type CompilerOptions } from './tsconfig.js';
import { compileWithSucrase, type ModuleFormat } from './with-sucrase.js';

// The three ways to compile a file take milliseconds, a second and many seconds: removing its types, running tsc on the
// file alone, and running tsc on its project. Each file gets the first that yields the meaning which tsc gives it.
// If tsc is not installed, sucrase compiles what it can.

/** Sucrase drops namespaces together with their values. */
const NEEDS_TSC = /(^|[;{}])\s*(export\s+)?(namespace|module)\s+[\w$.]+\s*\{/m;
/** Matches `import * as express from 'express'` with a later `express()`. */
const CALLS_NAMESPACE = /^import \* as (\w+) from\b[^]*?[^\w.]\1\(/m;
const DECORATOR = /(^|[(,;{}]|export|default)\s*@[\w$(]/m;
const PARAMETER_PROPERTY = /[(,]\s*(private|protected|public|readonly)\s/;

/**
 * Converts TypeScript or JSX to JavaScript, which either has the same lines or ends with a source map.
 *
 * @param file a real path with `/` as its separator, as the compiler names its files
 * @param isModule true if the file is certainly an ES module
 * @throws LoadFailure for a syntax error, or if the file needs a compiler that is not installed
 */
export function toJavaScript(file: string, text: string, isModule: boolean): string {
  const given = optionsIn(dirname(file));
  const isNodeFormat = /^node/i.test(given.module ?? '');
  // In the last two cases, tsc would reject the conversion.
  const isConverted =
    !isModule &&
    (isNodeFormat || /^commonjs$/i.test(given.module ?? '')) &&
    !given.verbatimModuleSyntax &&
    !text.includes('import.meta');
  const compiler = compilerFor(dirname(file));
  const options = withDefaults(given, compiler, text);
  if (compiler === undefined) return withoutTsc(file, text, options, { isModule, isConverted });

  const compilation: Compilation = { compiler, options, followsModule: isConverted || (isModule && isNodeFormat) };
  const inProject = (isRequired: boolean): string | undefined =>
    unlessFailed(() => sourceText(file)) === text ? compileInProject(file, compilation, isRequired) : undefined;
  const alone = (): string =>
    storedResult(file, JSON.stringify([text, compilation]), () => compileAlone(file, text, compilation));

  const typed = given.emitDecoratorMetadata ? inProject(DECORATOR.test(text)) : undefined;
  if (typed !== undefined) return typed;
  const stripped = stripTypes(file, text, isModule, given.verbatimModuleSyntax === true);
  if (needsTypes(file, text, given, stripped?.program)) return inProject(true) ?? alone();
  return stripped === undefined || isConverted || differsWithoutTypes(text, options) ? alone() : stripped.code;
}

function withoutTsc(file: string, text: string, options: CompilerOptions, format: ModuleFormat): string {
  const stripped = stripTypes(file, text, format.isModule, options.verbatimModuleSyntax === true);
  const ambient = stripped && seesOtherFiles(options) ? ambientEnumIn(stripped.program) : undefined;
  if (ambient !== undefined) throw missingCompiler(`${ambient}, which may be a const enum of another file,`, { file });
  return stripped === undefined || format.isConverted || differsWithoutTypes(text, options)
    ? compileWithSucrase(file, text, options, format)
    : stripped.code;
}

/** True if merely removing a file's types may change its meaning. */
function differsWithoutTypes(text: string, options: CompilerOptions): boolean {
  return NEEDS_TSC.test(text) || (/\bclass\b/.test(text) && movesFields(text, options));
}

/** True if tsc may initialize the fields of a file's classes otherwise than JavaScript does. */
export function movesFields(text: string, { configFile, useDefineForClassFields }: CompilerOptions): boolean {
  return configFile !== undefined && (PARAMETER_PROPERTY.test(text) || !useDefineForClassFields);
}

/**
 * True if the JavaScript for a file may depend on the declarations in other files.
 * @param stripped the file without its types, or undefined if they cannot simply be removed
 */
function needsTypes(file: string, text: string, given: CompilerOptions, stripped: Program | undefined): boolean {
  if (given.configFile === undefined) return stripped === undefined && DECORATOR.test(text);
  return seesOtherFiles(given) && (stripped === undefined || mayUseDeclarations(file, stripped));
}

function seesOtherFiles({ configFile, isolatedModules, verbatimModuleSyntax }: CompilerOptions): boolean {
  return configFile !== undefined && !isolatedModules && !verbatimModuleSyntax;
}

/** Completes the options of `tsconfig.json` with the defaults of a compiler's version, or else with those of version 6. */
export function withDefaults(options: CompilerOptions, compiler: Compiler | undefined, text: string): CompilerOptions {
  const { version = '6', isProjects = false } = compiler ?? {};
  const hasConfig = options.configFile !== undefined;
  const isOld = hasConfig && parseInt(version) < 6 && !/^node/i.test(options.module ?? '');
  return {
    useDefineForClassFields: !/^es([356]|201\d|202[01])$/i.test(options.target ?? (isOld ? 'es5' : 'esnext')),
    ...(!hasConfig && { experimentalDecorators: true, emitDecoratorMetadata: true }),
    // Version 6 has changed this default, and with it the metadata of `string | null`.
    ...(!isProjects && { strict: false }),
    // A file that calls a namespace was written for the earlier default of this option too. Others may need the new one.
    ...(!isProjects && options.ofTsNode !== undefined && CALLS_NAMESPACE.test(text) && { esModuleInterop: false }),
    ...options,
  };
}

import { dirname } from 'node:path';
import type { AnyNode, Program } from 'acorn';
import { unlessFailed } from '../load-failure.js';
import { ModuleInterface } from '../module-interface.js';
import { isPath, resolveModule } from '../resolve-module.js';
import { isTypeScript, sourceText } from '../source-files.js';
import { storedResult } from '../stored-result.js';
import { forEachChild } from '../syntax-tree.js';
import { compileInProject } from './compile-project.js';
import { compileAlone, compilerFor, type Compilation, type Compiler } from './compiler.js';
import { stripTypes } from './strip-types.js';
import { optionsIn, type CompilerOptions } from './tsconfig.js';
import { posixPath } from '../../../../base/node/native-paths.js';

// The three ways to compile a file take milliseconds, a second and many seconds: removing its types, running tsc on the
// file alone, and running tsc on its project. Each file gets the first that yields the meaning which tsc gives it.

/** Sucrase drops namespaces together with their values, and leaves `using` to Node, which may not have it. */
const NEEDS_TSC = /(^|[;{}])\s*((export\s+)?(namespace|module)\s+[\w$.]+\s*\{|(await\s+)?using\s+[\w$]+\s*[=:])/m;
/** Matches `import * as express from 'express'` with a later `express()`. */
const CALLS_NAMESPACE = /^import \* as (\w+) from\b[^]*?[^\w.]\1\(/m;
const DECORATOR = /(^|[(,;{}]|export|default)\s*@[\w$(]/m;
const PARAMETER_PROPERTY = /[(,]\s*(private|protected|public|readonly)\s/;

/**
 * Converts TypeScript or JSX to JavaScript, which either has the same lines or ends with a source map.
 *
 * @param file a real path with `/` as its separator, as the compiler names its files
 * @param isModule true if the file is certainly an ES module
 * @throws LoadFailure for a syntax error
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
  const compilation = (): Compilation => {
    const compiler = compilerFor(dirname(file));
    return {
      compiler,
      options: withDefaults(given, compiler, text),
      followsModule: isConverted || (isModule && isNodeFormat),
    };
  };
  const inProject = (isRequired: boolean): string | undefined =>
    unlessFailed(() => sourceText(file)) === text ? compileInProject(file, compilation(), isRequired) : undefined;
  const alone = (): string =>
    storedResult(file, JSON.stringify([text, compilation()]), () => compileAlone(file, text, compilation()));

  const typed = given.emitDecoratorMetadata ? inProject(DECORATOR.test(text)) : undefined;
  if (typed !== undefined) return typed;
  const stripped = stripTypes(file, text, isModule, given.verbatimModuleSyntax === true);
  if (needsTypes(file, text, given, stripped?.program)) return inProject(true) ?? alone();
  if (stripped === undefined || isConverted || NEEDS_TSC.test(text)) return alone();
  return /\bclass\b/.test(text) && movesFields(text, compilation().options) ? alone() : stripped.code;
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
  if (given.isolatedModules || given.verbatimModuleSyntax) return false;
  return stripped === undefined || mayUseDeclarations(file, stripped);
}

/** Completes the options of `tsconfig.json` with the defaults of a compiler's version. */
export function withDefaults(
  options: CompilerOptions,
  { version, isProjects }: Compiler,
  text: string,
): CompilerOptions {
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

/** True if the code may refer to a const enum of another file, or to a module that has only declarations. */
function mayUseDeclarations(file: string, program: Program): boolean {
  const { requests, imports } = new ModuleInterface(program);
  const targets = requests.map(({ specifier }) =>
    unlessFailed(() => resolveModule(specifier, posixPath(file), 'import')),
  );
  if (requests.some(({ specifier }, i) => isPath(specifier) && targets[i] === undefined)) return true;
  return enumLikeNames(program).some((name) => {
    const entry = imports.get(name);
    if (entry === undefined) return !(name in globalThis);
    const target = targets[entry.request] ?? '';
    if (entry.name === null || target.startsWith('node:')) return false;
    return !isTypeScript(target) || /\bconst\s+enum\b/.test(sourceText(target));
  });
}

/** Returns the capitalized names that the code neither declares nor uses, except to read a member. */
function enumLikeNames(program: Program): string[] {
  const [owners, others] = [new Set<string>(), new Set<string>()];
  const visit = (node: AnyNode): void => {
    if (node.type === 'Identifier') others.add(node.name);
    else if (node.type === 'MemberExpression' && node.object.type === 'Identifier') {
      owners.add(node.object.name);
      if (node.computed) visit(node.property);
    } else if (node.type !== 'ImportDeclaration') {
      if (
        node.type === 'CallExpression' &&
        node.callee.type === 'MemberExpression' &&
        node.callee.object.type === 'Identifier'
      )
        others.add(node.callee.object.name);
      forEachChild(node, visit);
    }
  };
  visit(program);
  return [...owners].filter((name) => /^[A-Z]/.test(name) && !others.has(name));
}

import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type TypeScript from 'typescript';
import { cachedByPath } from '../file-cache.js';
import { LoadFailure, syntaxFailure, type Position } from '../load-failure.js';
import { manifestIn, packageFolders, realPath, type Manifest } from '../source-files.js';
import type { CompilerOptions } from './tsconfig.js';

/** An installed `typescript` package. Loading it takes about a second, so its version is known without that. */
export interface Compiler {
  readonly folder: string;
  readonly version: string;
  /** False if it may have been installed only for splitbrain, so that the code was not written for its defaults. */
  readonly isProjects: boolean;
}

/** Everything except the sources on which the compiler's output depends. */
export interface Compilation {
  readonly compiler: Compiler;
  readonly options: CompilerOptions;
  /** False if imports and exports must stay in place, whatever `module` says. */
  readonly followsModule: boolean;
}

/** Version 7 has no JavaScript API, and those before 4.7 do not know Node's module formats. */
const SUPPORTED = /^(4\.[7-9]|[56])\./;
/** The name under which a project installs version 6, if its `typescript` is an unsupported one. */
const ALIAS = 'typescript-6';
/** Installing the alias takes over the command `tsc`, and the rebuild gives it back to the project's own version. */
const INSTALL_ALIAS = `npm install --save-dev ${ALIAS}@npm:typescript@6 && npm rebuild typescript`;
/** The options that only decide where the output goes, and whether it is checked. */
const OUTPUT_OPTIONS =
  `noEmit noEmitOnError emitDeclarationOnly declaration declarationMap composite incremental outFile out
  outDir sourceMap sourceRoot mapRoot inlineSources emitBOM rewriteRelativeImportExtensions`.split(/\s+/);

const require = createRequire(import.meta.url);

/** Returns the compiler for the files of a folder, or undefined if no supported version is installed. */
export const compilerFor = cachedByPath((start): Compiler | undefined => {
  const ofProject = supportedPackage(start, 'typescript');
  const peer = supportedPackage(dirname(fileURLToPath(import.meta.url)), 'typescript');
  const found = ofProject ?? supportedPackage(start, ALIAS) ?? peer;
  return found && { ...found, isProjects: found === ofProject && found.folder !== peer?.folder };
});

function supportedPackage(start: string, name: string): Omit<Compiler, 'isProjects'> | undefined {
  const manifest = installedPackage(start, name);
  if (manifest === undefined || !SUPPORTED.test(String(manifest.version))) return undefined;
  return { folder: realPath(manifest.folder), version: String(manifest.version) };
}

function installedPackage(start: string, name: string): Manifest | undefined {
  return packageFolders(start)
    .map((folder) => manifestIn(join(folder, name)))
    .find(Boolean);
}

/** @param syntax what needs the compiler, such as "a decorator" */
export function missingCompiler(syntax: string, position: Position): LoadFailure {
  const other = installedPackage(dirname(position.file), 'typescript');
  const hint =
    other === undefined
      ? 'run npm install --save-dev typescript@6'
      : `splitbrain cannot use your TypeScript ${String(other.version)}, so add version 6 beside it: ${INSTALL_ALIAS}`;
  return new LoadFailure(`${syntax} needs the compiler of TypeScript 4.7 to 6, which is not installed`, {
    code: 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX',
    hint,
    position,
  });
}

export function loadCompiler({ folder }: Compiler): typeof TypeScript {
  return require(folder) as typeof TypeScript;
}

/** Adapts a project's options, so that the output has the same meaning, runs in Node, and has a source map. */
export function emitOptions(compilation: Compilation, parsed?: TypeScript.CompilerOptions): TypeScript.CompilerOptions {
  const ts = loadCompiler(compilation.compiler);
  const options = { ...ts.convertCompilerOptionsFromJson(compilation.options, '/').options, ...parsed };
  for (const name of OUTPUT_OPTIONS) delete options[name];
  if (!compilation.followsModule) {
    options.module = ts.ModuleKind.Preserve ?? ts.ModuleKind.ESNext;
    options.moduleResolution = ts.ModuleResolutionKind.Bundler ?? ts.ModuleResolutionKind.NodeJs;
  }
  if ([undefined, ts.JsxEmit.Preserve, ts.JsxEmit.ReactNative].includes(options.jsx))
    options.jsx = options.jsxFactory === undefined ? ts.JsxEmit.ReactJSX : ts.JsxEmit.React;
  // A file that is compiled on its own reads the members of another file's const enum at run time.
  return {
    ...options,
    target: ts.ScriptTarget.ES2022,
    preserveConstEnums: true,
    inlineSourceMap: true,
    noCheck: true,
    suppressOutputPathCheck: true,
  };
}

/** @throws LoadFailure for a syntax error */
export function emit(compiler: Compiler, program: TypeScript.Program, source: TypeScript.SourceFile): string {
  const [problem] = program.getSyntacticDiagnostics(source);
  if (problem !== undefined) {
    const { line, character } = source.getLineAndCharacterOfPosition(problem.start);
    const message = loadCompiler(compiler).flattenDiagnosticMessageText(problem.messageText, ' ').replace(/\.$/, '');
    throw syntaxFailure(message, { file: source.fileName, line: line + 1, column: character + 1 });
  }
  let output = '';
  program.emit(source, (_, text) => void (output = text));
  return output;
}

/** Compiles a file without the types of any other. */
export function compileAlone(file: string, text: string, compilation: Compilation): string {
  const ts = loadCompiler(compilation.compiler);
  const options = {
    ...emitOptions(compilation),
    isolatedModules: true,
    noResolve: true,
    noLib: true,
    types: [],
    allowJs: true,
  };
  const host = ts.createCompilerHost(options);
  host.readFile = (path) => (path === file ? text : ts.sys.readFile(path));
  host.resolveModuleNames = (names) => names.map(() => undefined);
  const program = ts.createProgram([file], options, host);
  return emit(compilation.compiler, program, program.getSourceFile(file)!);
}

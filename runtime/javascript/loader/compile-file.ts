import { extname } from 'node:path';
import { compileFunction } from 'node:vm';
import { withCachedBcryptjs } from '../addons/bcryptjs.js';
import { programFiles } from '../process/call-site.js';
import { cachedByPath } from './file-cache.js';
import { LoadFailure, syntaxFailure } from './load-failure.js';
import { ModuleInterface } from './module-interface.js';
import { DYNAMIC_IMPORT, MODULE_PARAMETERS, rewriteCommonJs, rewriteModule } from './rewrite-module.js';
import { isTypeScript, manifestOf, parseJson, readSource } from './source-files.js';
import { stripTypes } from './strip-types.js';
import { parse } from './syntax-tree.js';
import { assignsClassFields } from './tsconfig.js';

const COMMONJS_PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];
/** V8's messages for code that is valid only in an ES module. */
const MODULE_SYNTAX = /import statement outside|token 'export'|'import\.meta' outside|await is only valid/;

type Wrapper = (this: unknown, ...args: unknown[]) => unknown;

export interface CompiledCommonJs {
  readonly format: 'commonjs';
  readonly text: string;
  /** Takes the five variables of CommonJS, and the function for `import()`. */
  readonly run: Wrapper;
}

export interface CompiledEsModule {
  readonly format: 'module';
  readonly text: string;
  /** Takes `MODULE_PARAMETERS`, then those of CommonJS if `isCommonJsLike`, and returns a generator function. */
  readonly instantiate: Wrapper;
  readonly face: ModuleInterface;
  readonly isAsync: boolean;
  readonly usesImportMeta: boolean;
  /** True for TypeScript outside `"type": "module"`, which tsc and tsx would convert to CommonJS. */
  readonly isCommonJsLike: boolean;
}

export type CompiledFile = CompiledCommonJs | CompiledEsModule | { readonly format: 'json'; create(): unknown };

/** The format that the file's extension or its package declares. Without one, the syntax decides. */
type Declared = 'module' | 'commonjs' | undefined;

/** The most recent version of each file. It outlives `forgetFiles`, and so does the machine code that V8 has for it. */
const latest = new Map<
  string,
  { readonly source: string; readonly settings: string; readonly compiled: CompiledFile }
>();

/**
 * Returns a file's code, from which each process creates its own instance.
 *
 * @throws LoadFailure if the file is unreadable or has a syntax error
 */
export const compileFile = cachedByPath((file): CompiledFile => {
  const source = readSource(file);
  const declared = declaredFormat(file);
  const settings = `${declared} ${isTypeScript(file) && assignsClassFields(file)}`;
  const known = latest.get(file);
  if (known?.source === source && known.settings === settings) return known.compiled;
  const compiled = compileSource(file, source, declared);
  latest.set(file, { source, settings, compiled });
  return compiled;
});

function declaredFormat(file: string): Declared {
  const extension = extname(file);
  if (extension === '.mjs' || extension === '.mts') return 'module';
  if (extension === '.cjs' || extension === '.cts' || extension === '.json') return 'commonjs';
  const type = manifestOf(file)?.type;
  return type === 'module' || type === 'commonjs' ? type : undefined;
}

function compileSource(file: string, source: string, declared: Declared): CompiledFile {
  if (file.endsWith('.json')) return compileJson(file, source);
  const plain = source.replace(/^#!/, '//');
  const text = isTypeScript(file) ? stripTypes(file, plain, declared === 'module') : withCachedBcryptjs(plain);
  if (declared === 'module') return compileEsModule(file, text, false);
  try {
    return compileCommonJs(file, text);
  } catch (error) {
    if (!(error instanceof LoadFailure)) throw error;
    const hasModuleSyntax = MODULE_SYNTAX.test(error.message);
    if (declared === 'commonjs' && !isTypeScript(file)) {
      const hint = 'the file is CommonJS: name it .mjs, or set "type": "module" in package.json';
      throw hasModuleSyntax ? new LoadFailure(error.message, { ...error.details, hint }) : error;
    }
    try {
      return compileEsModule(file, text, isTypeScript(file));
    } catch (moduleError) {
      throw hasModuleSyntax ? moduleError : error;
    }
  }
}

function compileJson(file: string, text: string): CompiledFile {
  // V8 copies an object literal eight times faster than it parses JSON, but in a literal this key sets the prototype.
  const isLiteral = !JSON.stringify(parseJson(file, text)).includes('"__proto__"');
  return {
    format: 'json',
    create: isLiteral ? compile(file, '', `return (${text})`, []) : () => JSON.parse(text) as unknown,
  };
}

/** @throws LoadFailure for a syntax error */
export function compileCommonJs(file: string, text: string): CompiledCommonJs {
  const parameters = [...COMMONJS_PARAMETERS, DYNAMIC_IMPORT];
  // V8 checks the syntax first: it rejects an ES module at its first import, with a message that names the cause.
  const unchanged = compile(file, '', text, parameters);
  const code = rewriteCommonJs(file, text);
  return { format: 'commonjs', text, run: code === text ? unchanged : compile(file, '', code, parameters) };
}

function compileEsModule(file: string, text: string, isCommonJsLike: boolean): CompiledEsModule {
  const program = parse(file, text, 'module');
  const face = new ModuleInterface(program);
  const { prefix, code, isAsync, usesImportMeta } = rewriteModule(text, program, face);
  const instantiate = compile(file, prefix, code, [
    ...MODULE_PARAMETERS,
    ...(isCommonJsLike ? COMMONJS_PARAMETERS : []),
  ]);
  return { format: 'module', text, instantiate, face, isAsync, usesImportMeta, isCommonJsLike };
}

function compile(file: string, prefix: string, code: string, parameters: string[]): Wrapper {
  programFiles.add(file);
  try {
    return compileFunction(prefix + code, parameters, { filename: file, columnOffset: 0 - prefix.length }) as Wrapper;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // Node puts the position above the stack trace: "file:line", the line's text, and a row of carets.
    const [, line, indent] = /^.*:(\d+)\n.*\n(?:([ \t]*)\^)?/.exec(error.stack ?? '') ?? [];
    const column = indent === undefined ? undefined : indent.length + 1;
    throw syntaxFailure(error.message, { file, line: line === undefined ? undefined : Number(line), column });
  }
}

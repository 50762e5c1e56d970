import { extname } from 'node:path';
import { compileFunction } from 'node:vm';
import { getOrInsert } from '../../../base/maps.js';
import { compileActivity, type CompiledScript } from '../../../base/node/tool-activity.js';
import { withCachedBcryptjs } from '../addons/bcryptjs.js';
import { esModuleFiles, programFiles } from '../process/call-site.js';
import { outsideProcess } from '../process/simulated-process.js';
import { noteCompilerOutput, sourcePosition } from '../process/source-positions.js';
import { cachedByPath } from './file-cache.js';
import { PROBE, probeOf, withProbes } from './line-probes.js';
import { LoadFailure, syntaxFailure } from './load-failure.js';
import { ModuleInterface } from './module-interface.js';
import {
  DYNAMIC_IMPORT,
  MODULE_END,
  MODULE_PARAMETERS,
  mayImport,
  REWRITER_CODE,
  rewriteCommonJs,
  rewriteModule,
} from './rewrite-module.js';
import { isTypeScript, manifestOf, parseJson, sourceText, type Disk } from './source-files.js';
import { storedResult } from './stored-result.js';
import { parse } from './syntax-tree.js';
import { stripLikeNode } from './typescript/strip-like-node.js';
import { toJavaScript } from './typescript/to-javascript.js';
import { nativePath, withSlashes } from '../../../base/node/native-paths.js';
import { MAYBE_OPERATOR, rewritePowers } from './rewrite-powers.js';

const COMMONJS_PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];
/** V8's messages for code that is valid only in an ES module. */
const MODULE_SYNTAX = /import statement outside|token 'export'|'import\.meta' outside|await is only valid/;
const PACKAGE_CHARS_MIN = 500;
const BUNDLE_CHARS_MIN = 50_000;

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
  readonly face: Pick<ModuleInterface, 'requests' | 'imports' | 'exports' | 'stars'>;
  readonly isAsync: boolean;
  readonly usesImportMeta: boolean;
  /** True for TypeScript, unless plain `node` runs it. */
  readonly followsTsc: boolean;
  /** True for TypeScript outside `"type": "module"`, which tsc and tsx would convert to CommonJS. */
  readonly isCommonJsLike: boolean;
}

export type CompiledFile = CompiledCommonJs | CompiledEsModule | { readonly format: 'json'; create(): unknown };

/** The format that the file's extension or its package declares. Without one, the syntax decides. */
export type Format = CompiledFile['format'] | undefined;

interface Version {
  readonly source: string;
  readonly declared: Format;
  readonly followsTsc: boolean;
  readonly compiled: CompiledFile;
}

/** Hooks and programs can generate any number of files, and of texts for one file. */
const FILES_MAX = 50_000;
const VERSIONS_MAX = 4;

/** The most recent versions of each file. They outlive `forgetFiles`, and so does the machine code that V8 has for them. */
const latest = new Map<string, readonly Version[]>();

/**
 * Returns a file's code, from which each process creates its own instance.
 *
 * @throws LoadFailure if the file is unreadable or has a syntax error
 */
export const compileFile = cachedByPath((file) => compileText(file, sourceText(file), declaredFormat(file)));

/** Like `compileFile`, but runs TypeScript as Node itself does. */
export const compileFileLikeNode = cachedByPath((file) =>
  compileText(file, sourceText(file), declaredFormat(file), true),
);

const javaScriptOf = cachedByPath((file) => {
  const converter = (isModule: boolean) => cachedByPath((text) => toJavaScript(withSlashes(file), text, isModule));
  const stripped = cachedByPath((text) => stripLikeNode(file, text));
  return { module: converter(true), other: converter(false), stripped };
});

/**
 * Like `compileFile`, for a text that need not be on the real disk.
 *
 * @param isPlainNode true if TypeScript only loses its types, and then follows the rules of JavaScript
 */
export function compileText(file: string, text: string, declared: Format, isPlainNode = false): CompiledFile {
  const conversion = isPlainNode ? 'stripped' : declared === 'module' ? 'module' : 'other';
  const source = isTypeScript(file) ? javaScriptOf(file)[conversion](text) : text;
  if (isTypeScript(file)) noteCompilerOutput(file, source);
  const followsTsc = isTypeScript(file) && !isPlainNode;
  const versions = latest.get(file) ?? [];
  const known = versions.find(
    (one) => one.source === source && one.declared === declared && one.followsTsc === followsTsc,
  );
  if (known !== undefined) return known.compiled;
  const compiled = outsideProcess(() => compileSource(file, source, declared, followsTsc));
  if (latest.size === FILES_MAX) latest.clear();
  latest.set(file, [{ source, declared, followsTsc, compiled }, ...versions].slice(0, VERSIONS_MAX));
  return compiled;
}

const probedVersions = new WeakMap<CompiledFile, CompiledFile>();

/** Returns a version of a file that reports the lines which it runs. */
export function compileWithProbes(file: string, plain: CompiledCommonJs | CompiledEsModule): CompiledFile {
  const create = (): CompiledFile => {
    const text = withProbes(file, plain.text, plain.format);
    const scopes = [{ [PROBE]: probeOf(file, plain.text) }];
    const probed =
      plain.format === 'module' ? compileEsModule(file, text, plain, scopes) : compileCommonJs(file, text, scopes);
    // The named exports of CommonJS are found in its text.
    return { ...probed, text: plain.text };
  };
  return getOrInsert(probedVersions, plain, () => outsideProcess(create));
}

export function declaredFormat(file: string, disk?: Disk): Format {
  const extension = extname(file);
  if (extension === '.mjs' || extension === '.mts') return 'module';
  if (extension === '.cjs' || extension === '.cts') return 'commonjs';
  if (extension === '.json') return 'json';
  const type = /^(\.[jt]sx?)?$/.test(extension) ? manifestOf(file, disk)?.type : undefined;
  return type === 'module' || type === 'commonjs' ? type : undefined;
}

function compileSource(file: string, source: string, declared: Format, followsTsc: boolean): CompiledFile {
  if (declared === 'json') return compileJson(file, source);
  const text = withPortablePowers(file, withCachedBcryptjs(source.replace(/^#!/, '//')));
  if (declared === 'module') return compileEsModule(file, text, { followsTsc, isCommonJsLike: false });
  try {
    return compileCommonJs(file, text);
  } catch (error) {
    if (!(error instanceof LoadFailure)) throw error;
    const hasModuleSyntax = MODULE_SYNTAX.test(error.message);
    if (declared === 'commonjs' && !followsTsc) {
      const hint = 'the file is CommonJS: name it .mjs, or set "type": "module" in package.json';
      throw hasModuleSyntax ? new LoadFailure(error.message, { ...error.details, hint }) : error;
    }
    try {
      return compileEsModule(file, text, { followsTsc, isCommonJsLike: followsTsc });
    } catch (moduleError) {
      throw hasModuleSyntax ? moduleError : error;
    }
  }
}

/** Packages keep the real operator, because finding it would mean parsing most of their files. */
function withPortablePowers(file: string, text: string): string {
  if (file.includes('/node_modules/') || !MAYBE_OPERATOR.test(text)) return text;
  return rewritten(file, text, () => rewritePowers(file, text));
}

function compileJson(file: string, text: string): CompiledFile {
  // V8 copies an object literal eight times faster than it parses JSON, but in a literal this key sets the prototype.
  const isLiteral = !/__proto__|\\u00[5-7]/.test(text);
  parseJson(file, text);
  return {
    format: 'json',
    create: isLiteral ? compile(file, '', `return (${text})`, []) : () => JSON.parse(text) as unknown,
  };
}

/** @throws LoadFailure for a syntax error */
function compileCommonJs(file: string, text: string, scopes: object[] = []): CompiledCommonJs {
  const parameters = [...COMMONJS_PARAMETERS, DYNAMIC_IMPORT];
  // V8 checks the syntax first: it rejects an ES module at its first import, with a message that names the cause.
  const unchanged = compile(file, '', text, parameters, scopes);
  const code = mayImport(text) ? rewritten(file, text, () => rewriteCommonJs(file, text)) : text;
  announce({ file, code, before: 0, after: 0 });
  return { format: 'commonjs', text, run: code === text ? unchanged : compile(file, '', code, parameters, scopes) };
}

function compileEsModule(
  file: string,
  text: string,
  { followsTsc, isCommonJsLike }: Pick<CompiledEsModule, 'followsTsc' | 'isCommonJsLike'>,
  scopes: object[] = [],
): CompiledEsModule {
  const { prefix, code, isAsync, usesImportMeta, requests, stars, imports, exports } = rewritten(file, text, () => {
    const program = parse(file, text, 'module');
    const found = new ModuleInterface(program);
    const lists = {
      requests: found.requests,
      stars: found.stars,
      imports: [...found.imports],
      exports: [...found.exports],
    };
    return { ...rewriteModule(text, program, found), ...lists };
  });
  const face = { requests, stars, imports: new Map(imports), exports: new Map(exports) };
  const parameters = [...MODULE_PARAMETERS, ...(isCommonJsLike ? COMMONJS_PARAMETERS : [])];
  const instantiate = compile(file, prefix, code, parameters, scopes);
  if (!isCommonJsLike) esModuleFiles.add(file);
  announce({ file, code: code.slice(0, -MODULE_END.length), before: prefix.length, after: MODULE_END.length });
  return { format: 'module', text, instantiate, face, isAsync, usesImportMeta, followsTsc, isCommonJsLike };
}

/** Parsing takes a third of an application's first start, so the results for packages and bundles are kept on disk. */
function rewritten<T>(file: string, text: string, rewrite: () => T): T {
  const isStored =
    !isTypeScript(file) && text.length >= (file.includes('/node_modules/') ? PACKAGE_CHARS_MIN : BUNDLE_CHARS_MIN);
  return isStored ? storedResult(file + String(rewrite) + REWRITER_CODE, text, rewrite) : rewrite();
}

function announce(script: CompiledScript): void {
  compileActivity.publish({ ...script, file: nativePath(script.file) });
}

/** @param scopes objects whose fields the code sees as variables */
function compile(file: string, prefix: string, code: string, parameters: string[], scopes: object[] = []): Wrapper {
  programFiles.add(file);
  try {
    return compileFunction(prefix + code, parameters, {
      filename: file,
      columnOffset: 0 - prefix.length,
      contextExtensions: scopes,
    }) as Wrapper;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // Node puts the position above the stack trace: "file:line", the line's text, and a row of carets.
    const [, line, indent] = /^.*:(\d+)\n.*\n(?:([ \t]*)\^)?/.exec(error.stack ?? '') ?? [];
    const column = indent === undefined ? undefined : indent.length + 1;
    const position = line === undefined ? undefined : sourcePosition(file, Number(line), column ?? 1);
    throw syntaxFailure(error.message, { file, line: position?.line, column: column && position?.column });
  }
}

import type { Token } from 'acorn';
import { library } from './libraries.js';
import { syntaxFailure, type LoadFailure } from './load-failure.js';
import { Edits } from './syntax-tree.js';
import { assignsClassFields } from './tsconfig.js';

/** Sucrase drops namespaces together with their values, and leaves decorators in place. */
const NEEDS_BABEL = /^\s*(export\s+)?(namespace|module)\s+[\w$.]+\s*\{|(^|[(,{])\s*@[\w$.]+(\(|\s*$|\s+[\w$#])/m;
/** Only comments that start a line, because a string such as the route `'/*'` can look like the start of one. */
const COMMENTS = /^\s*(\/\*[^]*?\*\/|\/\/.*)/gm;
/** The plugins with which jiti would also convert the module to CommonJS. */
const MODULE_PLUGINS = /modules-commonjs|import-meta|export-namespace/;

interface ParseError extends Error {
  readonly loc?: { readonly line: number; readonly column: number };
}

/**
 * Converts TypeScript to JavaScript with the same line numbers, and leaves imports and exports in place.
 *
 * @param isModule true if the file is certainly an ES module, where `require` does not exist
 * @throws LoadFailure for a syntax error
 */
export function stripTypes(file: string, text: string, isModule: boolean): string {
  if (NEEDS_BABEL.test(text.replace(COMMENTS, ''))) return stripWithBabel(file, text);
  const disableESTransforms = !assignsClassFields(file);
  try {
    const { code } = library('sucrase').transform(text, {
      transforms: ['typescript'],
      disableESTransforms,
      injectCreateRequireForImportRequire: isModule,
      filePath: file,
    });
    return restoreColumns(code, text);
  } catch (error) {
    throw failure(file, error as ParseError, 0);
  }
}

function stripWithBabel(file: string, source: string): string {
  const transform = library('jiti').createJiti(file, { fsCache: false }).options.transform!;
  const babel = {
    filename: file,
    highlightCode: false,
    wrapPluginVisitorMethod: (plugin: string, _: string, visit: unknown) =>
      MODULE_PLUGINS.test(plugin) ? () => {} : visit,
  };
  const output = transform({ source, filename: file, ts: true, retainLines: true, babel });
  if (output.error !== undefined) throw failure(file, output.error as ParseError, 1);
  return repairDecoratedFields(output.code);
}

/** In jiti's output, a decorated field throws when it is initialised, or loses its value. */
function repairDecoratedFields(code: string): string {
  // Babel leaves this placeholder to a plugin that jiti does not include.
  const placeholder = /(function _initializerWarningHelper\d*)\(.*?\) ?\{/;
  // Without reflect-metadata, this stand-in decorator returns the prototype, which is then taken for a descriptor.
  const standIn = /(Reflect\.metadata\?\.\("design:type", .*?\) \|\| )\(\(t\) => t\)/g;
  return code
    .replace(placeholder, '$1(field, self) {return field?.initializer?.call(self);')
    .replace(standIn, '$1(() => {})');
}

function failure(file: string, { message, loc }: ParseError, columnShift: number): LoadFailure {
  const what = message.slice(message.includes(file) ? message.indexOf(file) + file.length + 2 : 0).split('\n', 1)[0]!;
  return syntaxFailure(what.replace(/\.? \(\d+:\d+\):?$/, ''), {
    file,
    line: loc?.line,
    column: loc && loc.column + columnShift,
  });
}

/**
 * Inserts spaces where types were removed, so that stack traces have the columns of the source without a source map.
 * Each token is looked up in its source line. Spaces go only before names and keywords, where they change nothing.
 */
function restoreColumns(code: string, source: string): string {
  const sourceLines = source.split('\n');
  const edits = new Edits(code);
  let [line, searchFrom, added] = [0, 0, 0];
  const onToken = ({ start, end, loc, type }: Token): void => {
    const { line: tokenLine, column } = loc!.start;
    if (tokenLine !== line) [line, searchFrom, added] = [tokenLine, 0, 0];
    const found = sourceLines[line - 1]?.indexOf(code.slice(start, end), Math.max(searchFrom, column + added)) ?? -1;
    if (found < 0) return;
    searchFrom = found + end - start;
    if (found === column + added || (type.label !== 'name' && type.keyword === undefined)) return;
    edits.insert(start, ' '.repeat(found - column - added));
    added = found - column;
  };
  try {
    library('acorn').parse(code, { ecmaVersion: 'latest', sourceType: 'module', locations: true, onToken });
  } catch {
    // The rest keeps its shifted columns. If the code is also invalid as CommonJS, compiling it reports the error.
  }
  return edits.apply();
}

import { library } from './libraries.js';
import { syntaxFailure, type LoadFailure } from './load-failure.js';

/** Sucrase drops namespaces together with their values, and leaves decorators in place. */
const NEEDS_BABEL = /^\s*(export\s+)?(namespace|module)\s+[\w$.]+\s*\{|(^|[(,{])\s*@[\w$.]+(\(|\s*$|\s+[\w$#])/m;
const COMMENTS = /\/\*[^]*?\*\/|^\s*\/\/.*/gm;
/** The plugins with which jiti would also convert the module to CommonJS. */
const MODULE_PLUGINS = /modules-commonjs|import-meta|export-namespace/;
const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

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
  try {
    const { code, sourceMap } = library('sucrase').transform(text, {
      transforms: ['typescript'],
      disableESTransforms: true,
      injectCreateRequireForImportRequire: isModule,
      filePath: file,
      sourceMapOptions: { compiledFilename: file },
    });
    return restoreColumns(code, text, sourceMap!.mappings);
  } catch (error) {
    throw failure(file, error as ParseError, 0);
  }
}

function stripWithBabel(file: string, source: string): string {
  const transform = library('jiti').createJiti(file, { fsCache: false }).options.transform!;
  const babel = {
    filename: file,
    highlightCode: false,
    wrapPluginVisitorMethod: (plugin: string, _: string, visit: unknown) => (MODULE_PLUGINS.test(plugin) ? () => {} : visit),
  };
  const output = transform({ source, filename: file, ts: true, retainLines: true, babel });
  if (output.error !== undefined) throw failure(file, output.error as ParseError, 1);
  return output.code;
}

function failure(file: string, { message, loc }: ParseError, columnShift: number): LoadFailure {
  const what = message.slice(message.includes(file) ? message.indexOf(file) + file.length + 2 : 0).split('\n', 1)[0]!;
  return syntaxFailure(what.replace(/\.? \(\d+:\d+\):?$/, ''), { file, line: loc?.line, column: loc && loc.column + columnShift });
}

/** Inserts spaces where types were removed, so that stack traces have the columns of the source without a source map. */
function restoreColumns(code: string, source: string, mappings: string): string {
  const sourceLines = source.split('\n');
  const segmentsByLine = mappings.split(';');
  let sourceColumn = 0;
  const restore = (line: string, index: number): string => {
    let [restored, copied, column] = ['', 0, 0];
    for (const segment of segmentsByLine[index]?.split(',') ?? []) {
      const [columnStep = 0, , , sourceColumnStep = 0] = decodeSegment(segment);
      column += columnStep;
      sourceColumn += sourceColumnStep;
      // A removed or rewritten token has a segment too.
      if (column >= line.length || line[column] !== sourceLines[index]?.[sourceColumn]) continue;
      restored = (restored + line.slice(copied, column)).padEnd(sourceColumn);
      copied = column;
    }
    return restored + line.slice(copied);
  };
  return code.split('\n').map(restore).join('\n');
}

/** Decodes the Base64 variable-length quantities of one source map segment. */
function decodeSegment(segment: string): number[] {
  const numbers: number[] = [];
  let [value, shift] = [0, 0];
  for (const character of segment) {
    const digit = BASE64.indexOf(character);
    value |= (digit & 31) << shift;
    shift += 5;
    if (digit >= 32) continue;
    numbers.push(value & 1 ? -(value >>> 1) : value >>> 1);
    [value, shift] = [0, 0];
  }
  return numbers;
}

import { dirname } from 'node:path';
import { UsageError } from '../../../../base/errors.js';
import { shownPath } from '../../process/call-site.js';
import { compileAlone, compilerFor, missingCompiler, type Compiler } from './compiler.js';
import { stripTypes } from './strip-types.js';
import { syntaxForTsc, type FoundSyntax } from './syntax-for-tsc.js';
import { movesFields, withDefaults } from './to-javascript.js';
import { optionsIn, type CompilerOptions } from './tsconfig.js';
import { compileWithSucrase } from './with-sucrase.js';

// A scenario file is compiled by Babel, which starts faster than tsc. The two agree, except on the syntax below.

const CLASS = /\bclass\b[^;{}]*\{/;
const USING = /\busing\s+[\w$]+\s*[=:]/;

/** Everything except the source on which the output depends. */
interface Settings {
  readonly compiler: Compiler | undefined;
  readonly options: CompilerOptions;
}

/**
 * Returns the settings with which tsc compiles a file, or undefined if removing its types certainly has the same result.
 *
 * @throws LoadFailure if `tsconfig.json` is malformed
 */
export function compilationBeyondTypes(file: string, text: string): Settings | undefined {
  if (!CLASS.test(text) && !USING.test(text)) return undefined;
  const compiler = compilerFor(dirname(file));
  // Unlike a program, a scenario has tsc's own defaults if there is no tsconfig.json.
  const given = { experimentalDecorators: false, emitDecoratorMetadata: false, ...optionsIn(dirname(file)) };
  return { compiler, options: withDefaults(given, compiler, text) };
}

/**
 * Returns the JavaScript for a file with decorators, `using`, or class fields that tsc moves, and otherwise undefined.
 *
 * @throws LoadFailure for a syntax error
 * @throws UsageError if the file needs a compiler that is not installed
 */
export function compileBeyondTypes(file: string, text: string, { compiler, options }: Settings): string | undefined {
  const needsTsc = USING.test(text) || movesFields(text, options) || stripTypes(file, text, true, false) === undefined;
  if (!needsTsc) return undefined;
  if (compiler !== undefined) return compileAlone(file, text, { compiler, options, followsModule: false });
  return withoutTsc(file, text, options);
}

/** Leaves the file to Babel, unless its class fields must be assigned, which only sucrase can do. */
function withoutTsc(file: string, text: string, options: CompilerOptions): string | undefined {
  const found = syntaxForTsc(file, text);
  const isKnownToBabel = ({ syntax }: FoundSyntax): boolean =>
    syntax === 'a namespace with values' || (syntax === 'a decorator' && options.experimentalDecorators === true);
  const unknown = found.find((one) => !isKnownToBabel(one));
  if (unknown !== undefined) {
    const { message, details } = missingCompiler(unknown.syntax, { file });
    throw new UsageError('scenario-code', `${shownPath(file)}:${unknown.line}: ${message}`, details.hint);
  }
  if (options.useDefineForClassFields || found.length > 0) return undefined;
  return compileWithSucrase(file, text, options, { isModule: false, isConverted: false });
}

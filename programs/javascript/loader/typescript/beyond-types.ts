import { dirname } from 'node:path';
import { compileAlone, compilerFor, type Compilation } from './compiler.js';
import { stripTypes } from './strip-types.js';
import { movesFields, withDefaults } from './to-javascript.js';
import { optionsIn } from './tsconfig.js';

// A scenario file is compiled by Babel, which starts faster than tsc. The two agree, except on the syntax below.

const CLASS = /\bclass\b[^;{}]*\{/;
const USING = /\busing\s+[\w$]+\s*[=:]/;

/**
 * Returns the settings with which tsc compiles a file, or undefined if removing its types certainly has the same result.
 *
 * @throws LoadFailure if `tsconfig.json` is malformed
 */
export function compilationBeyondTypes(file: string, text: string): Compilation | undefined {
  if (!CLASS.test(text) && !USING.test(text)) return undefined;
  const compiler = compilerFor(dirname(file));
  // Unlike a program, a scenario has tsc's own defaults if there is no tsconfig.json.
  const given = { experimentalDecorators: false, emitDecoratorMetadata: false, ...optionsIn(dirname(file)) };
  return { compiler, options: withDefaults(given, compiler, text), followsModule: false };
}

/**
 * Returns tsc's output for a file with decorators, `using`, or class fields that tsc moves, and otherwise undefined.
 *
 * @throws LoadFailure for a syntax error
 */
export function compileBeyondTypes(file: string, text: string, compilation: Compilation): string | undefined {
  const needsTsc =
    USING.test(text) || movesFields(text, compilation.options) || stripTypes(file, text, true, false) === undefined;
  return needsTsc ? compileAlone(file, text, compilation) : undefined;
}

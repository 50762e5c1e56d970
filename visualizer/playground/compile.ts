import { LEAST_UPPER_BOUND, originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { parse } from 'acorn';
import { transform, type TransformResult } from 'sucrase';
import { withHooks } from '../../harness/instances/instrument.js';
import { CodeProblem, type CodePosition } from './code-problem.js';
import { countLoops } from './count-loops.js';

/** A student's code, compiled to the body of a CommonJS module. */
export interface CompiledCode {
  readonly script: string;
  /** Maps a position in `script` to the student's TypeScript. Returns null if it lies outside the script. */
  sourcePosition(position: CodePosition): CodePosition | null;
}

/**
 * Compiles a student's TypeScript. Types are stripped, not checked.
 *
 * @throws CodeProblem if the code has a syntax error.
 */
export function compile(code: string): CompiledCode {
  const stripped = stripTypes(code);
  const map = new TraceMap({ ...stripped.sourceMap!, version: 3, sourcesContent: [] });
  // Each transformation keeps every line where it is, but moves columns.
  const inSource = (line: number, offsetInLine: number): CodePosition => {
    const wanted = { line, column: offsetInLine };
    const column =
      originalPositionFor(map, wanted).column ??
      originalPositionFor(map, { ...wanted, bias: LEAST_UPPER_BOUND }).column;
    return { line, column: (column ?? 0) + 1 };
  };
  try {
    const hooked = withHooks(stripped.code, parse);
    const { script, offsetBefore: offsetWithHooks } = countLoops(hooked.script);
    const offsetBefore = (line: number, offset: number): number =>
      hooked.offsetBefore(line, offsetWithHooks(line, offset));
    const lines = script.split('\n').length;
    return {
      script,
      sourcePosition: ({ line, column }) =>
        line < 1 || line > lines ? null : inSource(line, offsetBefore(line, column - 1)),
    };
  } catch (error) {
    // The second parser finds errors that the first ignores, such as a variable that is declared twice.
    const { loc } = error as { readonly loc?: { readonly line: number; readonly column: number } };
    throw new CodeProblem(reasonOf(error), loc === undefined ? START : inSource(loc.line, loc.column));
  }
}

const START = { line: 1, column: 1 };

function stripTypes(code: string): TransformResult {
  try {
    return transform(code, {
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
      filePath: 'protocol.ts',
      sourceMapOptions: { compiledFilename: 'protocol.js' },
    });
  } catch (error) {
    throw new CodeProblem(reasonOf(error), (error as { readonly loc?: CodePosition }).loc ?? START);
  }
}

/** Returns a parser's message without the file name and the position. */
function reasonOf(error: unknown): string {
  return (error as Error).message.replace(/^Error transforming [^:]*: /, '').replace(/ ?\(\d+:\d+\)$/, '');
}

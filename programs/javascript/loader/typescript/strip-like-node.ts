import { stripTypeScriptTypes } from 'node:module';
import realProcess from 'node:process';
import { LoadFailure, syntaxFailure } from '../load-failure.js';
import { storedResult } from '../stored-result.js';

const TSX_ADVICE = 'if the program runs with tsx or ts-node, name that tool in the command, as in: tsx main.ts';

/**
 * Removes a file's types with Node's own function, which keeps lines and columns, and ignores `tsconfig.json`.
 *
 * @throws LoadFailure if Node cannot run the file
 */
export function stripLikeNode(file: string, text: string): string {
  if (file.endsWith('x')) throw failure('ERR_UNKNOWN_FILE_EXTENSION', 'Unknown file extension', file);
  if (file.includes('/node_modules/')) {
    const problem = 'Stripping types is currently unsupported for files under node_modules';
    throw failure('ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING', problem, file);
  }
  try {
    return storedResult(`${file} for Node`, realProcess.version + text, () => stripQuietly(text));
  } catch (error) {
    const { code, message, stack = '' } = error as NodeJS.ErrnoException;
    // The stack begins with the position, as in ":3".
    const line = Number(/^:(\d+)/.exec(stack)?.[1] ?? 1);
    if (code === 'ERR_INVALID_TYPESCRIPT_SYNTAX') throw syntaxFailure(message, { file, line });
    throw code === 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX' ? failure(code, message, file, line) : error;
  }
}

function failure(code: string, problem: string, file: string, line?: number): LoadFailure {
  return new LoadFailure(problem, {
    code,
    hint: `plain node only removes types; ${TSX_ADVICE}`,
    position: { file, line },
  });
}

/** The function warns that it is experimental, which Node does not when it runs a file. */
function stripQuietly(text: string): string {
  const { emitWarning } = realProcess;
  realProcess.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(text);
  } finally {
    realProcess.emitWarning = emitWarning;
  }
}

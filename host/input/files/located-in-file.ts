import { UsageError } from '../../../base/errors.js';
import type { FilePosition } from '../../../harness/schema/located-document.js';
import { placeOfName } from '../../../harness/schema/yaml.js';
import { isCodeFile, isYaml, readText } from './files.js';

/**
 * Adds a location to an error about an unknown name: the file that uses the name and, if they can be found, the line
 * and column.
 *
 * @param text the contents of the file, if they are already loaded
 */
export function locatedInFile(error: unknown, file: string, text: string | null): unknown {
  if (!(error instanceof UsageError) || error.message.startsWith(file)) return error;
  // These errors already name a line of a program.
  if (error.code === 'not-simulated' || error.code === 'program-code') return error;
  let place = null;
  try {
    const searched = text ?? (isYaml(file) ? readText(file) : null);
    if (searched !== null) place = placeOfName(searched, error.message);
    else if (isCodeFile(file)) place = placeInCode(readText(file), error.message);
  } catch {
    // The file has been removed, so report the error without a position.
  }
  const at = place === null ? '' : `:${place.line}:${place.column}`;
  return new UsageError(error.code, `${file}${at}: ${error.message}`, error.hint);
}

/** Finds the first name that the message quotes, provided that the code has exactly one such string literal. */
function placeInCode(code: string, message: string): FilePosition | null {
  const name = /"([^"]+)"/.exec(message)?.[1];
  if (name === undefined) return null;
  const places = code.split('\n').flatMap((text, i) => {
    const column = text.replaceAll('"', "'").indexOf(`'${name}'`) + 1;
    return column === 0 ? [] : [{ line: i + 1, column }];
  });
  return places.length === 1 ? places[0]! : null;
}

import { UsageError } from '../../engine/errors.js';
import { placeOfName } from '../../scenarios/schema/yaml.js';
import { isYaml, readText } from './files.js';

/**
 * Adds a location to an error about an unknown name: the file that uses the name and, if they can be found, the line
 * and column.
 *
 * @param text the contents of the file, if they are already loaded
 */
export function locatedInFile(error: unknown, file: string, text: string | null): unknown {
  if (!(error instanceof UsageError) || error.message.startsWith(file)) return error;
  let place = null;
  try {
    const searched = text ?? (isYaml(file) ? readText(file) : null);
    place = searched === null ? null : placeOfName(searched, error.message);
  } catch {
    // The file has been removed, so report the error without a position.
  }
  const at = place === null ? '' : `:${place.line}:${place.column}`;
  return new UsageError(error.code, `${file}${at}: ${error.message}`, error.hint);
}

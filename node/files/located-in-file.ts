import { UsageError } from '../../engine/errors.js';
import { placeOfName } from '../../scenarios/schema/yaml.js';
import { isYaml, readText } from './files.js';

/**
 * An error about names that a file gives, with the file, and where the name stands in it if that can be found.
 *
 * @param text of the file, where it is known already and may be searched
 */
export function locatedInFile(error: unknown, file: string, text: string | null): unknown {
  if (!(error instanceof UsageError) || error.message.startsWith(file)) return error;
  let place = null;
  try {
    const searched = text ?? (isYaml(file) ? readText(file) : null);
    place = searched === null ? null : placeOfName(searched, error.message);
  } catch {
    // The file is gone: then the message has to do without the place.
  }
  const at = place === null ? '' : `:${place.line}:${place.column}`;
  return new UsageError(error.code, `${file}${at}: ${error.message}`, error.hint);
}

import { resolve } from 'node:path';
import type { UnknownRecord } from '../../../base/objects.js';
import { UsageError } from '../../../base/errors.js';
import type { CodeFiles } from '../../../harness/history/check-files.js';
import { shown } from '../files/files.js';

/**
 * Loads the files that checks name. An error is thrown on lookup, so that it is reported at the field that names the
 * file.
 *
 * @param base the file to which the paths are relative. Default: they are relative to the current folder.
 */
export async function loadCheckFiles(paths: Iterable<string>, base?: string): Promise<CodeFiles> {
  const loaded = new Map<string, UnknownRecord | UsageError>();
  for (const written of paths) {
    const { loadScenarioFile } = await import('./load-code.js');
    try {
      loaded.set(
        written,
        await loadScenarioFile(shown(base === undefined ? resolve(written) : resolve(base, '..', written))),
      );
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      loaded.set(written, error);
    }
  }
  return (written) => {
    const found = loaded.get(written) ?? new UsageError('scenario-code', `cannot load ${written} here`);
    if (found instanceof UsageError) throw found;
    return found;
  };
}

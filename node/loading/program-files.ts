import type { Executor } from '../pool/executor.js';
import { sourceTexts } from './code-version.js';

/**
 * Returns the absolute paths of the programs that a scenario file names. A worker loads the scenario, because its code
 * may hang, and this thread could not reload it after a change.
 */
export async function programFiles(target: string, executor: Executor): Promise<readonly string[]> {
  const mayHavePrograms = sourceTexts([target]).some((text) => /programs/i.test(text));
  return mayHavePrograms ? executor.submit({ kind: 'program-files', target }) : [];
}

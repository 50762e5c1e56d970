import { createHash } from 'node:crypto';
import { basename, extname, join } from 'node:path';
import { UsageError } from '../../../../base/errors.js';
import { relativePath } from '../../../../base/node/native-paths.js';
import { writeOutput } from '../../../output/write-output.js';
import { nodeProgram } from './node-program.js';
import type { MaelstromOptions } from './options.js';

const FOLDER = '.splitbrain';

/**
 * Writes a scenario file for a test, because repros, traces and the other commands refer to a scenario by its file. The
 * name depends on the options, so that a later test does not change what an earlier repro means.
 *
 * @returns the file's path, or undefined if the working directory is read-only
 */
export function writeScenarioFile(options: MaelstromOptions): string | undefined {
  const { file } = nodeProgram(options);
  const portable = { ...options, bin: relativePath(FOLDER, file) };
  const fields = Object.entries(portable).map(([name, value]) => `  ${name}: ${JSON.stringify(value)},\n`);
  const text = `// Written by splitbrain maelstrom. To keep this scenario, copy the file and adjust bin.
import { maelstromScenario } from 'splitbrain/node';

export const scenario = maelstromScenario({
  base: import.meta.url,
${fields.join('')}});
`;
  const stem = basename(file, extname(file)).replaceAll(/[^\w-]/g, '_');
  const path = join(FOLDER, `${stem}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}.mjs`);
  try {
    writeOutput(path, [text], {});
    return path;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

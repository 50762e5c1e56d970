import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../base/errors.js';
import { fileProblem, isCodeFile, isFolder, isYaml, REASONS } from '../input/files/files.js';
import { recordedKind, type OutputKind } from './output-records.js';
import { isSpecial } from './partial-file.js';
import { isBlank, takenError, type Output } from './write-output.js';

type Files = readonly (string | undefined)[];

/**
 * Checks the output files before a long run, so that a mistake is reported at once.
 *
 * @param inputs files that are read, and must not be overwritten
 * @throws UsageError as {@link checkOutputPaths} does, and if an output would take the name of the user's source file
 */
export function checkOutputs(files: Files, inputs: readonly string[] = []): void {
  checkOutputPaths(files, inputs);
  for (const file of files) {
    if (file === undefined || !isSource(file) || isBlank(file)) continue;
    if (recordedKind(file) === undefined) throw takenError(file);
  }
}

/** Describes an output that may be a scenario or code, and whose command has used {@link checkOutputPaths}. */
export function sourceOutput(file: string, kind: OutputKind): Output {
  return { kind, ifTaken: isSource(file) ? 'refuse' : 'keep-aside' };
}

/** Other files refer to a scenario or to code by its name, so renaming it would break them. */
function isSource(file: string): boolean {
  return isYaml(file) || isCodeFile(file);
}

/**
 * Checks only the paths. That is enough for a quick command, which can wait to see whether it would change the file.
 *
 * @throws UsageError if an output is a folder, is not writable, is named twice, or is also an input
 */
export function checkOutputPaths(files: Files, inputs: readonly string[] = []): void {
  const read = new Set(inputs.map((file) => resolve(file)));
  const seen = new Set<string>();
  for (const file of files) {
    if (file === undefined) continue;
    if (file === '') throw new UsageError('file', 'the output file name is empty');
    if (file === '-') throw new UsageError('file', 'cannot write to standard output: expected a file name, got -');
    if (seen.has(resolve(file)) && !isSpecial(file))
      throw new UsageError('file', `two outputs would be written to ${file}`, 'give each output its own file');
    seen.add(resolve(file));
    if (read.has(resolve(file))) throw new UsageError('file', `cannot write ${file}: it is also an input`);
    if (isFolder(file)) throw new UsageError('file', `cannot write ${file}: ${REASONS['EISDIR']!}`);
    if (isSpecial(file)) continue;
    checkFolder(dirname(file), file);
  }
}

/**
 * Checks that files can be created in a folder. If the folder does not exist yet, its nearest existing ancestor is
 * checked.
 *
 * @param what the path to name in the error
 * @throws UsageError if the folder is not writable
 */
export function checkFolder(folder: string, what: string = folder): void {
  if (folder === '') throw new UsageError('file', 'the output folder name is empty');
  let nearest = resolve(folder);
  while (!existsSync(nearest) && dirname(nearest) !== nearest) nearest = dirname(nearest);
  if (!isFolder(nearest)) throw new UsageError('file', `cannot write ${what}: ${REASONS['ENOTDIR']!}`);
  try {
    accessSync(nearest, constants.W_OK);
  } catch (error) {
    throw fileProblem('cannot write', what, error);
  }
}

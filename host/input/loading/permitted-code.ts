import { realpathSync } from 'node:fs';
import { UsageError } from '../../../base/errors.js';
import { shown } from '../files/files.js';

/** The settings that choose which files or commands the programs of a scenario run. */
const CHOOSES_PROGRAMS =
  /^(parts\.[^.]+\.)?((programs|client|replace|decoders|envFile)(\.|$)|env(\.(NODE_OPTIONS|NODE_PATH|PATH))?$)/;

/** Undefined unless this thread runs jobs for another machine. */
let permitted: ReadonlySet<string> | undefined;

/** Limits this thread to the files with these real paths, and to whatever they import. */
export function permitOnly(files: readonly string[]): void {
  permitted = new Set(files);
}

/** @throws UsageError if this thread may not execute the file */
export function checkPermitted(file: string): void {
  if (permitted === undefined || permitted.has(realPathOf(file))) return;
  // A missing file gets the same message, so that a job cannot find out which files exist.
  const hint = 'name it in the scenario file, or in the command of the worker';
  throw new UsageError('pool-mismatch', `${shown(file)} is not among the worker's files`, hint);
}

/** @throws UsageError if the setting would make this thread run programs that their scenario does not name */
export function checkPermittedSetting(path: string): void {
  if (permitted !== undefined && CHOOSES_PROGRAMS.test(path))
    throw new UsageError('pool-mismatch', `a worker does not accept --set ${path}`, 'write it in the scenario file');
}

function realPathOf(file: string): string {
  try {
    return realpathSync(file);
  } catch {
    return '';
  }
}

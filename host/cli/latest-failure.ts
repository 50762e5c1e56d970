import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../base/errors.js';
import { readText, shown } from '../input/files/files.js';
import { UPDATE, writeOutput } from '../output/write-output.js';
import type { Terminal } from '../../analysis/report/text/terminal.js';
import type { Repro } from '../../analysis/diagnosis/index.js';

/**
 * The file that stores the path of the latest repro. It is always in `.splitbrain`, regardless of `--out`, so that
 * later commands can find it.
 */
const POINTER = join('.splitbrain', 'latest');

/** The file that stores the repro from the most recent failed `splitbrain run`. Each failing run replaces it. */
const LAST_RUN = join('.splitbrain', 'last-run.json');

/** Makes a repro file the default argument of `explain`, `replay` and `shrink`. */
export function rememberFailure(file: string): void {
  ignoringWriteErrors(() => writeOutput(POINTER, [`${shown(file)}\n`], UPDATE));
}

/** Saves the repro of a failed `run` and makes it the latest failure. */
export async function rememberRun(repro: Repro): Promise<void> {
  const { writeRepro } = await import('../tasks/campaign/write-repro.js');
  ignoringWriteErrors(() => {
    writeRepro(LAST_RUN, repro, { kind: 'repro' });
    rememberFailure(LAST_RUN);
  });
}

/**
 * Returns the path of the repro for the latest failure in the working directory, and prints that path on stderr.
 *
 * @throws UsageError if no failure has been saved here, or its file has been deleted
 */
export function latestFailure(command: string, terminal: Terminal): string {
  const hint = `name a repro file, or find a failure first: splitbrain fuzz SCENARIO`;
  const file = existsSync(POINTER) ? readText(POINTER).replace(/\r?\n$/, '') : '';
  if (file === '')
    throw new UsageError('no-failure', `nothing to ${command}: no failure has been saved in this folder`, hint);
  if (!existsSync(file)) throw new UsageError('no-failure', `the latest failure, ${file}, no longer exists`, hint);
  terminal.err(`using the latest failure: ${file}`);
  return file;
}

/** Saving the latest failure is best-effort: a read-only folder must not change the command's output or exit status. */
function ignoringWriteErrors(write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
  }
}

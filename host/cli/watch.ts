import { setTimeout as sleep } from 'node:timers/promises';
import { CheckError } from '../../checkers/check-error.js';
import { UsageError } from '../../base/errors.js';
import { codeVersion } from '../input/loading/code-version.js';
import type { FileReads } from '../input/loading/file-reads.js';
import { importedFiles } from '../input/loading/imported-files.js';
import { isSelfContained } from '../input/loading/self-contained.js';
import { programFiles } from '../input/loading/program-files.js';
import { WorkerPool } from '../workers/pool/pool.js';
import type { CommandContext } from './context.js';
import { OptimizerTuning } from './optimizer-tuning.js';
import { printInputError } from './print-input-error.js';
import { ReadFiles } from './read-files.js';

/**
 * The interval at which the contents of the files are compared. Unlike `fs.watch`, polling works with every editor's
 * way of saving, on network and container file systems, and for an import that did not exist before.
 */
const POLL_MS = 250;
/** A cancelled round that takes longer to end is probably stuck in a handler, and loses its workers. */
const STOPPING_MS_MAX = 1_000;

/**
 * Calls `round`, and calls it again whenever the file, one of its programs or any file that a run has read changes,
 * until the user presses Ctrl-C. A change cancels the round in progress. Invalid input, such as a syntax error, is
 * printed and ends only that round.
 */
export async function watch(
  file: string,
  context: CommandContext,
  round: (context: CommandContext) => Promise<unknown>,
): Promise<void> {
  const { terminal, signal } = context;
  const ended = new AbortController();
  const observer = new OptimizerTuning();
  let read = new ReadFiles(file);
  const onReads = (reads: FileReads): void => read.add(reads);
  const newPool = (): WorkerPool =>
    new WorkerPool({ onLog: (text) => terminal.err(text.replace(/\n$/, '')), observer, onReads });
  let pool = newPool();
  let programs: readonly string[] = [];
  try {
    while (!signal.aborted) {
      const versions = new Map([[file, codeVersion(file)]]);
      const wasSelfContained = isSelfContained(file);
      const changed = untilChanged(versions, read, AbortSignal.any([signal, ended.signal]));
      const watchedRound: typeof round = async (own) => {
        // If the scenario is invalid, the round will say so, and the programs that it last had are still watched.
        programs = await programFiles(file, own.pool).catch(() => programs);
        for (const program of programs) versions.set(program, codeVersion(program));
        return round(own);
      };
      const ending = await runRound({ terminal, pool }, changed, watchedRound);
      if (ending === 'finished') terminal.err(`watching ${file} for changes   (press Ctrl-C to stop)`);
      await changed;
      // A warm worker is much faster than a new one.
      if (ending !== 'stuck' && wasSelfContained && canBeLoadedAgain(file, read)) await pool.forgetScenarios();
      else {
        await pool.close();
        pool = newPool();
      }
      read = new ReadFiles(file);
      if (!signal.aborted) terminal.err(`\n${file} or a file that it imports has changed`);
    }
  } finally {
    ended.abort();
    await pool.close();
  }
}

/** True if a warm worker would see every change. It keeps JavaScript modules, and what it knows of `tsconfig.json`. */
function canBeLoadedAgain(file: string, read: ReadFiles): boolean {
  const sources = importedFiles([file]);
  const hasJavaScript = read.existing().some((path) => /\.[cm]?js$/.test(path));
  return isSelfContained(file) && !hasJavaScript && read.changed().every((path) => sources.has(path));
}

/** Resolves when a file no longer has its version, or the signal is aborted. Files may be added in the meantime. */
async function untilChanged(
  versions: ReadonlyMap<string, string | undefined>,
  read: ReadFiles,
  signal: AbortSignal,
): Promise<void> {
  const isUnchanged = (): boolean =>
    read.changed().length === 0 && [...versions].every(([file, version]) => codeVersion(file) === version);
  do await sleep(POLL_MS, undefined, { signal }).catch(() => {});
  while (!signal.aborted && isUnchanged());
}

async function runRound(
  { terminal, pool }: Pick<CommandContext, 'terminal' | 'pool'>,
  changed: Promise<void>,
  round: (context: CommandContext) => Promise<unknown>,
): Promise<'finished' | 'cancelled' | 'stuck'> {
  const cancel = new AbortController();
  let hasEnded = false;
  let isStuck = false;
  void changed.then(async () => {
    cancel.abort();
    await sleep(STOPPING_MS_MAX, undefined, { ref: false });
    if (hasEnded) return;
    isStuck = true;
    await pool.close();
  });
  try {
    await round({ terminal, pool, signal: cancel.signal });
  } catch (error) {
    // A cancelled round may end with any error.
    if (!cancel.signal.aborted) {
      if (!(error instanceof UsageError || error instanceof CheckError)) throw error;
      printInputError(error, terminal);
    }
  } finally {
    hasEnded = true;
    terminal.settle();
  }
  if (isStuck) return 'stuck';
  return cancel.signal.aborted ? 'cancelled' : 'finished';
}

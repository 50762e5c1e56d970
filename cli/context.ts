import type { WorkerPool } from '../node/pool/pool.js';
import type { TaskOptions } from '../node/task.js';
import type { Terminal } from '../report/text/terminal.js';

/** The terminal, worker pool and abort signal that are available to every command. */
export interface CommandContext {
  readonly terminal: Terminal;
  readonly pool: WorkerPool;
  /** Aborted when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
}

/**
 * Returns the options that connect a `splitbrain/node` function to the command's worker pool, terminal and abort
 * signal.
 */
export function taskOptions({ terminal, pool, signal }: CommandContext, workers = pool.concurrency): TaskOptions {
  return {
    workers,
    executor: pool,
    signal,
    onProgress: ({ text }) => terminal.progress(text),
    onLog: (text) => terminal.err(text),
  };
}

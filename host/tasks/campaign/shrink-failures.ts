import { byRankedCause } from '../../../analysis/search/fuzz/causes.js';
import type { ShrinkState } from '../../../analysis/diagnosis/index.js';
import type { Task } from '../task.js';
import type { ReportBudget } from './report-budget.js';
import { shrunkName, type ReproFiles, type SavedFailure } from './repro-files.js';
import { ignoreRunaway, QUICK_SHRINK, shrinkOnWorkers } from './shrink-on-workers.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';

export interface SmallFailure extends Omit<ShrinkState, 'repro'> {
  /** The path of the minimized repro. */
  readonly repro: string;
}

/**
 * With `keepGoing`, a campaign can find hundreds of failures. One failure per cause is shrunk, for at most this many
 * causes.
 */
const CAUSES_MAX = 5;

/** Shrinks the first failure of each cause, and writes the result next to the original repro. */
export async function shrinkFailures(
  failures: readonly SavedFailure[],
  repros: ReproFiles,
  task: Task,
  budget: ReportBudget,
): Promise<ReadonlyMap<SavedFailure, SmallFailure>> {
  const small = new Map<SavedFailure, SmallFailure>();
  // A failure without a digest comes from a run that never finished.
  const ended = failures.filter(({ digest }) => digest !== null);
  for (const [failure] of byRankedCause(ended).slice(0, CAUSES_MAX)) {
    if (failure.repro === null || task.signal.aborted) continue;
    budget.renew();
    const shrunk = await shrinkOnWorkers(failure.repro, QUICK_SHRINK, task, budget)
      .catch(ignoreRunaway)
      .catch(ignoreInterrupted);
    if (!shrunk) continue;
    const { file, unwritten } = repros.write(shrunkName(failure.file), shrunk.repro);
    if (unwritten === undefined) small.set(failure, { ...shrunk, repro: file });
  }
  return small;
}

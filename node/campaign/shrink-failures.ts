import type { ShrinkState } from '../../search/index.js';
import { byCause } from '../../search/fuzz/causes.js';
import type { CommandContext } from '../context.js';
import { shrunkName, type ReproFiles, type SavedFailure } from './repro-files.js';
import { nothingIfStray, SHRINK_RUNS, shrinkOnWorkers } from './shrinking.js';

export interface SmallFailure extends Omit<ShrinkState, 'repro'> {
  /** Its file. */
  readonly repro: string;
}

/** A campaign that goes on after a failure may find hundreds; beyond so many causes, `shrink` does it. */
const CAUSES_MAX = 5;

/** Makes the first failure of each cause small, and writes it beside the repro that was found. */
export async function shrinkFailures(
  failures: readonly SavedFailure[],
  repros: ReproFiles,
  workers: number,
  context: CommandContext,
): Promise<ReadonlyMap<SavedFailure, SmallFailure>> {
  const small = new Map<SavedFailure, SmallFailure>();
  // Without a digest there was no run that came to its end.
  const ended = failures.filter(({ digest }) => digest !== null);
  for (const [failure] of byCause(ended).slice(0, CAUSES_MAX)) {
    if (failure.repro === null || context.interrupted()) continue;
    const shrunk = await shrinkOnWorkers(failure.repro, { runsMax: SHRINK_RUNS, workers }, context).catch(
      nothingIfStray,
    );
    if (shrunk === null) continue;
    const { file, unwritten } = repros.write(shrunkName(failure.file), shrunk.repro);
    if (unwritten === undefined) small.set(failure, { ...shrunk, repro: file });
  }
  return small;
}

import type { Repro } from '../../analysis/diagnosis/index.js';
import type { LiveRecord } from '../live/run-records.js';
import type { EngineInPage } from '../source/engine-in-page.js';
import type { Branch, Fork, InteractiveRun } from './interactive-run.js';
import { changeIn, type KeptChange } from './kept-change.js';

/** A branch without its events, which the engine computes again. */
export interface KeptBranch {
  /** The run as the user last saw it. */
  readonly repro: string;
  /** `from` is the index of the parent. */
  readonly fork: (Omit<Fork, 'from' | 'change'> & { readonly from: number }) | null;
  /** The actions that made the branch from its parent. Release 2.0 did not keep them. */
  readonly change?: KeptChange | undefined;
  readonly label?: string | undefined;
}

/**
 * Runs a kept branch with the present code.
 *
 * @param from the branch's parent, unless it has none or that could not be restored
 * @throws Error if the branch's actions no longer apply
 */
export async function restoredBranch(
  engine: Pick<EngineInPage, 'call'>,
  live: Pick<InteractiveRun, 'fork'>,
  kept: KeptBranch,
  from: Branch | undefined,
): Promise<Branch> {
  const { fork, change, label } = kept;
  const saved = JSON.parse(kept.repro) as Repro;
  if (fork === null || change === undefined) {
    const record = await engine.call('openSaved', kept.repro);
    const hasEventNumbers = fork !== null || saved.interventions?.some((action) => 'afterEvent' in action) === true;
    if (hasEventNumbers && record.footer.digest !== saved.digest)
      throw new Error('the run has changed, so its actions no longer apply');
    return { record, fork: fork && from ? { ...fork, from } : null, label };
  }
  if (from === undefined) throw new Error(`it continues branch ${fork.from}`);
  try {
    const branch = await live.fork(from, changeIn(from.record.events, change));
    if (branch.record.footer.digest === saved.digest) return branch;
    return { ...branch, record: await engine.call('openSaved', withResultOf(saved, branch.record)) };
  } catch (error) {
    throw new Error(`its action no longer applies: ${(error as Error).message}`, { cause: error });
  }
}

/** Returns the repro of a run with the result of an earlier one, so that the engine compares the two. */
function withResultOf({ property, digest }: Repro, { repro }: LiveRecord): string {
  return JSON.stringify({ ...(JSON.parse(repro) as Repro), property, digest });
}

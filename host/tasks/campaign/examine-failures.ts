import { haveSameCause, type SignedFailure } from '../../../analysis/diagnosis/causes/signature.js';
import { DETERMINISM } from '../../../analysis/diagnosis/repro/determinism.js';
import { UsageError } from '../../../base/errors.js';
import type { CampaignTally } from '../../../analysis/search/fuzz/campaign-tally.js';
import {
  failuresToExamine,
  isExaminable,
  replacedBy,
  type Examinations,
} from '../../../analysis/search/fuzz/causes.js';
import type { CampaignState, SeedOutcome } from '../../../analysis/search/index.js';
import { counted } from '../../../analysis/report/text/layout.js';
import { withTimeLimit } from '../deadline.js';
import { mapInParallel, type Task } from '../task.js';
import { readReproFile } from './repro-files.js';
import { ignoreRunaway, noFailure } from './shrink-on-workers.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';

/** The number of failures that are sought in one run, and that are passed over in one run if their causes are known. */
const FAILURES_MAX = 2;
const SET_ASIDE_MAX = 8;

/** A campaign with a time limit may take this fraction longer to group its failures, but gets at least `GROUPING_MS_MIN`. */
const GROUPING_FRACTION = 0.1;
const GROUPING_MS_MIN = 10_000;

interface GroupingLimits {
  /** False if the user does not want to wait for shrinking, so that long runs are skipped. */
  readonly shrink?: boolean;
  /** The time limit of the search. */
  readonly timeMs?: number;
}

/** @param earlier the results of the campaign that is being resumed */
export function examineFailures(
  { failures, runs }: CampaignState,
  earlier: Examinations,
  { shrink = true, timeMs = Infinity }: GroupingLimits,
  task: Task,
): Promise<Examinations> {
  const isExamined = ({ seed }: SeedOutcome): boolean => Object.hasOwn(earlier, seed) && earlier[seed]!.length > 0;
  const chosen = failuresToExamine(failures).filter((failure) => !isExamined(failure));
  const limitMs = Math.max(GROUPING_MS_MIN, GROUPING_FRACTION * timeMs);
  return withTimeLimit(task.signal, limitMs, async (signal) => {
    const ignoreCancelled = (error: unknown): undefined => (signal.aborted ? undefined : ignoreInterrupted(error));
    let done = 0;
    const entries = await mapInParallel(chosen, { workers: task.workers, signal }, async ({ seed, repro }) => {
      const text = `finding the causes   ${done} of ${chosen.length} failures`;
      task.progress({ stage: 'explain', done, total: chosen.length, text });
      const job = { kind: 'causes', repro: repro!, failuresMax: FAILURES_MAX, skipsLongRuns: !shrink } as const;
      const found = await task.executor.submit(job, { signal }).catch(ignoreRunaway).catch(ignoreCancelled);
      if (found === undefined) return undefined;
      done++;
      return [seed, found ?? []] as const;
    });
    if (done < chosen.length && !task.signal.aborted)
      task.log(
        `--time ended the grouping after ${done} of ${counted(chosen.length, 'failure')}. To finish it, replace --time with --resume --runs ${runs}.`,
      );
    return { ...earlier, ...Object.fromEntries(entries) };
  });
}

/** @throws UsageError if a file is not a repro of the scenario that fails */
export async function knownCauses(files: readonly string[], { executor }: Task): Promise<SignedFailure[]> {
  const causes: SignedFailure[] = [];
  for (const file of files) {
    const repro = await readReproFile(file);
    if (repro.property === DETERMINISM)
      throw new UsageError('option', `cannot set ${file} aside: without determinism, no other result can be trusted`);
    const [failure] = await executor.submit({ kind: 'causes', repro, failuresMax: 1 });
    if (failure === undefined) throw noFailure(file, 'set aside');
    const { repro: _, stack: __, ...cause } = failure;
    causes.push(cause);
  }
  return causes;
}

/** Replaces a failure that has a known cause with the failure that it hides, or else with a run that was set aside. */
export async function pastKnownCauses(
  outcome: SeedOutcome,
  known: readonly SignedFailure[],
  { executor }: Task,
): Promise<SeedOutcome & Pick<CampaignTally, 'setAside'>> {
  if (!isExaminable(outcome) || known.every(({ property }) => property !== outcome.property)) return outcome;
  const job = { kind: 'causes', repro: outcome.repro!, failuresMax: SET_ASIDE_MAX, known } as const;
  const found = (await executor.submit(job).catch(ignoreRunaway)) ?? [];
  const other = found.find((failure) => !known.some((cause) => haveSameCause(cause, failure)));
  if (other === found[0]) return outcome;
  if (other !== undefined) return { ...replacedBy(outcome, other), setAside: 1 };
  return { ...outcome, verdict: 'ok', property: null, message: null, repro: null, setAside: 1 };
}

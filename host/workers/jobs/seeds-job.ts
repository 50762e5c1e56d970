import { definedFields } from '../../../base/maps.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import type { HostServices } from '../../../engine/index.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/index.js';
import { foldTotals } from '../../../analysis/search/fuzz/fold-totals.js';
import { plainSeed } from '../../../analysis/search/fuzz/plain-seed.js';
import { SHARED, type Job, type WorkerMessage } from '../pool/jobs.js';
import { awaitLateHandlers } from '../pool/late-handlers.js';
import type { LoadScenario } from '../../input/loading/load.js';
import { loadOnce } from '../../input/loading/loaded-scenarios.js';
import { rethrowWithSeed } from './rethrow-with-seed.js';
import { refuseIdleClaims } from '../../../analysis/search/strategies/claims/idle-claims.js';
import type { PlannedRun } from '../../../analysis/search/strategies/strategy.js';
import { refuseIdleSettings } from '../../../harness/check/refuse-idle-settings.js';

type SeedsJob = Extract<Job, { kind: 'seeds' }>;

/**
 * A batch of fuzzing seeds returns its results after this long, which limits how much work is lost if the process is
 * killed.
 */
const BATCH_MS_MAX = 250;

/**
 * Runs seeds in order until the job is cancelled. A fuzzing batch also returns early on a failure or at its time limit;
 * the caller then resubmits the remaining seeds.
 *
 * @param progress memory shared with the main thread
 */
export async function executeSeeds(
  job: SeedsJob,
  load: LoadScenario,
  host: HostServices,
  progress: Int32Array,
  post: (message: WorkerMessage) => void,
): Promise<SeedOutcome[]> {
  const one = await loadOnce(job.target, job.settings, load);
  refuseIdleSettings(one);
  if (job.swarm) refuseIdleClaims(one);
  const bug = job.bug === undefined ? {} : { bug: job.bug };
  const outcomes: SeedOutcome[] = [];
  const now = host.now ?? (() => 0);
  const endMs = now() + (job.limitMs ?? BATCH_MS_MAX);
  for (const [i, seed] of job.seeds.entries()) {
    if (Atomics.load(progress, SHARED.stop) === 1) break;
    Atomics.store(progress, SHARED.seed, i);
    const stored = job.stored?.find((repro) => originOf(repro).seed === seed);
    const onRun = (run: PlannedRun): void => post({ type: 'planned', seedIndex: i, run });
    const run = (): SeedOutcome =>
      job.swarm
        ? fuzzSeed(one, seed, {
            settings: job.settings,
            host,
            stored,
            onRun,
            announcesSteps: job.announcesSteps,
            ...definedFields(job, ['both', 'warnings', 'hung']),
            ...bug,
          })
        : plainSeed(one, seed, job.settings, { host, ...definedFields(job, ['bug', 'online']) });
    outcomes.push(await inMacrotask(run).catch((error: unknown) => rethrowWithSeed(error, seed)));
    await awaitLateHandlers();
    if (job.swarm && (outcomes.at(-1)!.verdict === 'violation' || now() > endMs)) break;
  }
  return job.foldsTotals === true ? foldTotals(outcomes) : outcomes;
}

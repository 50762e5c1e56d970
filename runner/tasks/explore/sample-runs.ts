import { PLANNER_VERSION } from '../../../harness/swarm/planner-version.js';
import { UsageError } from '../../../engine/errors.js';
import type { Settings } from '../../../harness/index.js';
import type { ExploreReport, SearchReport } from '../../../report/json/explore-report.js';
import { many } from '../../../report/text/layout.js';
import { runCampaign } from '../../../search/fuzz/campaign.js';
import type { SeedOutcome } from '../../../search/index.js';
import { campaignKey } from '../campaign/campaign-key.js';
import { SeedRunner } from '../campaign/seed-runner.js';
import type { Task } from '../task.js';
import { withTimeLimit } from '../deadline.js';
import type { ModelSource } from './load-model.js';
import { DETERMINISM } from '../../../harness/run/unrepeated.js';

/** The limits on the samples of one exploration. */
interface SampleLimits {
  readonly timeMs: number;
  readonly runs: number;
}

interface Samples {
  readonly totals: NonNullable<ExploreReport['samples']>;
  /** An exception, or a violation of determinism or of a property that the search has checked. */
  readonly failure: SeedOutcome | undefined;
  /** One violation of each property that the search does not check. */
  readonly others: readonly SeedOutcome[];
}

/**
 * Fuzzes the scenario at its real size, which reaches depths that no exhaustive search can.
 *
 * @returns null if no sample fits the assumptions of the search
 */
export async function sampleRuns(
  source: ModelSource,
  search: SearchReport,
  limits: SampleLimits,
  task: Task,
): Promise<Samples | null> {
  const { target, settings, bug } = source;
  const hasSwarm = (await task.executor.submit({ kind: 'planner', target, settings })).planner !== undefined;
  const added = hasSwarm ? { 'swarm.planner': String(PLANNER_VERSION) } : phasesWithin(search);
  if (added === null) return null;
  const key = campaignKey(target, { seed: '1', set: { ...added, ...settings }, ...(bug !== undefined && { bug }) });
  const counts = ({ property, stack }: SeedOutcome): boolean =>
    stack !== undefined || [DETERMINISM, ...search.checked, ...search.vacuous].includes(property!);
  const others: SeedOutcome[] = [];
  const { runs, events, seconds, failures } = await withTimeLimit(task.signal, limits.timeMs, (signal, stop) => {
    const runner = new SeedRunner(key, { ...task, signal });
    const run = async (seeds: readonly string[]): Promise<SeedOutcome[]> => {
      const outcomes = await runner.run(seeds).catch(ignoreNotContinuable);
      // Where phases do not apply, a seed gets other faults, which a scenario without a swarm has not asked for.
      if (outcomes === null || (!hasSwarm && outcomes.some(({ strategy }) => strategy !== 'phases'))) {
        stop();
        return [];
      }
      for (const one of outcomes)
        if (one.repro !== null && !counts(one) && others.every(({ property }) => property !== one.property))
          others.push(one);
      return outcomes.map((one) => (counts(one) ? one : { ...one, verdict: 'ok' }));
    };
    return runCampaign(
      { workers: task.workers, now: () => performance.now(), stopped: () => signal.aborted, run },
      {
        prefix: '',
        first: 1,
        shard: 0,
        of: 1,
        failuresMax: 1,
        ...limits,
        progress: ({ runs: done }) =>
          task.progress({ stage: 'explore', done, total: null, text: `${target}   ${many(done, 'deep sample')}` }),
      },
    );
  });
  return runs === 0 ? null : { totals: { seeds: runs, events, seconds }, failure: failures[0], others };
}

/** Returns the settings for phases with the model's kinds of fault, unless the model limits the delay of messages. */
function phasesWithin({ bounds: { faultKinds, ticks } }: SearchReport): Settings | null {
  if (ticks !== 0 || !faultKinds.some((kind) => kind === 'lose' || kind === 'reset')) return null;
  const families = ['link', 'partition', ...faultKinds.filter((kind) => kind === 'crash')];
  return { swarm: JSON.stringify({ strategies: 'phases', families, duplicates: faultKinds.includes('duplicate') }) };
}

function ignoreNotContinuable(error: unknown): null {
  if (error instanceof UsageError && error.code === 'not-continuable') return null;
  throw error;
}

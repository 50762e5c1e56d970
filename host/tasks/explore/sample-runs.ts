import { UsageError } from '../../../base/errors.js';
import type { Settings } from '../../../harness/index.js';
import type { ExploreReport } from '../../../analysis/report/json/explore-report.js';
import { many } from '../../../analysis/report/text/layout.js';
import { runCampaign } from '../../../analysis/search/fuzz/campaign.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { campaignKey } from '../campaign/campaign-key.js';
import { SeedRunner } from '../campaign/seed-runner.js';
import type { Task } from '../task.js';
import { withTimeLimit } from '../deadline.js';
import { DETERMINISM } from '../../../harness/verdict/unrepeated.js';
import type { ModelDiagnostics, ModelSource } from './load-model.js';

/** The limits on the samples of one exploration. */
interface SampleLimits {
  readonly timeMs: number;
  readonly runs: number;
  /** False if the samples may have only the scenario's own faults. */
  readonly addsFaults: boolean;
  /** Receives each violation that decides the verdict at once, because other seeds may run beyond the deadline. */
  readonly onFailure: (failure: SeedOutcome) => void;
}

interface Samples {
  readonly totals: NonNullable<ExploreReport['samples']>;
  /** The first violation that decides the verdict. */
  readonly failure: SeedOutcome | undefined;
  /** One violation of each property that has failed only under faults which the scenario has not asked for. */
  readonly others: readonly SeedOutcome[];
}

/** The seeds that run a scenario only with its own faults. They differ little, so a few are enough. */
const AS_WRITTEN_RUNS = 20;

/**
 * Fuzzes the scenario at its real size, which reaches depths that no exhaustive search can. A scenario without a
 * swarm runs as it is written, and then with phases, if these fit the assumptions of the search.
 *
 * @returns null if no seed has run
 */
export async function sampleRuns(
  source: ModelSource,
  search: ModelDiagnostics,
  { timeMs, runs, addsFaults, onFailure }: SampleLimits,
  task: Task,
): Promise<Samples | null> {
  const { target, settings } = source;
  const hasSwarm = await task.executor.submit({ kind: 'has-swarm', target, settings });
  const sample = (sampling: Sampling): Promise<Samples | null> =>
    runSamples(source, search, { timeMs, onFailure, ...sampling }, task);
  if (hasSwarm && addsFaults) return sample({ added: {}, runs });
  const added = hasSwarm ? { 'swarm.strategies': 'as-written' } : { swarm: '{"strategies":"as-written"}' };
  const asWritten = await sample({ added, runs: AS_WRITTEN_RUNS });
  const phases = addsFaults && asWritten?.failure === undefined ? phasesWithin(search) : null;
  if (phases === null) return asWritten;
  const timeLeftMs = timeMs - 1_000 * (asWritten?.totals.seconds ?? 0);
  return together(
    asWritten,
    await runSamples(source, search, { added: phases, arePhases: true, timeMs: timeLeftMs, runs, onFailure }, task),
  );
}

function together(first: Samples | null, second: Samples | null): Samples | null {
  if (first === null || second === null) return first ?? second;
  const sum = (field: 'seeds' | 'events' | 'seconds'): number => first.totals[field] + second.totals[field];
  const further = second.others.filter(({ property }) => first.others.every((other) => other.property !== property));
  return {
    totals: { seeds: sum('seeds'), events: sum('events'), seconds: sum('seconds') },
    failure: second.failure,
    others: [...first.others, ...further],
  };
}

/** The way in which samples are drawn. */
interface Sampling {
  /** The settings that select the faults. */
  readonly added: Settings;
  readonly runs: number;
  /** True if the samples are phases, whose faults the scenario has not asked for. */
  readonly arePhases?: true;
}

async function runSamples(
  { target, settings, bug }: ModelSource,
  { coverage }: ModelDiagnostics,
  { added, arePhases, onFailure, ...limits }: Sampling & Pick<SampleLimits, 'timeMs' | 'onFailure'>,
  task: Task,
): Promise<Samples | null> {
  const key = campaignKey(target, { seed: '1', set: { ...added, ...settings }, ...(bug !== undefined && { bug }) });
  const { checked, vacuous } = coverage;
  const counts = ({ property, stack, repro }: SeedOutcome): boolean => {
    if (stack !== undefined || [DETERMINISM, ...checked, ...vacuous].includes(property!)) return true;
    // A scenario's other checks may describe only its own faults, as "the leader stays" does.
    return !arePhases && repro !== null;
  };
  const others: SeedOutcome[] = [];
  const { runs, events, seconds, failures } = await withTimeLimit(task.signal, limits.timeMs, (signal, stop) => {
    const runner = new SeedRunner(key, { ...task, signal });
    const run = async (seeds: readonly string[]): Promise<SeedOutcome[]> => {
      const outcomes = await runner.run(seeds).catch(ignoreNotContinuable);
      // Where phases do not apply, a seed gets other faults, which the model does not have.
      if (outcomes === null || (arePhases && outcomes.some(({ strategy }) => strategy !== 'phases'))) {
        stop();
        return [];
      }
      const failure = outcomes.find((one) => one.repro !== null && counts(one));
      if (failure !== undefined) onFailure(failure);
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
          task.progress({ stage: 'explore', done, total: null, text: `${target}   ${many(done, 'random run')}` }),
      },
    );
  });
  return runs === 0 ? null : { totals: { seeds: runs, events, seconds }, failure: failures[0], others };
}

/** Returns the settings for phases with the model's kinds of fault, unless the model limits the delay of messages. */
function phasesWithin({ bounds: { faultKinds, ticks } }: ModelDiagnostics): Settings | null {
  if (ticks !== 0 || !faultKinds.some((kind) => kind === 'lose' || kind === 'reset')) return null;
  const families = ['link', 'partition', ...faultKinds.filter((kind) => kind === 'crash')];
  return { swarm: JSON.stringify({ strategies: 'phases', families, duplicates: faultKinds.includes('duplicate') }) };
}

function ignoreNotContinuable(error: unknown): null {
  if (error instanceof UsageError && error.code === 'not-continuable') return null;
  throw error;
}

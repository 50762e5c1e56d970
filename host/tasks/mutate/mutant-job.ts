import type { HostServices } from '../../../engine/index.js';
import { SHARED, type Job } from '../../workers/pool/jobs.js';
import { awaitLateHandlers } from '../../workers/pool/late-handlers.js';
import { loadMutants, type Mutable } from './load-mutants.js';
import type { MutantList } from '../../../analysis/search/mutate/mutant.js';
import { NONE } from '../../../analysis/search/mutate/switches.js';
import { attempt, exerciseInFull, type TrialOutcome } from '../../../analysis/search/mutate/trial.js';
import { addsFaults } from '../../../harness/swarm/adds-faults.js';

type TrialsJob = Extract<Job, { kind: 'trials' }>;

let loaded: { readonly key: string; readonly mutable: Mutable } | undefined;

/** Loads the instrumented protocol once per worker, since consecutive jobs test the same one. */
export async function mutableOf(targets: readonly string[]): Promise<Mutable> {
  const key = JSON.stringify(targets);
  if (loaded?.key !== key) loaded = { key, mutable: await loadMutants(targets) };
  return loaded.mutable;
}

export function listOf({ scenarios, mutants }: Mutable): MutantList {
  const named = scenarios.map(({ file, name, swarm }) => ({
    name: file ?? name,
    usesAllSeeds: file !== undefined || addsFaults({ swarm }),
  }));
  return { scenarios: named, mutants };
}

/** Runs trials against one mutant or the unmodified code, until a trial fails or the job is cancelled. */
export async function executeTrials(
  { mutant, trials }: TrialsJob,
  { scenarios, mutants, switches }: Mutable,
  host: HostServices,
  progress: Int32Array,
): Promise<TrialOutcome[]> {
  const outcomes: TrialOutcome[] = [];
  // The fuzzer keeps the profiling runs of each scenario, but they depend on the mutant.
  const copies = scenarios.map((scenario) => ({ ...scenario }));
  for (const [i, trial] of trials.entries()) {
    if (Atomics.load(progress, SHARED.stop) === 1) break;
    Atomics.store(progress, SHARED.seed, i);
    switches.choose(mutant, mutants.length, trial.stepsMax);
    const outcome = attemptWith(mutant, copies[trial.scenario]!, trial, host);
    if (mutant === NONE && trial.seed === '1') exerciseInFull(copies[trial.scenario]!, host);
    await awaitLateHandlers();
    const steps = switches.longestRun;
    const isEndless = outcome.property === 'no-exceptions' && steps > trial.stepsMax;
    outcomes.push({
      ...outcome,
      ...(isEndless && { property: 'termination' }),
      steps,
      seen: mutant === NONE ? switches.seen : null,
    });
    if (outcome.verdict === 'violation') break;
  }
  return outcomes;
}

/**
 * Runs one trial. Any exception counts as killing the mutant, because a mutant may send replies that no checker can
 * parse, or violate the engine's rules.
 */
function attemptWith(mutant: number, ...given: Parameters<typeof attempt>): ReturnType<typeof attempt> {
  try {
    return attempt(...given);
  } catch (error) {
    if (mutant === NONE) throw error;
    const { name, message } = error as Error;
    return { verdict: 'violation', property: name, message, digest: null };
  }
}

import type { Mutant, MutantList } from '../../../search/mutate/mutant.js';
import { NONE, SEEN } from '../../../search/mutate/switches.js';
import type { Trial, TrialOutcome } from '../../../search/mutate/trial.js';
import { RunawayHandler } from '../../workers/pool/executor.js';
import { mapInParallel, type Task } from '../task.js';

/** The result for one mutant. */
export interface Fate {
  readonly mutant: Mutant;
  /**
   * - `killed`: a run failed.
   * - `unnoticed`: runs changed, but no check failed.
   * - `without-effect`: the mutated code ran, but no run changed.
   * - `never-run`: no handler reached the mutated code.
   * - `open`: testing was interrupted before the result was known.
   */
  readonly fate: 'killed' | 'unnoticed' | 'without-effect' | 'never-run' | 'open';
  readonly by: Killer | null;
}

export interface Killer {
  readonly scenario: string;
  readonly seed: string;
  readonly property: string;
  readonly message: string;
}

/** Thrown when the unmodified protocol fails, which makes mutation testing meaningless. */
export class BaselineFailure extends Error {
  override readonly name = 'BaselineFailure';
  constructor(readonly killer: Killer) {
    super(`${killer.scenario} fails with seed ${killer.seed} without any mutation: ${killer.message}`);
  }
}

export interface TestOptions {
  readonly targets: readonly string[];

  /** The number of seeds per scenario that a mutant must survive. */
  readonly seeds: number;
  /** The indices of the mutants to test. */
  readonly chosen: readonly number[];
  progress(done: number, killed: number): void;
}

/**
 * A mutant is treated as non-terminating if its run exceeds the original run's number of events or steps by this
 * factor, plus a fixed margin.
 */
const SLOWDOWN_MAX = 20;
const EVENTS_SPARE = 10_000;
const STEPS_SPARE = 1_000_000;

/**
 * A run of the unmodified code. `seen` records which mutants would have computed a different value during this run. No
 * other mutant can change the outcome of the run.
 */
interface Baseline extends Trial {
  readonly digest: string | null;
  readonly seen: Uint8Array;
}

/** Tests each mutant against every scenario, one seed at a time, until a run kills it. */
export async function testMutants(
  list: MutantList,
  { targets, seeds, chosen, progress }: TestOptions,
  task: Task,
): Promise<{ readonly fates: readonly Fate[]; readonly runs: number }> {
  const { executor, signal } = task;
  const { scenarios, mutants } = list;
  const killers = new Map<number, Killer>();
  const changed = new Set<number>();
  const seen = new Uint8Array(mutants.length);
  let runs = 0;

  const killerOf = ({ scenario, seed }: Trial, property: string, message: string): Killer => {
    return { scenario: scenarios[scenario]!.name, seed, property, message };
  };
  const baselineOf = async (trial: Trial): Promise<Baseline[]> => {
    const [outcome] = await executor.submit({ kind: 'trials', targets, mutant: NONE, trials: [trial] }, { signal });
    if (outcome === undefined) return [];
    runs++;
    const { verdict, property, message, digest, events, steps } = outcome;
    if (verdict === 'violation') throw new BaselineFailure(killerOf(trial, property!, message!));
    outcome.seen!.forEach((bits, i) => (seen[i]! |= bits));
    const limits = { eventsMax: SLOWDOWN_MAX * events + EVENTS_SPARE, stepsMax: SLOWDOWN_MAX * steps + STEPS_SPARE };
    return [{ ...trial, ...limits, digest, seen: outcome.seen! }];
  };
  const tryMutant = async (mutant: number, trials: readonly Baseline[]): Promise<void> => {
    const plain = trials.map(({ seen: _seen, digest: _digest, ...trial }) => trial);
    let outcomes: readonly TrialOutcome[];
    try {
      outcomes = await executor.submit({ kind: 'trials', targets, mutant, trials: plain }, { signal });
    } catch (error) {
      if (!(error instanceof RunawayHandler)) throw error;
      killers.set(mutant, killerOf(trials[error.seedIndex]!, error.property, error.message));
      return;
    }
    runs += outcomes.length;
    outcomes.forEach(({ verdict, property, message, digest }, i) => {
      if (digest !== trials[i]!.digest) changed.add(mutant);
      if (verdict === 'violation') killers.set(mutant, killerOf(trials[i]!, property!, message!));
    });
  };

  const tried = new Set<number>();
  // Iterate over seeds in the outer loop, because most mutants are killed by the first seed of some scenario.
  for (let seed = 1; seed <= seeds; seed++) {
    const left = chosen.filter((mutant) => !killers.has(mutant));
    const trials = scenarios.flatMap(({ usesAllSeeds }, scenario) =>
      usesAllSeeds || seed === 1 ? [{ ...UNLIMITED, scenario, seed: `${seed}` }] : [],
    );
    if (left.length === 0 || trials.length === 0) break;
    const baselines = (await mapInParallel(trials, task, baselineOf)).flat();
    // Try the cheapest runs first.
    baselines.sort((a, b) => a.stepsMax - b.stepsMax);
    await mapInParallel(left, task, async (mutant) => {
      const relevant = baselines.filter((one) => (one.seen[mutant]! & SEEN.differs) !== 0);
      // A mutant that survives the first seed is also run once in both execution modes, to detect nondeterminism.
      const both = seed === 2;
      if (relevant.length > 0) await tryMutant(mutant, [{ ...relevant[0]!, both }, ...relevant.slice(1)]);
      if (!signal.aborted) tried.add(mutant);
      progress(tried.size, killers.size);
    });
  }

  const fates = chosen
    .filter((mutant) => isInHandlerCode(mutants, mutant, seen))
    .map((mutant): Fate => {
      const by = killers.get(mutant) ?? null;
      const survived = changed.has(mutant) ? 'unnoticed' : 'without-effect';
      const known = (seen[mutant]! & SEEN.byHandler) === 0 ? 'never-run' : survived;
      return { mutant: mutants[mutant]!, by, fate: by !== null ? 'killed' : tried.has(mutant) ? known : 'open' };
    });
  return { fates, runs };
}

const UNLIMITED = { eventsMax: 10_000_000, stepsMax: Infinity, both: false };

/**
 * True if a mutant is in the protocol's handlers, as opposed to the invariants, role functions or scenarios defined in
 * the same files. If the mutated code never ran, it is classified like the innermost enclosing function that did run.
 * If no enclosing function ran either, it counts as handler code if a handler ran any code in that file.
 */
function isInHandlerCode(mutants: readonly Mutant[], index: number, seen: Uint8Array): boolean {
  const own = seen[index]!;
  if ((own & SEEN.byHandler) !== 0) return true;
  if ((own & SEEN.elsewhere) !== 0) return false;
  const { file, functions } = mutants[index]!;
  const inFile = mutants.flatMap((one, i) => (one.file === file ? [{ functions: one.functions, bits: seen[i]! }] : []));
  for (const place of functions) {
    const bits = inFile.reduce((all, one) => (one.functions.includes(place) ? all | one.bits : all), 0);
    if (bits !== 0) return (bits & SEEN.byHandler) !== 0;
  }
  return inFile.some(({ bits }) => (bits & SEEN.byHandler) !== 0);
}

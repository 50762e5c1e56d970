/* The rules by which `grade` and the playground judge a submission. They differ only in where its code runs. */
import type { Repro } from '../../analysis/diagnosis/index.js';
import type { SeedOutcome } from '../../analysis/search/index.js';
import { DETERMINISM } from '../../harness/verdict/unrepeated.js';
import { isAboutData } from './crash-blame.js';
import { merge } from '../../harness/verdict/evidence.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../../harness/verdict/outcome.js';
import { evidenceOfSeed } from '../../harness/verdict/run-evidence.js';

/** Runs a submission in the scenario of one goal. */
export interface GoalRunner {
  /** Runs the seeds in order, up to the first that does not finish. */
  run(seeds: readonly string[]): Promise<Batch>;
  /** Runs the seeds with the goal's other faults. Returns no outcomes if it has no crashes, or if a run does not finish. */
  runWithoutCrashes(seeds: readonly string[]): Promise<readonly SeedOutcome[]>;
  /** Runs a seed once more. Returns null if the run does not finish, or if the simulation leaves the code no way to differ. */
  digestOf(seed: string): Promise<string | null>;
  /** Returns the first rule for handlers that a seed's run breaks, as `verify` finds it. */
  brokenRule(seed: string): Promise<BrokenRule | null>;
}

export interface BrokenRule {
  readonly property: string;
  readonly message: string;
}

export interface Batch {
  readonly outcomes: readonly SeedOutcome[];
  /** The seed that follows the outcomes, if its run did not finish. */
  readonly lost: Miss | null;
}

/** A seed with which the submission failed to meet a goal. */
export interface Miss {
  readonly seed: string;
  readonly property: string | null;
  readonly message: string;
  /** Null if no run has failed a check. */
  readonly repro: Repro | null;
}

/** A submission's result for one goal. */
export interface GoalGrade {
  /** The number of seeds that ran. Grading of a goal stops at the first hung handler. */
  readonly runs: number;
  readonly missed: number;
  readonly first: Miss | null;
}

/** The reason why a submission gets no grade, worded to be printed after its name. */
export interface Refusal {
  readonly refused: string;
}

const BATCH = 10;
/** Removing a crash moves the schedule, so one passing run does not show that the failure needs the crash. */
const CONTROL_SEEDS = 5;

/** @param stopsAtMiss true to skip the further seeds once the goal is missed, which changes only the counts */
export async function gradeGoal(
  runner: GoalRunner,
  seeds: readonly string[],
  stopsAtMiss = false,
): Promise<GoalGrade | Refusal> {
  const { outcomes, lost } = await outcomesOf(runner, seeds, stopsAtMiss);
  const missed = outcomes.filter(({ verdict }) => verdict !== 'ok').map(missOf);
  if (lost !== null) return { runs: outcomes.length + 1, missed: missed.length + 1, first: missed[0] ?? lost };
  const refused = await externalState(runner, outcomes.at(-1)!);
  if (refused !== null) return { refused };
  if (missed.length === 0) missed.push(...untested(outcomes));
  const first = (await missWithoutCrashes(runner, missed)) ?? missed[0] ?? null;
  return { runs: outcomes.length, missed: missed.length, first };
}

/**
 * Runs seeds in order, and stops at the first run that does not finish. The remaining seeds would probably be just as
 * slow.
 */
async function outcomesOf(runner: GoalRunner, seeds: readonly string[], stopsAtMiss: boolean): Promise<Batch> {
  const outcomes: SeedOutcome[] = [];
  for (let from = 0; from < seeds.length; from += BATCH) {
    const batch = await runner.run(seeds.slice(from, from + BATCH));
    const endless = batch.outcomes.findIndex(({ verdict }) => verdict === 'undecided');
    outcomes.push(...(endless === -1 ? batch.outcomes : batch.outcomes.slice(0, endless)));
    if (endless !== -1) return { outcomes, lost: missOf(batch.outcomes[endless]!) };
    if (batch.lost !== null) return { outcomes, lost: batch.lost };
    if (stopsAtMiss && batch.outcomes.some(({ verdict }) => verdict !== 'ok')) break;
  }
  return { outcomes, lost: null };
}

/** Returns a miss if seeds that have all passed get no ✓, for example because the goal's crash never found a leader. */
function untested(outcomes: readonly SeedOutcome[]): Miss[] {
  const { whyUndecided } = outcomeFields(outcomeOf(outcomes.map(evidenceOfSeed).reduce(merge), ONE_RUN));
  if (whyUndecided === undefined) return [];
  return [{ seed: outcomes[0]!.seed, property: null, message: `undecided: ${whyUndecided}`, repro: null }];
}

export function missOf({ seed, property, message, isEndless, repro }: SeedOutcome): Miss {
  const says = isEndless ? `${message}: check whether messages keep triggering further messages forever` : message;
  return { seed, property, message: says ?? '', repro };
}

/** Runs the first failed seeds of a goal again without its crashes, and returns a failure that remains. */
async function missWithoutCrashes(runner: GoalRunner, missed: readonly Miss[]): Promise<Miss | undefined> {
  const seeds = missed.flatMap(({ property, seed }) => (isAboutData(property) ? seed : [])).slice(0, CONTROL_SEEDS);
  if (seeds.length === 0) return undefined;
  const outcomes = await runner.runWithoutCrashes(seeds);
  const miss = outcomes.map(missOf).find(({ property }) => isAboutData(property));
  return miss && { ...miss, message: `fails even without crashes: ${miss.message}` };
}

/**
 * Detects a run that the seed does not determine. Each node has its own modules, but may still read the real clock, or
 * keep data in a package that all share. Side effects that do not change the run, such as debug output, are allowed.
 */
async function externalState(runner: GoalRunner, { seed, digest }: SeedOutcome): Promise<string | null> {
  const again = await runner.digestOf(seed);
  if (again === null || again === digest) return null;
  const rule = await runner.brokenRule(seed);
  if (rule?.property === DETERMINISM && !rule.message.startsWith('console')) return rule.message;
  return 'runs differently each time: it keeps data in an imported package';
}

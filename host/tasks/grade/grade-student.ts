import { UsageError } from '../../../base/errors.js';
import { decisiveGoal } from '../../../analysis/report/decisive-goal.js';
import { DETERMINISM } from '../../../analysis/diagnosis/repro/determinism.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { failsWithoutCrashes, isAboutData } from '../../../teaching/exercises/crash-blame.js';
import { isWorkerLost, RunawayHandler, WorkerFailure, type Executor } from '../../workers/pool/executor.js';
import type { Task } from '../task.js';
import type { Assignment, Finding, GoalFile, GoalResult, Miss } from './assignment.js';
import { SHRINK_RUNS_MAX } from './limits.js';

const BATCH = 10;
/** Removing a crash moves the schedule, so one passing run does not show that the failure needs the crash. */
const CONTROL_SEEDS = 5;

/** Grades one submission: runs every goal with every seed, then shrinks a failure of each goal and explains one. */
export async function gradeSubmission(
  { file, isProgram = false, goals, seeds }: Assignment,
  task: Task,
  send: (finding: Finding) => void,
): Promise<void> {
  const { executor } = task;
  // Loading a program's scenario builds it.
  const loaded = { kind: 'seeds', target: goals[0]!.scenario, settings: {}, seeds: [], swarm: false } as const;
  const examined = isProgram ? executor.submit(loaded).then(() => null) : executor.submit({ kind: 'submission', file });
  const why = await examined.catch(refusal);
  if (why !== null) return send({ kind: 'refused', why });
  const results: GoalResult[] = [];
  for (const goal of goals) {
    const result = await gradeGoal(goal, seeds, executor, isProgram);
    if ('refused' in result) return send({ kind: 'refused', why: result.refused });
    results.push(result);
    send({ kind: 'goal', result });
  }
  if (results.some(({ first }) => first?.repro)) await diagnose(results, task, send);
}

/** Matches the error that Node throws when a submission violates the permissions of the grading process. */
const RESTRICTED = /it threw Error: Access to this API has been restricted.*/;

/** Converts a job's error into the reason why the submission cannot be graded. */
function refusal(error: unknown): string {
  if (error instanceof UsageError)
    return error.message
      .replaceAll('\n', ' ')
      .replace(RESTRICTED, 'it writes a file or starts a program, which submissions are not allowed to do');
  if (error instanceof WorkerFailure) return `crashes the grader: ${error.message}`;
  throw error;
}

/** Ignores the error from a run that crashes its worker, since the goal results already report that crash. */
function ignoreLostWorker(error: unknown): null {
  if (isWorkerLost(error) || error instanceof UsageError) return null;
  throw error;
}

async function gradeGoal(
  goal: GoalFile,
  seeds: readonly string[],
  executor: Executor,
  isProgram: boolean,
): Promise<GoalResult | { readonly refused: string }> {
  const { outcomes, lost } = await outcomesOf(goal.scenario, seeds, executor);
  const missed = outcomes.filter(({ verdict }) => verdict !== 'ok').map(missOf);
  if (lost !== null) return { ...goal, runs: outcomes.length + 1, missed: missed.length + 1, first: missed[0] ?? lost };
  const refused = isProgram ? null : await externalState(goal.scenario, outcomes.at(-1)!, executor);
  if (refused !== null) return { refused };
  const first = (await missWithoutCrashes(goal, missed, executor)) ?? missed[0] ?? null;
  return { ...goal, runs: outcomes.length, missed: missed.length, first };
}

/** Runs the first failed seeds of a goal again without its crashes, and returns a failure that remains. */
async function missWithoutCrashes(
  { scenario: target, otherFaults: faults }: GoalFile,
  missed: readonly Miss[],
  executor: Executor,
): Promise<Miss | undefined> {
  const seeds = missed.flatMap(({ property, seed }) => (isAboutData(property) ? seed : [])).slice(0, CONTROL_SEEDS);
  if (faults === undefined || seeds.length === 0) return undefined;
  const outcomes = await executor
    .submit({ kind: 'seeds', target, settings: { faults }, seeds, swarm: false })
    .catch(ignoreLostWorker);
  const miss = outcomes?.map(missOf).find(({ property }) => isAboutData(property));
  return miss && { ...miss, message: failsWithoutCrashes(miss.message) };
}

/**
 * Detects a run that the seed does not determine. Each node has its own modules, but may still read the real clock, or
 * keep data in a package that all share. Side effects that do not change the run, such as debug output, are allowed.
 */
async function externalState(
  target: string,
  { seed, digest }: SeedOutcome,
  executor: Executor,
): Promise<string | null> {
  const given = { target, settings: {}, seed };
  const alone = await executor.submit({ kind: 'run', ...given, colour: false, columns: 80 }).catch(ignoreLostWorker);
  if (alone?.kind !== 'scenario' || alone.digest === digest) return null;
  const found = await executor.submit({ kind: 'verify', ...given }).catch(ignoreLostWorker);
  if (found?.rule === DETERMINISM && !found.difference!.startsWith('console')) return found.difference;
  return "runs differently each time: it keeps data in an imported package, or uses a node's state or a message in a later step without `clone`";
}

function missOf({ seed, property, message, verdict, repro }: SeedOutcome): Miss {
  // A run is undecided either because it exhausted its budget or because one of the goal's checks had no input. Only
  // the first case suggests an endless run.
  const isEndless = verdict === 'undecided' && !message?.includes(' was not checked: ');
  const says = isEndless ? `${message}: check whether messages keep triggering further messages forever` : message;
  return { seed, property, message: says ?? '', repro };
}

interface Outcomes {
  readonly outcomes: readonly SeedOutcome[];
  readonly lost: Miss | null;
}

/**
 * Runs seeds in order, and stops at the first run that does not finish. The remaining seeds would probably be just as
 * slow.
 */
async function outcomesOf(target: string, seeds: readonly string[], executor: Executor): Promise<Outcomes> {
  const outcomes: SeedOutcome[] = [];
  for (let from = 0; from < seeds.length; from += BATCH) {
    const batch = await batchOf(target, seeds.slice(from, from + BATCH), executor);
    const endless = batch.outcomes.findIndex(({ verdict }) => verdict === 'undecided');
    outcomes.push(...(endless === -1 ? batch.outcomes : batch.outcomes.slice(0, endless)));
    if (endless !== -1) return { outcomes, lost: missOf(batch.outcomes[endless]!) };
    if (batch.lost !== null) return { outcomes, lost: batch.lost };
  }
  return { outcomes, lost: null };
}

async function batchOf(target: string, seeds: readonly string[], executor: Executor): Promise<Outcomes> {
  if (seeds.length === 0) return { outcomes: [], lost: null };
  try {
    return {
      outcomes: await executor.submit({ kind: 'seeds', target, settings: {}, seeds, swarm: false }),
      lost: null,
    };
  } catch (error) {
    if (!isWorkerLost(error) && !(error instanceof UsageError)) throw error;
    const at = isWorkerLost(error) ? error.seedIndex : 0;
    const property = error instanceof RunawayHandler ? error.property : null;
    const lost = { seed: seeds[at]!, property, message: error.message, repro: null };
    // The results of this batch were lost with the worker, so the seeds before the failing one must be run again.
    const before = await batchOf(target, seeds.slice(0, at), executor);
    return { outcomes: before.outcomes, lost: before.lost ?? lost };
  }
}

/** The most informative failure comes first, because the CPU time may run out. The others get half of its budget. */
async function diagnose(results: readonly GoalResult[], task: Task, send: (finding: Finding) => void): Promise<void> {
  // Every submission starts a process, and only those that fail a goal need this code.
  const { shrinkOnWorkers } = await import('../campaign/shrink-on-workers.js');
  const { explainRepro, QUICK_EVENTS } = await import('../campaign/explain.js');
  const shrink = async ({ goal, first }: GoalResult, runsMax: number): Promise<Repro | undefined> => {
    const small = first?.repro && (await shrinkOnWorkers(first.repro, { runsMax }, task).catch(ignoreLostWorker));
    if (small) send({ kind: 'shrunk', goal, repro: small.repro });
    return small?.repro;
  };
  const decisive = decisiveGoal(results)!;
  const repro = await shrink(decisive, SHRINK_RUNS_MAX);
  for (const other of results) if (other !== decisive) await shrink(other, SHRINK_RUNS_MAX / 2);

  const explanation =
    repro && (await explainRepro('', repro, { turningEventsMax: QUICK_EVENTS }, task).catch(ignoreLostWorker));
  if (explanation) send({ kind: 'explained', repro, explanation });
}

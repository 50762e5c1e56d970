import { UsageError } from '../../../base/errors.js';
import { decisiveGoal } from '../../../analysis/report/decisive-goal.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { gradeGoal, type Batch, type GoalRunner } from '../../../teaching/grading/grade-goal.js';
import { isWorkerLost, RunawayHandler, WorkerFailure, type Executor } from '../../workers/pool/executor.js';
import type { Task } from '../task.js';
import type { Assignment, Finding, GoalFile, GoalResult } from './assignment.js';
import { SHRINK_RUNS_MAX } from './limits.js';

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
    const grade = await gradeGoal(runnerOf(goal, executor, isProgram), seeds);
    if ('refused' in grade) return send({ kind: 'refused', why: grade.refused });
    const result = { ...goal, ...grade };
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

function runnerOf(
  { scenario: target, otherFaults: faults }: GoalFile,
  executor: Executor,
  isProgram: boolean,
): GoalRunner {
  const given = { target, settings: {} };
  return {
    run: (seeds) => batchOf(target, seeds, executor),
    async runWithoutCrashes(seeds) {
      if (faults === undefined) return [];
      const job = { kind: 'seeds', target, settings: { faults }, seeds, swarm: false } as const;
      return (await executor.submit(job).catch(ignoreLostWorker)) ?? [];
    },
    async digestOf(seed) {
      if (isProgram) return null;
      const job = { kind: 'run', ...given, seed, colour: false, columns: 80 } as const;
      const alone = await executor.submit(job).catch(ignoreLostWorker);
      return alone?.kind === 'scenario' ? alone.digest : null;
    },
    async brokenRule(seed) {
      const found = await executor.submit({ kind: 'verify', ...given, seed, isStrict: true }).catch(ignoreLostWorker);
      return found?.rule === undefined ? null : { property: found.rule, message: found.difference! };
    },
  };
}

async function batchOf(target: string, seeds: readonly string[], executor: Executor): Promise<Batch> {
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

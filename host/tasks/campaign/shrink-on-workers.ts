import { UsageError } from '../../../base/errors.js';
import { counted } from '../../../analysis/report/text/layout.js';
import { partsText } from '../../../analysis/diagnosis/explain/explanation.js';
import { DETERMINISM } from '../../../analysis/diagnosis/repro/determinism.js';
import type { ShrinkOutcome, Repro, ShrinkState } from '../../../analysis/diagnosis/index.js';
import { NO_FAILURE } from '../../../analysis/diagnosis/shrink/no-failure.js';
import { overrideCount, type ShrinkLimits } from '../../../analysis/diagnosis/shrink/search.js';
import { shrink as minimize } from '../../../analysis/diagnosis/shrink/shrink.js';
import type { ShrinkHost } from '../../../analysis/diagnosis/shrink/workers.js';
import { SHRINK_RUNS } from '../defaults.js';
import { isScript } from '../../input/files/files.js';
import { RunawayHandler, type Executor } from '../../workers/pool/executor.js';
import { ignoreInterrupted, Interrupted } from '../../workers/pool/interruption.js';
import type { Task } from '../task.js';
import { ReportBudget } from './report-budget.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { commandLine } from '../../../analysis/report/reproduce.js';
import { WorkerCount } from './worker-count.js';

/** The limits of the shrinking that precedes a report. `shrink` continues from its result. */
export const QUICK_SHRINK: ShrinkLimits = { runsMax: SHRINK_RUNS, isQuick: true };

/**
 * Shrinks a failure in parallel. If the direct and recorded execution modes give different results, the repro is shrunk
 * as a `determinism` failure instead.
 *
 * @returns null if the repro does not fail
 */
export async function shrinkOnWorkers(
  repro: Repro,
  limits: ShrinkLimits,
  task: Task,
  budget = new ReportBudget(),
): Promise<ShrinkState | null> {
  const small = await confirmedShrink(repro, limits, task, budget);
  if (small !== null || repro.property === DETERMINISM) return small;
  return confirmedShrink({ ...repro, property: DETERMINISM }, limits, task, budget);
}

/** Returns null if the repro does not fail, or if the minimized run does not replay identically. */
async function confirmedShrink(
  repro: Repro,
  limits: ShrinkLimits,
  task: Task,
  budget: ReportBudget,
): Promise<ShrinkState | null> {
  const host = Object.assign(reproHost(task), { isOutOfTime: () => budget.isSpent('shrinking') });
  let smallest: ShrinkState | undefined;
  const progress = (state: ShrinkState): void => {
    if (smallest === undefined || sizeOf(state) <= sizeOf(smallest)) smallest = state;
    const text = progressText(smallest, state.runs);
    task.progress({ stage: 'shrink', done: state.runs, total: null, text, repro: smallest.repro });
  };
  task.progress({ stage: 'shrink', done: 0, total: null, text: 'shrinking' });
  const last = await minimize(repro, host, { ...limits, progress }).catch((error: unknown) => {
    if (error instanceof Interrupted && smallest !== undefined) return smallest;
    throw error;
  });
  // The search sometimes returns to a larger repro to try another approach, and may have been interrupted there.
  const state =
    last !== null && smallest !== undefined && task.signal.aborted && sizeOf(smallest) < sizeOf(last)
      ? { ...smallest, runs: last.runs }
      : last;

  if (state === null) return null;
  const digest = await confirmed(state.repro, task.executor).catch(ignoreInterrupted);
  if (digest === null) return null;
  // Without the time for a replay, the only known digest is that of the original run.
  const { digest: _, ...unconfirmed } = state.repro;
  return { ...state, repro: digest === undefined ? unconfirmed : { ...state.repro, digest } };
}

/** Counts the lines that a reader has to understand. Without a plan, the faults and operations are still random. */
function sizeOf({ repro, faults, operations }: ShrinkState): number {
  return repro.plan === undefined ? Infinity : faults + operations + overrideCount(repro);
}

function progressText(smallest: ShrinkState, runs: number): string {
  const size = sizeOf(smallest) === Infinity ? [] : [`now ${partsText(smallest.faults, smallest.operations)}`];
  return ['shrinking', counted(runs, 'run'), ...size, '(Ctrl-C keeps the smallest repro)'].join('   ');
}

/** Returns the digest that a user will get from replaying the repro, or null if the failure would not recur. */
function confirmed(repro: Repro, executor: Executor): Promise<string | null> {
  // If a protocol keeps state outside its nodes, that state carries over from one run to the next in the same worker. A
  // determinism failure must therefore be confirmed in a fresh worker.
  return executor.submit({ kind: 'confirm', repro }, { isolated: repro.property === DETERMINISM });
}

/** Returns the error that explains why a repro could not be shrunk or explained. */
export async function unusableRepro(
  file: string,
  repro: Repro,
  to: 'shrink' | 'explain',
  { executor }: Task,
): Promise<UsageError> {
  // Earlier runs may have changed the state that the failure needs, so only a fresh worker can deny the failure.
  const repros = [{ ...repro, property: DETERMINISM }];
  const [fresh] = await executor.submit({ kind: 'repros', repros }, { isolated: true });
  if (fresh?.cause === null) return noFailure(file, to);
  const verify = commandLine('verify', repro.file ?? repro.scenario, repro.seed, repro.settings ?? {}, repro.bug);
  return new UsageError(
    'unsteady',
    `cannot ${to} ${file}: the protocol keeps state outside its nodes, so each run affects the next`,
    `to find the first event that differs, run: ${verify}`,
  );
}

export function noFailure(file: string, to: 'shrink' | 'explain' | 'set aside'): UsageError {
  return new UsageError(
    'no-failure',
    `${file} does not fail, so there is nothing to ${to}`,
    `to see its run: splitbrain ${isScript(file) ? 'script' : 'replay'} ${shellWord(file)}`,
  );
}

/** Returns a `ShrinkHost` that spreads candidate repros over the workers. Do not copy `workers`, which grows. */
export function reproHost(task: Task): ShrinkHost {
  const { executor, signal } = task;
  const count = new WorkerCount(task);
  return {
    run: async (repros) => {
      const workers = count.forUnknownWork();
      const batches = Array.from({ length: Math.min(workers, repros.length) }, (_, share) =>
        repros.filter((__, i) => i % workers === share),
      );
      const outcomes = await Promise.all(batches.map((share) => count.timed(runBatch(share, executor))));
      return repros.map((_, i) => outcomes[i % workers]![Math.floor(i / workers)]!);
    },
    writeOut: (repro) => executor.submit({ kind: 'write-out', repro }),
    stopped: () => signal.aborted,
    get workers() {
      return count.forUnknownWork();
    },
  };
}

/**
 * Runs a batch of candidate repros. If a handler hangs, the worker is killed and the candidates are retried one at a
 * time. A hang does not count as reproducing the original failure.
 */
async function runBatch(repros: readonly Repro[], executor: Executor): Promise<readonly ShrinkOutcome[]> {
  try {
    return await executor.submit({ kind: 'repros', repros });
  } catch (error) {
    if (!(error instanceof RunawayHandler)) throw error;
    if (repros.length === 1) return [NO_FAILURE];
    const outcomes: ShrinkOutcome[] = [];
    for (const repro of repros) outcomes.push(...(await runBatch([repro], executor)));
    return outcomes;
  }
}

/**
 * Ignores the error from a handler that hangs during shrinking or explaining, so that the original failure is still
 * reported.
 */
export function ignoreRunaway(error: unknown): null {
  if (error instanceof RunawayHandler) return null;
  throw error;
}

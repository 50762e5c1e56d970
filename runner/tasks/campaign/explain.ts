import type { Explanation } from '../../../diagnosis/explain/explanation.js';
import { neededParts } from '../../../diagnosis/explain/needed.js';
import { sufficientSets } from '../../../diagnosis/explain/sufficient.js';
import { turningPoint } from '../../../diagnosis/explain/turning-point.js';
import { DETERMINISM } from '../../../diagnosis/repro/determinism.js';
import type { Repro } from '../../../diagnosis/index.js';
import { checkArgument, rules } from '../check-options.js';
import { SHRINK_RUNS } from '../defaults.js';
import { programFiles } from '../../input/loading/program-files.js';
import { runTask, type Task, type TaskOptions } from '../task.js';
import { readReproFile, readReproOrScript } from './repro-files.js';
import { noFailure, ignoreRunaway, reproHost, shrinkOnWorkers } from './shrink.js';

/** A grading report has a turning point only if the run has at most this many events, so that it takes seconds. */
export const QUICK_EVENTS = 300;

interface Depth {
  /** A run with more events gets no turning point, whose search takes about 1,000 reruns. Default: 0. */
  readonly turningEventsMax?: number;
  /** True if the causal chain is needed only in place of missing key steps. */
  readonly isBrief?: boolean;
}

/**
 * Explains why a repro file fails: which steps matter most, which faults and operations are needed, which event made
 * the failure likely, which messages led to it, and where a planted bug took effect. A repro that has not been
 * minimized is shrunk first, in memory. The result is the output of `splitbrain explain --json`.
 *
 * There is no partial explanation, so if the signal is aborted, the promise rejects with the signal's reason.
 *
 * @throws UsageError if an option or the repro is invalid, or the repro does not fail
 */
export async function explain(file: string, options: TaskOptions = {}): Promise<Explanation> {
  return (await explainWithRepro(file, options)).explanation;
}

/**
 * Like `explain`, but also returns the minimized repro that the explanation refers to.
 *
 * @param isFull false to skip the search for a turning point in programs, where it takes minutes
 */
export function explainWithRepro(
  file: string,
  options: TaskOptions,
  isFull = true,
): Promise<{ explanation: Explanation; repro: Repro }> {
  return runTask(options, {}, async (task) => {
    checkArgument('file', file, rules.string);
    const given = await readReproOrScript(file, task.executor);
    const small = given.plan === undefined ? await shrinkOnWorkers(given, SHRINK_RUNS, task) : { repro: given };
    task.signal.throwIfAborted();
    const turningEventsMax = !isFull && (await hasPrograms(given, task)) ? 0 : Infinity;
    const explanation = small && (await explainRepro(file, small.repro, { turningEventsMax }, task));
    if (small === null || explanation === null) throw noFailure(file, 'explain');
    const sufficient = given.plan === undefined ? await sufficientFaults(given, task) : undefined;
    task.signal.throwIfAborted();
    return { explanation: { ...explanation, ...(sufficient && { sufficient }) }, repro: small.repro };
  });
}

/** Returns the explanation that `fuzz` and `shrink` print for a minimized repro, or null if none can be found. */
export function explainMinimized(file: string, options: TaskOptions, isBrief: boolean): Promise<Explanation | null> {
  return runTask(options, {}, async (task) => {
    const repro = await readReproFile(file);
    // A determinism failure means that the execution modes gave different results, so no single event explains it.
    if (repro.property === DETERMINISM) return null;
    return explainRepro(file, repro, { isBrief }, task).catch(ignoreRunaway);
  });
}

/** Even a short run of programs is slow, because it starts their processes. */
async function hasPrograms({ file }: Repro, { executor }: Task): Promise<boolean> {
  return file !== undefined && (await programFiles(file, executor)).length > 0;
}

/** Explains a repro that has an explicit plan. Returns null if the repro does not fail. */
export async function explainRepro(
  file: string,
  repro: Repro,
  { turningEventsMax = 0, isBrief = false }: Depth,
  task: Task,
): Promise<Explanation | null> {
  const { executor } = task;
  const host = reproHost(task);
  reportStep(task, 0, 'finding what the failure needs');
  const [outcome] = await host.run([repro]);
  if (outcome === undefined || outcome.cause === null) return null;
  const needed = await neededParts(repro, outcome.cause, host);
  reportStep(task, 1, 'tracing the causal chain');
  const traced = await executor.submit({ kind: 'chain', repro, isBrief });
  const { events, links: chain, keySteps = [], suspects = [], message, mistake } = traced;
  if (events <= turningEventsMax) reportStep(task, 2, 'finding the turning point');
  const turning = events > turningEventsMax ? null : await turningPoint(repro, outcome, events, host);
  const turned = turning && (await executor.submit({ kind: 'event', repro, event: turning.after.event }));
  return {
    file,
    property: repro.property ?? null,
    message,
    keySteps,
    suspects,
    needed,
    turning,
    turned,
    chain,
    mistake,
  };
}

/** Finds subsets of a run's faults that are sufficient to cause the failure. */
async function sufficientFaults(found: Repro, task: Task): Promise<Explanation['sufficient']> {
  reportStep(task, 3, 'finding sufficient faults');
  const host = reproHost(task);
  const { plan } = await host.writeOut(found);
  // The explicit plan already includes the faults, operations and settings that the fuzzer added, so clear them here.
  const explicit: Repro = { ...found, plan, faults: [], script: [], network: {}, disk: {} };
  const [before, outcome] = await host.run([found, explicit]);
  const same = outcome !== undefined && outcome.cause !== null && outcome.cause === before?.cause;
  return same ? sufficientSets(explicit, outcome.cause!, host) : [];
}

function reportStep({ progress }: Task, done: number, step: string): void {
  progress({ stage: 'explain', done, total: null, text: `explaining   ${step}` });
}

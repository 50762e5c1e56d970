import type { Explanation } from '../../../diagnosis/explain/explanation.js';
import { neededParts, neededSettings } from '../../../diagnosis/explain/needed.js';
import { sufficientSets } from '../../../diagnosis/explain/sufficient.js';
import { turningPoint } from '../../../diagnosis/explain/turning-point.js';
import { DETERMINISM } from '../../../diagnosis/repro/determinism.js';
import type { Repro } from '../../../diagnosis/index.js';
import { SLOW } from '../../../diagnosis/shrink/search.js';
import type { ShrinkHost } from '../../../diagnosis/shrink/workers.js';
import { counted } from '../../../report/text/layout.js';
import { checkArgument, rules } from '../check-options.js';
import { SHRINK_RUNS } from '../defaults.js';
import { programFiles } from '../../input/loading/program-files.js';
import { runTask, type Task, type TaskOptions } from '../task.js';
import { ReportBudget } from './report-budget.js';
import { readReproFile, readReproOrScript } from './repro-files.js';
import { noFailure, ignoreRunaway, reproHost, shrinkOnWorkers } from './shrink.js';

/** A grading report has a turning point only if the run has at most this many events, so that it takes seconds. */
export const QUICK_EVENTS = 300;

/** Without `--full`, a longer run gets no turning point, because its 1,000 reruns would take more than a few seconds. */
const TURNING_EVENTS_MAX = 2_000;

const STEPS = [
  'finding what the failure needs',
  'tracing the causal chain',
  'finding the turning point',
  'finding sufficient faults',
] as const;
type Step = (typeof STEPS)[number];

interface Depth {
  /** A run with more events gets no turning point, whose search takes about 1,000 reruns. Default: 0. */
  readonly turningEventsMax?: number;
  /** True if the causal chain is needed only in place of missing key steps, and only settings are tried. */
  readonly isBrief?: boolean;
  /** Limits the reruns of a slow failure. Default: no limit. */
  readonly budget?: ReportBudget | undefined;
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
  const { explanation } = await explainWithRepro(file, options);
  options.signal?.throwIfAborted();
  return explanation;
}

/**
 * Like `explain`, but also returns the minimized repro that the explanation refers to. If the signal is aborted, the
 * explanation is that of the smallest repro so far, without the parts that need further runs.
 *
 * @param isFull false to limit the time, and to skip the search for a turning point in programs and in long runs
 */
export function explainWithRepro(
  file: string,
  options: TaskOptions,
  isFull = true,
): Promise<{ explanation: Explanation; repro: Repro }> {
  return runTask(options, {}, async (task) => {
    checkArgument('file', file, rules.string);
    const given = await readReproOrScript(file, task.executor);
    const shared = new ReportBudget();
    const small = given.plan === undefined ? await shrinkOnWorkers(given, SHRINK_RUNS, task, shared) : { repro: given };
    const budget = isFull ? undefined : shared;
    const turningEventsMax = isFull ? Infinity : (await hasPrograms(given, task)) ? 0 : TURNING_EVENTS_MAX;
    const explanation = small && (await explainRepro(file, small.repro, { turningEventsMax, budget }, task));
    if (small === null || explanation === null) throw noFailure(file, 'explain');
    const sufficient = given.plan === undefined ? await sufficientFaults(given, task, budget) : undefined;
    return { explanation: { ...explanation, ...(sufficient && { sufficient }) }, repro: small.repro };
  });
}

/** Returns the explanation that `fuzz` and `shrink` print for a minimized repro, or null if none can be found. */
export function explainMinimized(
  file: string,
  options: TaskOptions,
  isBrief: boolean,
  budget = new ReportBudget(),
): Promise<Explanation | null> {
  return runTask(options, {}, async (task) => {
    const repro = await readReproFile(file);
    // A determinism failure means that the execution modes gave different results, so no single event explains it.
    if (repro.property === DETERMINISM) return null;
    return explainRepro(file, repro, { isBrief, budget }, task).catch(ignoreRunaway);
  });
}

/** Even a short run of programs is slow, because it starts their processes. */
async function hasPrograms({ file }: Repro, { executor }: Task): Promise<boolean> {
  return file !== undefined && (await programFiles(file, executor)).length > 0;
}

/** Returns a host that shows its progress, and stops if the failure is slow and has used up the budget. */
async function hostFor(
  failure: { readonly repro: Repro; readonly events: number },
  step: Step,
  task: Task,
  budget: ReportBudget | undefined,
): Promise<ShrinkHost> {
  const host = reproHost(task);
  const limit = failure.events > SLOW.events && (await hasPrograms(failure.repro, task)) ? budget : undefined;
  let runs = 0;
  reportStep(task, step);
  return {
    ...host,
    stopped: () => host.stopped() || limit?.isSpent('explaining') === true,
    async run(repros) {
      const outcomes = await host.run(repros);
      reportStep(task, step, (runs += repros.length));
      return outcomes;
    },
  };
}

/** Explains a repro that has an explicit plan. Returns null if the repro does not fail. */
export async function explainRepro(
  file: string,
  repro: Repro,
  { turningEventsMax = 0, isBrief = false, budget }: Depth,
  task: Task,
): Promise<Explanation | null> {
  const { executor } = task;
  const host = reproHost(task);
  reportStep(task, 'finding what the failure needs');
  const [outcome] = await host.run([repro]);
  if (outcome === undefined || outcome.cause === null) return null;
  const limited = await hostFor({ repro, events: outcome.events }, 'finding what the failure needs', task, budget);
  const needed = await (isBrief ? neededSettings : neededParts)(repro, outcome.cause, limited);
  reportStep(task, 'tracing the causal chain');
  const traced = await executor.submit({ kind: 'chain', repro, isBrief });
  const { events, links: chain, keySteps = [], suspects = [], message, details, mistake } = traced;
  const seeksTurning = events <= turningEventsMax && !task.signal.aborted;
  if (seeksTurning) reportStep(task, 'finding the turning point');
  const found = seeksTurning ? await turningPoint(repro, outcome, events, host) : null;
  const turning = task.signal.aborted ? null : found;
  const turned = turning && (await executor.submit({ kind: 'event', repro, event: turning.after.event }));
  return {
    file,
    property: repro.property ?? null,
    message,
    ...(details && { details }),
    keySteps,
    suspects,
    needed,
    turning,
    turned,
    chain,
    mistake,
  };
}

/** Finds subsets of a run's faults that are sufficient to cause the failure, unless the search is cut short. */
async function sufficientFaults(
  found: Repro,
  task: Task,
  budget: ReportBudget | undefined,
): Promise<Explanation['sufficient']> {
  if (task.signal.aborted) return undefined;
  reportStep(task, 'finding sufficient faults');
  const { plan, outcome: { events = 0 } = {} } = await reproHost(task).writeOut(found);
  const host = await hostFor({ repro: found, events }, 'finding sufficient faults', task, budget);
  if (host.stopped()) return undefined;
  // The explicit plan already includes the faults, operations and settings that the fuzzer added, so clear them here.
  const explicit: Repro = { ...found, plan, faults: [], script: [], network: {}, disk: {} };
  const [before, outcome] = await host.run([found, explicit]);
  const same = outcome !== undefined && outcome.cause !== null && outcome.cause === before?.cause;
  const sets = same ? await sufficientSets(explicit, outcome.cause!, host) : [];
  return host.stopped() ? undefined : sets;
}

function reportStep({ progress }: Task, step: Step, runs?: number): void {
  const text = ['explaining', step, ...(runs === undefined ? [] : [counted(runs, 'run')])].join('   ');
  progress({ stage: 'explain', done: STEPS.indexOf(step), total: null, text });
}

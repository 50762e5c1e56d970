import { currentFailure } from './current-failure.js';
import type { Explanation } from '../../../analysis/diagnosis/explain/explanation.js';
import { neededParts, neededSettings } from '../../../analysis/diagnosis/explain/needed.js';
import { sufficientSets } from '../../../analysis/diagnosis/explain/sufficient.js';
import { turningPoint } from '../../../analysis/diagnosis/explain/turning-point.js';
import { DETERMINISM } from '../../../analysis/diagnosis/repro/determinism.js';
import type { CausalChain, Needed, Repro, SufficientSet } from '../../../analysis/diagnosis/index.js';
import type { ShrinkOutcome } from '../../../analysis/diagnosis/shrink/outcome.js';
import { workOf } from '../../../analysis/diagnosis/shrink/work-budget.js';
import { isStallProperty } from '../../../harness/wording/warning.js';
import type { FurtherSearch, KeyStory } from '../../../analysis/report/text/explain-screen.js';
import { checkArgument, rules } from '../check-options.js';
import { programFiles } from '../../input/loading/program-files.js';
import { runTask, type Task, type TaskOptions } from '../task.js';
import { FurtherSearches, reportStep } from './further-searches.js';
import { ReportBudget } from './report-budget.js';
import { readReproFile, readReproOrScript } from './repro-files.js';
import { ignoreRunaway, QUICK_SHRINK, reproHost, shrinkOnWorkers, unusableRepro } from './shrink-on-workers.js';

/** A grading report has a turning point only if the run has at most this many events, so that it takes seconds. */
export const QUICK_EVENTS = 300;

/** Without `--full`, a longer run gets no turning point, because its 1,000 reruns would take more than a few seconds. */
const TURNING_EVENTS_MAX = 2_000;
/** A turning point has no partial result, so its search begins only if the budget covers this many runs. */
const TURNING_RUNS = 1_200;

/** Without `--full`, the effect of a planted bug is not sought in a longer run, because it comes with the causal chain. */
const MISTAKE_EVENTS_MAX = 10_000;

interface ExplainRequest {
  /** True to give every search its larger budget. */
  readonly isFull?: boolean;
  /** False if the causal chain is needed only in place of missing key steps. Default: true. */
  readonly needsChain?: boolean;
  /** Receives the key steps before any further search begins. */
  readonly onStory?: (story: KeyStory) => void;
  /** Receives the minimized repro before it is explained, if the given one had to be shrunk. */
  readonly onShrunk?: (repro: Repro) => void;
}

interface Depth extends ExplainRequest {
  /** Without `isFull`, a run with more events gets no turning point, which takes about 1,000 reruns. Default: 0. */
  readonly turningEventsMax?: number;
  /** True if the only further search is that for the needed settings. */
  readonly isBrief?: boolean;
}

interface Explained {
  readonly explanation: Explanation;
  /** The minimized repro that the explanation refers to. */
  readonly repro: Repro;
  readonly unfinished: readonly FurtherSearch[];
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
  const { explanation } = await explainWithRepro(file, options, { isFull: true, needsChain: true });
  options.signal?.throwIfAborted();
  return explanation;
}

/**
 * Like `explain`, but if the signal is aborted, the explanation is that of the smallest repro so far, without the parts
 * that need further runs.
 */
export function explainWithRepro(file: string, options: TaskOptions, request: ExplainRequest): Promise<Explained> {
  return runTask(options, {}, async (task) => {
    checkArgument('file', file, rules.string);
    const given = await currentFailure(file, await readReproOrScript(file, task.executor), task);
    const isShrunk = given.plan !== undefined;
    const limits = { time: new ReportBudget(), hasPrograms: await hasPrograms(given, task) };
    const repro = isShrunk ? given : (await shrinkOnWorkers(given, QUICK_SHRINK, task, limits.time))?.repro;
    if (repro === undefined) throw await unusableRepro(file, given, 'explain', task);
    if (!isShrunk) request.onShrunk?.(repro);

    const searches = new FurtherSearches(task, request.isFull === true ? undefined : limits);
    const depth = { ...request, turningEventsMax: limits.hasPrograms ? 0 : TURNING_EVENTS_MAX };
    const explanation = await explainRepro(file, repro, depth, task, searches);
    if (explanation === null) throw await unusableRepro(file, given, 'explain', task);
    const sufficient = isShrunk
      ? null
      : await searches.attempt('sufficient', () => sufficientFaults(given, task, searches));
    return {
      explanation: { ...explanation, ...(sufficient && { sufficient }) },
      repro,
      unfinished: [...searches.unfinished],
    };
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
    const searches = new FurtherSearches(task, { time: budget, hasPrograms: await hasPrograms(repro, task) });
    return explainRepro(file, repro, { isBrief, needsChain: !isBrief }, task, searches).catch(ignoreRunaway);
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
  depth: Depth,
  task: Task,
  searches = new FurtherSearches(task),
): Promise<Explanation | null> {
  const { isBrief = false, needsChain = true, onStory } = depth;
  reportStep(task, 'keySteps');
  const [outcome] = await reproHost(task).run([repro]);
  if (outcome === undefined || outcome.cause === null) return null;
  const { cause } = outcome;
  const defersChain = !needsChain || onStory !== undefined;
  const traced = await task.executor.submit({ kind: 'chain', repro, isBrief: defersChain });
  const { events, links, steadyState, keySteps = [], suspects = [], message, details, notes } = traced;
  const story = {
    file,
    property: repro.property ?? null,
    message,
    ...(details && { details }),
    ...(notes && { notes }),
    ...(steadyState && { steadyState }),
    keySteps,
    suspects,
  };
  onStory?.({ ...story, chain: links });

  const failure = { repro, outcome, events };
  const host = searches.hostFor('needed', outcome.events);
  const findNeeded = (): Promise<Needed> => (isBrief ? neededSettings : neededParts)(repro, cause, host);
  // After Ctrl-C the host has stopped, so the second call makes no runs, and lists every part as untested.
  const parts = (await searches.attempt('needed', findNeeded)) ?? (await findNeeded());
  // With the scenario's value, the same bug may only take a longer run, or other timing.
  const options = (traced.changedOptions ?? []).map((option) => `${option} (for this run; the bug may not need it)`);
  const needed = { ...parts, settings: [...options, ...parts.settings] };
  const lacksChain = needsChain && links.length === 0;
  const whole =
    defersChain && !isBrief ? await deferredChain(failure, { lacksChain, depth }, task, searches) : undefined;
  const { links: chain, mistake } = whole ?? traced;
  return { ...story, needed, ...(await turningOf(failure, depth, task, searches)), chain, mistake };
}

interface Failure {
  readonly repro: Repro;
  readonly outcome: ShrinkOutcome;
  /** The number of events up to the violation. */
  readonly events: number;
}

/** Traces a failure again, if its causal chain or the effect of its planted bug is still wanted. */
async function deferredChain(
  { repro, events }: Failure,
  { lacksChain, depth }: { readonly lacksChain: boolean; readonly depth: Depth },
  task: Task,
  searches: FurtherSearches,
): Promise<CausalChain | undefined> {
  if (!lacksChain && repro.bug === undefined) return undefined;
  if (!lacksChain && depth.isFull !== true && events > MISTAKE_EVENTS_MAX) {
    searches.unfinished.add('mistake');
    return undefined;
  }
  reportStep(task, 'chain');
  return searches.attempt(lacksChain ? 'chain' : 'mistake', () => task.executor.submit({ kind: 'chain', repro }));
}

async function turningOf(
  { repro, outcome, events }: Failure,
  { isFull = false, turningEventsMax = 0 }: Depth,
  { executor }: Task,
  searches: FurtherSearches,
): Promise<Pick<Explanation, 'turning' | 'turned'>> {
  const none = { turning: null, turned: null };
  // A stall is a state that lasts, so one event says little about it, and each of its reruns needs a continuation.
  const isWanted = isFull || (events <= turningEventsMax && !isStallProperty(repro.property));
  if (!isWanted || TURNING_RUNS * workOf({ ...outcome, events }) > searches.budgetOf('turning')) {
    searches.unfinished.add('turning');
    return none;
  }
  const found = await searches.attempt('turning', async () => {
    const turning = await turningPoint(repro, outcome, events, searches.hostFor('turning', events));
    const turned = turning && (await executor.submit({ kind: 'event', repro, event: turning.after.event }));
    return { turning, turned };
  });
  return found ?? none;
}

/**
 * Finds subsets of a run's faults that are sufficient to cause the failure. Returns null if the run's explicit plan does
 * not repeat the failure, or if the search stops before the first subset.
 */
async function sufficientFaults(
  found: Repro,
  task: Task,
  searches: FurtherSearches,
): Promise<readonly SufficientSet[] | null> {
  reportStep(task, 'sufficient');
  const { plan, outcome: { events = 0 } = {} } = await reproHost(task).writeOut(found);
  const host = searches.hostFor('sufficient', events);
  if (host.stopped()) return null;
  // The explicit plan already includes the faults, operations and settings that the fuzzer added, so clear them here.
  const explicit: Repro = { ...found, plan, faults: [], script: [], network: {}, disk: {} };
  const [before, outcome] = await host.run([found, explicit]);
  const same = outcome !== undefined && outcome.cause !== null && outcome.cause === before?.cause;
  if (!same) return null;
  const sets = await sufficientSets(explicit, outcome.cause!, host);
  return sets.length === 0 && searches.unfinished.has('sufficient') ? null : sets;
}

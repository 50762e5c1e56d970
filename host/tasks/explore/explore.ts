import { mkdirSync } from 'node:fs';
import { UsageError } from '../../../base/errors.js';
import type { ExplorationBounds } from '../../../engine/index.js';
import { counterexampleReport, exploreReport, searchReport } from '../../../analysis/report/explore-summary.js';
import type { ExploreReport, SearchReport } from '../../../analysis/report/json/explore-report.js';
import { exploreProgress } from '../../../analysis/report/text/explore-screen.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { isAboutService } from '../../../harness/check/liveness.js';
import { isAboutTiming } from '../../../analysis/search/explore/model/limits/timing-checks.js';
import { namePart, readReproFile, shrunkName } from '../campaign/repro-files.js';
import { writeUnderFreeName } from '../campaign/write-repro.js';
import { ignoreRunaway, QUICK_SHRINK, shrinkOnWorkers } from '../campaign/shrink-on-workers.js';
import { checkArgument, rules } from '../check-options.js';
import { CAMPAIGN_FOLDER, EXPLORE_MS } from '../defaults.js';
import { isScript } from '../../input/files/files.js';
import { checkFolder } from '../../output/check-outputs.js';
import { withPlantedBug } from '../../input/loading/planted-bug.js';
import { runTask, type Task, type TaskOptions } from '../task.js';
import { Deadline } from '../deadline.js';
import { findCheckpoint, type FoundCheckpoint } from './find-checkpoint.js';
import type { ModelSource } from './load-model.js';
import { runSearches, type PlanResult } from './run-searches.js';
import { sampleRuns } from './sample-runs.js';
import { SearchWorkers, type WorkerSearchResult } from './search-on-workers.js';
import { joinPath } from '../../../base/node/native-paths.js';
import { RunawayHandler } from '../../workers/pool/executor.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';
import { shellWord } from '../../../analysis/report/shell-words.js';

/** Options for {@link explore}. They match the flags of `splitbrain explore`. */
export interface ExploreOptions extends TaskOptions {
  /** The bounds to search within. If omitted, they grow step by step, and the largest that finish give the verdict. */
  readonly bounds?: Partial<ExplorationBounds>;
  /** A wall-clock limit on all searches and their checkpoint, in milliseconds. Default: 30,000. */
  readonly timeMs?: number;
  /** The memory limit of a search, in bytes. Default: 1 GiB. */
  readonly memoryBytes?: number;
  /** The number of distinct states at which a search stops. Default: no limit. */
  readonly states?: number;
  /** Searches depth-first, on one thread. This needs less memory, but a counterexample may be long. */
  readonly depthFirst?: boolean;
  /** Whether to use symmetry reduction, if the protocol declares symmetric nodes. Default: true. */
  readonly symmetry?: boolean;
  /** Whether to use partial-order reduction. Default: true. */
  readonly partialOrder?: boolean;
  /** Whether a request that is never answered is a violation. Default: true. */
  readonly deadlock?: boolean;
  /** Treats the target as a repro file, and searches all continuations of its run after this event. */
  readonly at?: number;
  /** Overrides for scenario fields, as with `--set`. */
  readonly set?: Readonly<Record<string, string | number | boolean>>;
  /** A planted bug to enable, or `none` to disable the scenario's default bug. */
  readonly bug?: string;
  /** The folder for repros and checkpoints. Default: `.splitbrain`. */
  readonly out?: string;
  /** Continues the unfinished search saved in `out`, with a new time limit. */
  readonly resume?: boolean;
  /** Continues after a violation, and lists each distinct one in `violations`. */
  readonly keepGoing?: boolean;
}

/** The part of the time that is kept for deep samples, if no bounds are given. */
const SAMPLE_FRACTION = 1 / 4;
/** The number of seeds to sample after a series that has ended by itself, so that a small protocol stays quick. */
const FEW_SAMPLES = 200;

/** If the time ends before this many samples, as on a busy machine, the result is undecided. */
const SAMPLES_MIN = 20;

const RULES = {
  bounds: rules.record,
  timeMs: rules.milliseconds,
  memoryBytes: rules.count,
  states: rules.count,
  depthFirst: rules.boolean,
  symmetry: rules.boolean,
  partialOrder: rules.boolean,
  deadlock: rules.boolean,
  at: rules.count,
  set: rules.settings,
  bug: rules.string,
  out: rules.string,
  resume: rules.boolean,
  keepGoing: rules.boolean,
};

/**
 * Runs a scenario's handlers through every order of deliveries, timeouts and faults within bounds. A counterexample is
 * confirmed by the engine and written as a repro. It is reported in the result, not thrown.
 *
 * @param target a catalogue name, or the path of a scenario file or a script; with `at`, the path of a repro
 * @throws UsageError if the target or an option is invalid, or if the scenario cannot be explored
 * @example
 * ```ts
 * import { explore } from 'splitbrain/node';
 *
 * const { verdict } = await explore('two-phase-commit/happy-path', { bounds: { requests: 1, faults: 0 } });
 * verdict; // => 'ok'
 * ```
 */
export function explore(target: string, options: ExploreOptions = {}): Promise<ExploreReport> {
  return runTask(options, RULES, async (task) => {
    checkArgument('target', target, rules.string);
    const { out = CAMPAIGN_FOLDER, timeMs = EXPLORE_MS, resume = false } = options;
    const source = { ...(await sourceOf(target, options, task)), allowsDeadlock: options.deadlock === false };
    checkFolder(out);
    mkdirSync(out, { recursive: true });
    const stem = `${namePart([target, source.bug ?? []].flat().join(' '))}-explored`;
    // A path such as ../store.yaml would give the repro a leading dash, which commands read as an option.
    const name = joinPath(out, stem.replace(/^-+/, ''));
    const end = new Deadline(timeMs);
    const deadline = isSeries(options) ? new Deadline((1 - SAMPLE_FRACTION) * timeMs) : end;
    const checkpoint = findCheckpoint(joinPath(out, stem), resume);
    const searched = await searchInTime(source, { ...checkpoint, deadline }, options, task);
    const isClean = searched.violations.length === 0 && searched.main.counterexample === undefined;
    const facts = isClean
      ? seriesFacts(searched)
      : await violationFacts(searched, (result) => confirmed(source, result, `${name}.json`, task));
    const takesSamples = isClean && needsSamples(options, searched);
    // A script can only be continued with added faults.
    const sampling = { end, addsFaults: isSeries(options) || isScript(target) };
    return exploreReport({
      scenario: source.from?.repro.scenario ?? target,
      ...(source.bug !== undefined && { bug: source.bug }),
      ...facts,
      ...(source.from && (await startFacts(target, source.from, isClean ? searched : undefined, task))),
      ...(takesSamples && (await sampleFacts(source, searched, sampling, `${name}.json`, task))),
      ...(checkpoint.old && { oldCheckpoint: checkpoint.old }),
      interrupted: task.signal.aborted,
    });
  });
}

/** True for a new series of searches from the scenario's start, whose bounds the time decides. */
function isSeries({ bounds, states, at, resume }: ExploreOptions): boolean {
  return (bounds ?? states ?? at) === undefined && resume !== true;
}

/** Even a search with fixed bounds is followed by samples, if only they can test a safety check. */
function needsSamples(options: ExploreOptions, { main }: PlanResult): boolean {
  return isSeries(options) || (options.at === undefined && main.diagnostics.coverage.skipsSafetyCheck);
}

function reportOf(result: WorkerSearchResult): SearchReport {
  return searchReport(result, result.diagnostics, result.elapsedMs / 1_000);
}

function seriesFacts({ main, smaller, unfinished, defaultsNotReached, shortfall }: PlanResult) {
  const report = reportOf(main);
  return {
    ...report,
    ...(shortfall !== undefined && { obstacles: [...report.obstacles, shortfall] }),
    ...(smaller.length > 0 && { smaller: smaller.map(reportOf) }),
    ...(defaultsNotReached && { defaultsNotReached }),
    ...unfinishedFacts(main, unfinished),
  };
}

function unfinishedFacts(main: WorkerSearchResult, unfinished: WorkerSearchResult | undefined) {
  const { checkpointFile } = unfinished ?? main;
  return {
    ...(unfinished && { unfinished: reportOf(unfinished) }),
    ...(checkpointFile !== undefined && { checkpoint: checkpointFile }),
  };
}

/** Confirms each counterexample. The first one that the engine reproduces gives the verdict. */
async function violationFacts(
  { main, violations, unfinished }: PlanResult,
  confirm: (result: WorkerSearchResult) => Promise<NonNullable<ExploreReport['counterexample']>>,
) {
  if (violations.length === 0) return { ...reportOf(main), counterexample: await confirm(main) };
  const all = [];
  for (const result of violations) all.push({ ...reportOf(result), counterexample: await confirm(result) });
  const first = all.find(({ counterexample }) => counterexample.unconfirmed === undefined) ?? all[0]!;
  const listed = all.map(({ bounds, counterexample }) => ({ ...counterexample, bounds }));
  return { ...first, violations: listed, continued: reportOf(main), ...unfinishedFacts(main, unfinished) };
}

/**
 * Describes the run that a search has continued. If that run still fails, a search without a violation has not come as
 * far, or does not check the property.
 *
 * @param clean the search, unless it found a violation
 */
async function startFacts(
  file: string,
  { at }: NonNullable<ModelSource['from']>,
  clean: PlanResult | undefined,
  task: Task,
): Promise<Pick<ExploreReport, 'from'> & Partial<Pick<ExploreReport, 'obstacles'>>> {
  const from = { repro: file, event: at };
  if (clean === undefined || isScript(file) || task.signal.aborted) return { from };
  const violates = await propertyViolatedBy(file, task);
  if (violates === undefined) return { from };
  const { checked, vacuous, goals, timedProperties } = clean.main.diagnostics.coverage;
  const isSkipped = ![...checked, ...vacuous, ...goals].includes(violates) && !isAboutTiming(violates, timedProperties);
  const obstacle = `the repro itself violates ${violates}, which the search does not check`;
  return { from: { ...from, violates }, ...(isSkipped && { obstacles: [...seriesFacts(clean).obstacles, obstacle] }) };
}

async function propertyViolatedBy(file: string, { executor }: Task): Promise<string | undefined> {
  try {
    const { run } = await executor.submit({ kind: 'replay', file, colour: false, columns: 100 });
    return run.violations[0]?.property;
  } catch (error) {
    if (error instanceof RunawayHandler) return error.property;
    throw error;
  }
}

/** Spends the remaining time on deep samples. */
async function sampleFacts(
  source: ModelSource,
  { main, unfinished = main }: PlanResult,
  { end, addsFaults }: { readonly end: Deadline; readonly addsFaults: boolean },
  file: string,
  task: Task,
) {
  if (task.signal.aborted || end.msLeft <= 0) return { lacksSamples: true as const };
  const runs = unfinished.stopped === 'time' ? Infinity : FEW_SAMPLES;
  let seen: SeedOutcome | undefined;
  const onFailure = (failure: SeedOutcome): void => void (seen ??= failure);
  const sampled = await end.race(
    sampleRuns(source, main.diagnostics, { timeMs: end.msLeft, runs, addsFaults, onFailure }, task).catch(
      ignoreInterrupted,
    ),
  );
  const { totals, failure = seen, others = [] } = sampled ?? {};
  const otherViolations = (failure === undefined ? others : []).map((one) => ({
    property: one.property!,
    message: one.message!,
    repro: writeUnderFreeName(file, one.repro!),
  }));
  const facts = totals ? { samples: { ...totals, ...(otherViolations.length > 0 && { otherViolations }) } } : {};
  const hasEnough = (totals?.seeds ?? 0) >= SAMPLES_MIN || end.msLeft > 0;
  if (failure === undefined) return hasEnough ? facts : { ...facts, lacksSamples: true as const };
  const { seed, strategy, property, message, repro } = failure;
  const kind = isAboutService(property!) ? 'liveness' : 'safety';
  const described = {
    kind,
    property: property!,
    message: message!,
    steps: [],
    cycle: [],
  } satisfies ExploreReport['counterexample'];
  const files = await withSmall(writeUnderFreeName(file, repro!), task);
  return { ...facts, counterexample: { ...described, sample: { seed, strategy: strategy! }, ...files } };
}

async function sourceOf(
  target: string,
  { bounds = {}, bug, set = {}, at }: ExploreOptions,
  task: Task,
): Promise<ModelSource> {
  if (target === '-')
    throw new UsageError('option', 'explore cannot read standard input, because repros must refer to a name or a file');
  if (at === undefined || isScript(target)) {
    const settings = Object.fromEntries(Object.entries(set).map(([name, value]) => [name, String(value)]));
    const chosen = await withPlantedBug(target, { set: settings, ...(bug !== undefined && { bug }) });
    const named = { target, settings: chosen.set, ...(chosen.bug !== undefined && { bug: chosen.bug }) };
    if (!isScript(target)) return { ...named, bounds };
    const { repro, violated, at: last } = await task.executor.submit({ kind: 'script-repro', ...named, isStart: true });
    if (violated !== undefined && at === undefined)
      throw new UsageError(
        'not-explorable',
        `${target} already violates ${violated}`,
        `remove its last actions, or use: splitbrain explain ${shellWord(target)}`,
      );
    return { ...named, ...(repro.bug !== undefined && { bug: repro.bug }), bounds, from: { repro, at: at ?? last } };
  }
  if (bug !== undefined || Object.keys(set).length > 0)
    throw new UsageError('option', `${target} already determines the settings and the planted bug`, 'edit the repro');
  const repro = await readReproFile(target);
  const own = { target: repro.file ?? repro.scenario, settings: repro.settings ?? {}, bounds, from: { repro, at } };
  return { ...own, ...(repro.bug !== undefined && { bug: repro.bug }) };
}

async function searchInTime(
  source: ModelSource,
  { file: checkpointFile, resumed, deadline }: FoundCheckpoint & { readonly deadline: Deadline },
  options: ExploreOptions,
  task: Task,
): Promise<PlanResult> {
  const { memoryBytes, depthFirst = false, symmetry = true, partialOrder = true, keepGoing = false } = options;
  const { signal } = task;
  const workers = new SearchWorkers(source, {
    symmetry,
    partialOrder,
    signal,
    deadline,
    ...(depthFirst ? { order: 'depth-first' } : { workers: task.workers }),
    ...(memoryBytes !== undefined && { memoryBytesMax: memoryBytes }),
    onProgress(progress) {
      const text = exploreProgress(source.target, progress, deadline.msLeft / 1_000);
      task.progress({ stage: 'explore', done: progress.states, total: null, text });
    },
  });
  const { bounds, states: statesMax } = options;
  try {
    return await runSearches(workers, { bounds, statesMax, keepGoing, checkpointFile, resumed, deadline, signal });
  } finally {
    workers.close();
  }
}

/** Repeats the counterexample on the engine, and writes its repro and, if that can be shrunk, a smaller one. */
async function confirmed(
  source: ModelSource,
  { counterexample, diagnostics: { bounds, endViolation } }: WorkerSearchResult,
  file: string,
  task: Task,
): Promise<NonNullable<ExploreReport['counterexample']>> {
  const described = counterexampleReport(counterexample!, endViolation);
  const path = { ...counterexample!, ...(counterexample!.kind === 'deadlock' && { violation: endViolation! }) };
  const job = { kind: 'counterexample', source: { ...source, bounds }, counterexample: path } as const;
  const confirmation = await task.executor.submit(job).catch(ignoreInterrupted);
  if (confirmation === undefined) return { ...described, unconfirmed: 'its run was interrupted' };
  if ('unconfirmed' in confirmation) return { ...described, ...confirmation };
  const { repro, ...timing } = confirmation;
  const saved = { ...described, ...timing, repro: writeUnderFreeName(file, repro) };
  // Shrinking preserves only the first violation of a run, and could lose another one of the same step.
  return repro.property === described.property ? { ...saved, ...(await withSmall(saved.repro, task)) } : saved;
}

/** Returns the name of a repro file and, if it can be shrunk, that of the smaller one. */
async function withSmall(file: string, task: Task): Promise<{ readonly repro: string; readonly small?: string }> {
  if (task.signal.aborted) return { repro: file };
  const repro = await readReproFile(file);
  const small = await shrinkOnWorkers(repro, QUICK_SHRINK, task).catch(ignoreRunaway).catch(ignoreInterrupted);
  if (!small || small.repro.digest === repro.digest) return { repro: file };
  return { repro: file, small: writeUnderFreeName(shrunkName(file), small.repro) };
}

import { randomUUID } from 'node:crypto';
import { UsageError } from '../../../base/errors.js';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { foundText, fuzzProgress } from '../../../analysis/report/text/fuzz-screen.js';
import { isEarlier } from '../../../harness/stored/runtime-version.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import { EARLIER_FAILURES_PASS, findSavedCampaign, retireCampaign } from './saved-campaign.js';
import { runListed, countedFailures, runCampaign, type CampaignState } from '../../../analysis/search/fuzz/campaign.js';
import type { SavedCampaign } from './stored-campaign.js';
import { byCause, byRankedCause, withCurrentMessages, withExaminations } from '../../../analysis/search/fuzz/causes.js';
import { checkArgument, rules } from '../check-options.js';
import { CAMPAIGN_FOLDER, FUZZ_RUNS } from '../defaults.js';
import { checkFolder } from '../../output/check-outputs.js';
import { withPlantedBug } from '../../input/loading/planted-bug.js';
import { programFiles } from '../../input/loading/program-files.js';
import { onCluster, runTask, type Task, type TaskOptions } from '../task.js';
import { CampaignFile } from './campaign-file.js';
import { CampaignFolder } from './campaign-folder.js';
import { campaignKey, campaignName, type CampaignKey } from './campaign-key.js';
import { coverageOfCampaign } from './campaign-coverage.js';
import { fuzzReport } from './fuzz-report.js';
import { ReportBudget } from './report-budget.js';
import { ReproFiles, type SavedFailure } from './repro-files.js';
import { SeedRunner } from './seed-runner.js';
import { TestProgress } from './test-progress.js';
import { seedSeries, type SeedSeries } from './seeds.js';
import { JSON_REPROS } from './repro-format.js';
import type { Repro } from '../../../analysis/diagnosis/repro/repro.js';
import { withTimeLimit } from '../deadline.js';
import { tryInvariants } from './try-invariants.js';
import { WorkerCount } from './worker-count.js';
import { withDoubts, type DoubtedInvariant } from '../../../analysis/search/invariants/doubted-invariant.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';
import { withComparison } from '../../../harness/instances/outside-state.js';
import { tryModules, withTrialFailure } from './try-modules.js';
import { evidenceOfCampaign } from '../../../analysis/search/fuzz/campaign-evidence.js';
import { askedOfCampaign, outcomeFields, outcomeOf } from '../../../harness/verdict/outcome.js';

/** Options for {@link fuzz}. They match the flags of `splitbrain fuzz`. */
export interface FuzzOptions extends TaskOptions {
  /** The number of seeds. Default: 1,000, or unlimited with `timeMs`. */
  readonly runs?: number;
  /** A wall-clock limit on the search, in milliseconds. Grouping may add a tenth or 10 s, and shrinking follows. */
  readonly timeMs?: number;
  /** The first seed. A number counts up (`7`, `8`, …); `storm` gives `storm-1`, `storm-2`, …. Default: `1`. */
  readonly seed?: string;
  /** Overrides for scenario fields, as with `--set`: `{ 'network.loss': 0.1 }`. */
  readonly set?: Readonly<Record<string, string | number | boolean>>;
  /** A planted bug to enable, or `none` to disable the scenario's default bug. */
  readonly bug?: string;
  /** Run only shard `index` of `count`, where `index` starts at 1. {@link mergeCampaigns} combines the shards. */
  readonly shard?: { readonly index: number; readonly count: number };
  /** The folder for repros and the campaign file. Default: `.splitbrain`. */
  readonly out?: string;
  /** Continue the campaign saved in `out`. Work that is already done counts towards `runs` and `timeMs`. */
  readonly resume?: boolean;
  /** Continue after a failure, instead of stopping at the first. */
  readonly keepGoing?: boolean;
  /** Repro files of known failures. A failure with the same cause is counted in `setAside`, and the search goes on. */
  readonly setAside?: readonly string[];
  /** Whether to shrink failures. One failure is shrunk per distinct cause, for up to five causes. Default: true. */
  readonly shrink?: boolean;
  /** Write repros as commented YAML instead of JSON. */
  readonly yaml?: boolean;
  /** Measure which of the user's functions and branches run, and write `lcov.info` to `out`. */
  readonly coverage?: boolean;
  /** Called for the first failure with each message, in seed order, while the search goes on and before any shrinking. */
  readonly onFailure?: (failure: FuzzFailure) => void;
}

/** A failure that a campaign has just found. */
export interface FuzzFailure {
  readonly seed: string;
  readonly property: string | null;
  readonly message: string | null;
  /** The number of events in the failing run. */
  readonly events: number;
  /** The path of the repro, or null if it could not be written. */
  readonly repro: string | null;
}

/** The output of `splitbrain fuzz --json`, plus any errors that occurred while writing files. */
export interface FuzzResult extends FuzzReport {
  /** The reasons why files could not be written, such as `the disk is full`. These do not stop a campaign. */
  readonly writeErrors: readonly string[];
}

const RULES = {
  runs: rules.count,
  timeMs: rules.milliseconds,
  seed: rules.seed,
  set: rules.settings,
  bug: rules.string,
  shard: rules.shard,
  out: rules.string,
  resume: rules.boolean,
  keepGoing: rules.boolean,
  setAside: rules.paths,
  shrink: rules.boolean,
  yaml: rules.boolean,
  coverage: rules.boolean,
  onFailure: rules.callback,
};

/**
 * Runs a fuzzing campaign on all cores. It writes a repro for each failure, shrinks the failures, and saves its state
 * so that it can be resumed. Unless a time limit or the signal stops it, the result does not depend on the number of
 * workers. A failure is reported in the result, not thrown.
 *
 * @param scenario a catalogue name, or the path of a scenario file
 * @throws UsageError if the scenario or an option is invalid, or `resume` finds no matching campaign
 * @example
 * ```ts
 * import { fuzz } from 'splitbrain/node';
 *
 * const { verdict, failures } = await fuzz('raft/bug-stale-read', { runs: 20, shrink: false });
 * verdict; // => 'violation'
 * failures[0]?.property; // => 'linearizable'
 * ```
 */
export function fuzz(scenario: string, options: FuzzOptions = {}): Promise<FuzzResult> {
  return fuzzKnownFirst(scenario, options, null);
}

/**
 * Like {@link fuzz}, but first runs the seeds that are known to have failed: `known`, and the failures of the saved
 * campaign. If any of them still fails, that is the result, and the saved campaign is left as it is.
 *
 * @param known null to run no seeds first
 * @param budget shared with the explanation that follows
 */
export function fuzzKnownFirst(
  scenario: string,
  options: FuzzOptions,
  known: readonly string[] | null,
  budget = new ReportBudget(),
): Promise<FuzzResult> {
  return runTask(options, RULES, async (task) => {
    const { out = CAMPAIGN_FOLDER } = options;
    const key = await keyOf(scenario, options, task);
    checkFolder(out);
    const folder = new CampaignFolder(out, task.log);
    const file = new CampaignFile(folder, key);
    const format = options.yaml === true ? (await import('./write-repro.js')).YAML_REPROS : JSON_REPROS;
    const repros = new ReproFiles(folder, campaignName(key), format, seriesOf(key, options));

    const { failing, from } = await savedWork(file, known, options, task);
    const report = failureReporter(repros, options, task);
    const searched = failing ?? (await search(options, file, { repros, report, from }, onCluster(task)));
    if (searched.failed === 0 && key.code !== undefined && !task.signal.aborted) {
      file.save(searched, false);
      file.modules = await tryModules(file.key, seriesOf(key, options), searched.runs, task).catch(ignoreInterrupted);
    }
    const state = withTrialFailure(searched, file.modules);
    report(state);
    const save = (): void => {
      if (failing === null) file.save(searched, !task.signal.aborted);
    };
    save();
    if (options.keepGoing === true && state.failed > 0 && !task.signal.aborted) {
      const { examineFailures } = await import('./examine-failures.js');
      file.examined = await examineFailures(state, file.examined, options, task);
      save();
    }
    if (state.failed === 0 && !task.signal.aborted) {
      file.doubtedInvariants = await doubtsOf(file.key, state.runs, task);
      if (file.doubtedInvariants.length > 0) save();
    }
    const failures = withExaminations(state.failures, file.examined).map((failure) => repros.save(failure));
    // Minor failures may have preceded the one that has ended the campaign.
    const explained = options.keepGoing === true ? failures : (byRankedCause(failures)[0] ?? []);
    const shrinks = options.shrink !== false && explained.length > 0;
    const small = shrinks
      ? await (await import('./shrink-failures.js')).shrinkFailures(explained, repros, task, budget)
      : undefined;
    const coverage = coverageOfCampaign(state.tally, folder, key.shard);
    const asked = askedOfCampaign((key.shard?.of ?? 1) === 1 ? state.runs : 0);
    const summary = withComparison(
      repros.withWarningFiles(fuzzReport(key, state, asked, failures, small)),
      file.modules,
    );
    const { doubtedInvariants: doubts } = file;
    const { aborted: interrupted } = task.signal;
    const end = { asked, doubts, hasOutsideState: summary.outsideState !== undefined, isInterrupted: interrupted };
    return {
      ...outcomeFields(outcomeOf(evidenceOfCampaign(state.tally, end), asked)),
      ...withDoubts(summary, doubts),
      ...coverage,
      interrupted,
      campaign: file.path,
      writeErrors: folder.writeErrors,
    };
  });
}

/** Returns the known seeds that still fail, or else the work of the campaign that is being resumed. */
async function savedWork(
  file: CampaignFile,
  known: readonly string[] | null,
  options: FuzzOptions,
  task: Task,
): Promise<{ readonly failing: CampaignState | null; readonly from?: SavedWork }> {
  const saved = options.resume === true ? await findSavedCampaign(file) : undefined;
  if (saved !== undefined && isEarlier(saved.key)) {
    const repros = await retireCampaign(saved, file, task);
    const seeds = repros.map((repro) => originOf(repro).seed);
    const failing = await stillFailing(seeds, repros, file.key, options, task);
    if (failing === null && repros.length > 0) task.log(EARLIER_FAILURES_PASS);
    return { failing };
  }
  const failing =
    known === null
      ? null
      : await stillFailing([...known, ...file.failedSeeds()], await file.storedPlans(), file.key, options, task);
  return failing === null && saved !== undefined ? { failing, from: await resumeFrom(saved, file, task) } : { failing };
}

async function doubtsOf(key: CampaignKey, runs: number, task: Task): Promise<DoubtedInvariant[]> {
  const { scenario: target, settings, bug, setAside } = key;
  const doubts = (await tryInvariants({ target, settings, bug, runs }, task).catch(ignoreInterrupted)) ?? [];
  // The trial's runs may meet a failure that the user has set aside.
  return doubts.filter(({ violation }) => violation === undefined || setAside === undefined);
}

/** A shard or a resumed campaign is part of a longer series, even if it has one run. */
function seriesOf({ seed, shard }: CampaignKey, { runs, resume }: FuzzOptions): SeedSeries {
  return seedSeries(seed, shard === undefined && resume !== true ? runs : undefined);
}

/** Returns a function that reports the causes that a campaign has found since its last call. */
function failureReporter(repros: ReproFiles, options: FuzzOptions, task: Task): (state: CampaignState) => void {
  // A remote campaign may run for days, so its log lists the failures.
  const { onFailure = task.executor.cluster && ((failure) => task.log(foundText(failure))) } = options;
  const reported = { failures: 0, causes: 0 };
  return ({ failures }) => {
    if (onFailure === undefined || failures.length === reported.failures) return;
    const causes = byCause(failures);
    for (const [failure] of causes.slice(reported.causes)) {
      onFailure(asFound(repros.save(failure)));
    }
    Object.assign(reported, { failures: failures.length, causes: causes.length });
  };
}

function asFound({ seed, property, message, events, file, unwritten }: SavedFailure): FuzzFailure {
  return { seed, property, message, events, repro: unwritten === undefined ? file : null };
}

/** A campaign's result ends before its first unfinished seed, but another worker may have seen a later seed fail. */
function logLaterFailures(found: readonly SavedFailure[], { failures }: CampaignState, { log }: Task): void {
  const reported = new Set(failures.map(({ seed }) => seed));
  for (const alike of byCause(found)) {
    if (alike.some(({ seed }) => reported.has(seed))) continue;
    log(`${foundText(asFound(alike[0]))}   (not counted, because an earlier seed was interrupted)`);
  }
}

async function keyOf(
  scenario: string,
  { seed = '1', bug, set = {}, shard, setAside }: FuzzOptions,
  task: Task,
): Promise<CampaignKey> {
  const { executor } = task;
  checkArgument('scenario', scenario, rules.string);
  if (scenario === '-')
    throw new UsageError(
      'option',
      'fuzz cannot read its scenario from standard input, because repros must refer to it: pass a name or a file',
    );
  const given = {
    seed: seed.normalize('NFC'),
    set: Object.fromEntries(Object.entries(set).map(([name, value]) => [name, String(value)])),
    ...(bug !== undefined && { bug }),
    ...(shard !== undefined && { shard: { shard: shard.index - 1, of: shard.count } }),
  };
  const key = campaignKey(scenario, await withPlantedBug(scenario, given), await programFiles(scenario, executor));
  if (setAside === undefined) return key;
  const { knownCauses } = await import('./examine-failures.js');
  return { ...key, setAside: await knownCauses(setAside, task) };
}

/** Runs the seeds that are known to have failed, each with its stored plan if it has one. Returns null if all pass. */
async function stillFailing(
  known: readonly string[],
  stored: readonly Repro[],
  key: CampaignKey,
  options: FuzzOptions,
  task: Task,
): Promise<CampaignState | null> {
  if (known.length === 0) return null;
  const seeds = [...new Set(known)];
  const runner = new SeedRunner(key, task, { stored });
  const host = {
    workers: Math.min(task.workers, seeds.length),
    now: () => performance.now(),
    stopped: () => task.signal.aborted,
    run: (batch: readonly string[]) => runner.run(batch),
  };
  const state = await runListed(seeds, host, options.keepGoing === true ? Infinity : 1);
  return state.failed > 0 ? state : null;
}

type SavedWork = Pick<CampaignState, 'tally' | 'seconds'>;

interface SearchOutputs {
  readonly repros: ReproFiles;
  readonly report: (state: CampaignState) => void;
  /** The work of the campaign that is being resumed. */
  readonly from: SavedWork | undefined;
}

async function search(
  options: FuzzOptions,
  file: CampaignFile,
  { repros, report, from }: SearchOutputs,
  task: Task,
): Promise<CampaignState> {
  const { timeMs = Infinity, runs = timeMs === Infinity ? FUZZ_RUNS : Infinity } = options;
  const failuresMax = options.keepGoing === true ? Infinity : 1;
  const { key } = file;
  const found: SavedFailure[] = [];

  // Seeds can be slow, so the deadline also cancels batches that are in progress.
  const result = await withTimeLimit(task.signal, timeMs - 1_000 * (from?.seconds ?? 0), (signal, stop) => {
    const coverageId = options.coverage === true ? randomUUID() : undefined;
    const total = runs === Infinity ? null : runs;
    const progress = new TestProgress(task, { stage: 'fuzz', done: from?.tally.runs ?? 0, total, text: key.scenario });
    const seeds = new SeedRunner(
      key,
      { ...task, signal },
      { readLog: file.readLog, coverageId, progress, foldsTotals: true },
    );
    const workerCount = new WorkerCount(task);

    return runCampaign(
      {
        get workers() {
          return workerCount.forSeeds(runs - (from?.tally.runs ?? 0));
        },
        get batch() {
          return seeds.batch;
        },
        now: () => performance.now(),
        stopped: () => signal.aborted,
        run: (batch) => workerCount.timed(seeds.run(batch)),
      },
      {
        ...seriesOf(key, options),
        ...(key.shard ?? { shard: 0, of: 1 }),
        runs,
        timeMs,
        failuresMax,
        ...(from !== undefined && { from }),
        found: (failure) => void found.push(repros.save(failure)),
        progress: (state) => {
          // The result is final, so do not wait for later batches, one of which may be with a dead remote worker.
          if (countedFailures(state.tally) >= failuresMax) stop();
          report(state);
          file.saveAtTimes(state);
          const text = fuzzProgress(key.scenario, state, { runs, timeMs });
          progress.report({ stage: 'fuzz', done: state.runs, total, text });
        },
      },
    );
  });
  if (task.signal.aborted) logLaterFailures(found, result, task);
  return result;
}

async function resumeFrom(saved: SavedCampaign, file: CampaignFile, task: Task): Promise<SavedWork> {
  file.resume(saved);
  const { tally, seconds, reads } = saved;
  const { key } = file;
  if (key.code !== undefined && reads === undefined)
    task.log(
      'splitbrain: warning: the saved campaign does not list the data files that it read, so they are not compared',
    );
  const seeds = new SeedRunner(key, task);
  return { tally: await withCurrentMessages(tally, async (seed) => (await seeds.run([seed]))[0]), seconds };
}

import { type TraceLevel, UsageError, type HostServices, type Micros } from '../../../engine/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import { runLines } from '../../../analysis/report/reproduce.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import {
  type Scenario,
  runScenario,
  type RunOptions,
  type ScenarioRun,
  type Settings,
} from '../../../harness/index.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { isIntroductionName } from '../../../scenarios/introductions.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { pageHtml } from '../../input/files/page-html.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job, JobResults } from '../pool/jobs.js';
import { clockSkewNote } from './clock-skew-note.js';
import { reconciled } from './execution-mode-note.js';
import { withTrueScale } from './shortened-run.js';
import { type ShortenedScenario, skipSteady } from '../../../harness/timeline/skip-steady.js';
import { definedFields } from '../../../base/maps.js';
import { reportOf } from './report-of.js';
import { drawableOutputs, forLatencyPage, forPage, levelFor, type Outputs } from './run-outputs.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { refuseIdleSettings } from '../../../harness/check/refuse-idle-settings.js';
import { withFinalOutcome } from '../../../analysis/report/run-outcome.js';

type RunJob = Extract<Job, { kind: 'run' }>;

/** A run that is ready to be made, with all that its files and its report need. */
interface PreparedRun {
  /** The scenario with the job's settings, and with `--skip-steady` its shortened form. */
  readonly whole: Scenario;
  readonly shortened: ShortenedScenario | undefined;
  readonly options: RunOptions & { readonly host: HostServices };
  readonly outputs: Outputs;
  /** Runs a simulation, and adds a position in the scenario file to its errors. */
  readonly inFile: typeof inMacrotask;
}

/** Runs a scenario or an experiment, writes the requested files, and returns the report. */
export async function executeRun(
  job: RunJob,
  load: LoadScenario,
  host: HostServices,
  progress: (done: number, time?: Micros) => void,
  drawnEventsMax?: number,
): Promise<JobResults['run']> {
  checkOutputs([job.traceFile, job.historyFile, job.evidenceFile, job.htmlFile], [job.target]);
  const loaded = await load(job.target, job.source);
  if (loaded.kind === 'experiment')
    return (await import('./experiment-job.js')).executeExperiment(loaded, job, progress);
  const prepared = await prepare(job, loaded, host, drawnEventsMax);
  const { whole, shortened, options, outputs } = prepared;
  const settings = { ...job.settings, ...shortened?.settings };
  const level = levelFor(outputs, shortened?.scenario ?? whole);
  const { run, notes } = await simulate(job, prepared, level, progress);

  const commands = runLines(job.target, job.seed, job.settings, job.bug, job.online);
  let report = await inMacrotask(() => reportOf(run, settings, level, { ...outputs, notes }, commands));
  report = shortened
    ? withTrueScale(report, run, shortened, whole)
    : await withCaptions(report, run, options, settings);
  report = withFinalOutcome(await withTriedInvariants(report, run, host));
  const repro = job.withRepro === true ? await reproOf(run, settings) : undefined;
  return repro === undefined ? report : { ...report, repro };
}

/** @throws UsageError if a setting or a requested file does not fit the scenario */
async function prepare(
  job: RunJob,
  loaded: Scenario,
  host: HostServices,
  drawnEventsMax?: number,
): Promise<PreparedRun> {
  if (job.htmlFile !== undefined) pageHtml();
  const whole = await applySettings(loaded, job.settings);
  refuseIdleSettings(whole);
  if (job.evidenceFile !== undefined && whole.check === undefined)
    throw new UsageError('no-evidence', `--evidence needs a history check, but ${whole.name} has none`);
  const options = { seed: job.seed, host, ...definedFields(job, ['bug', 'online']) };
  const inFile = await errorsLocatedIn(whole.file, job.source);
  const shortened = job.skipsSteady === true ? await inFile(() => skipSteady(whole, options)) : undefined;
  const scenario = shortened?.scenario ?? whole;
  const page =
    scenario.history === 'measured'
      ? await forLatencyPage(job.htmlFile)
      : await forPage(scenario, job.htmlFile, host, job.settings);
  const { verdictPage } =
    job.evidenceFile === undefined ? {} : await import('../../../analysis/report/html/pages/verdict-page.js');
  const outputs: Outputs = {
    ...('latencyPage' in page ? job : await inFile(() => drawableOutputs(job, scenario, options, drawnEventsMax))),
    ...page,
    ...(verdictPage && { verdictPage }),
  };
  return { whole, shortened, options, outputs, inFile };
}

/** Makes the run. It fails if any other execution of it has had a violation, such as the preview for a page. */
async function simulate(
  job: RunJob,
  { whole, shortened, options, outputs, inFile }: PreparedRun,
  level: TraceLevel,
  progress: (done: number, time?: Micros) => void,
): Promise<{ readonly run: ScenarioRun; readonly notes: readonly string[] }> {
  const scenario = shortened?.scenario ?? whole;
  const isRecorded = level === 'states';
  const reached = throttled(options.host, (time) => progress(Math.min(1, time / scenario.until), time));
  const traced = await inFile(() =>
    runScenario(scenario, {
      ...options,
      host: { ...options.host, reached },
      trace: level,
      executionMode: isRecorded ? 'recorded' : 'direct',
      // A trace records every choice, so that it can be replayed exactly.
      choices: { record: job.traceFile !== undefined },
    }),
  );
  const runDirect = isRecorded ? () => runScenario(scenario, { ...options, ...PURPOSE.verdict }) : undefined;
  const { run, notes } = reconciled(traced, [shortened?.violation, outputs.previewViolation], runDirect);
  // The note about clocks repeats the run in direct mode, so it says nothing about a run that depends on its mode.
  return { run, notes: notes.length > 0 ? notes : clockSkewNote(traced, options) };
}

async function withCaptions(
  report: RunReport,
  run: ScenarioRun,
  options: RunOptions,
  settings: Settings,
): Promise<RunReport> {
  const { isBuiltIn, name } = run.scenario;
  if (isBuiltIn !== true || !isIntroductionName(name)) return report;
  const { introductionCaptions } = await import('./introduction-captions.js');
  // The summary is about the scenario's own state.
  const summary = 'state' in settings ? 'A run from the state that you have given.' : report.summary;
  return { ...report, summary, ...introductionCaptions(run, options) };
}

/** The invariants of the catalogue have tests in which they fail, so only a user's scenario pays for another run. */
async function withTriedInvariants(report: RunReport, run: ScenarioRun, host: HostServices): Promise<RunReport> {
  const { scenario, verdict, bug, seed } = run;
  if (verdict !== 'ok' || scenario.file === undefined || !scenario.protocol.invariants?.length) return report;
  const { doubtSilently } = await import('./invariants-job.js');
  const { withDoubts } = await import('../../../analysis/search/invariants/doubted-invariant.js');
  return withDoubts(report, await doubtSilently(scenario, { bug, runs: 1, plainSeed: seed }, host));
}

/** Returns the repro of an unexpected violation, or of the first warning of a run without a violation. */
async function reproOf(run: ScenarioRun, settings: Settings): Promise<Repro | undefined> {
  if (run.verdict === 'violation') {
    if (run.expected) return undefined;
    const { makeRepro } = await import('../../../analysis/diagnosis/repro/repro.js');
    return makeRepro(run, settings);
  }
  const [warning] = run.warnings;
  if (warning === undefined) return undefined;
  const { reproOfWarning } = await import('../../../analysis/search/fuzz/seed-warnings.js');
  return reproOfWarning(run, warning, settings);
}

/**
 * Progress reports are throttled, because sending a message between threads takes as long as dozens of simulation
 * steps.
 */
const PROGRESS_EVERY_MS = 200;

function throttled({ now }: HostServices, onProgress: (time: Micros) => void): (time: Micros) => void {
  let reportedAt = now?.() ?? 0;
  return (time) => {
    const at = now?.() ?? 0;
    if (at - reportedAt < PROGRESS_EVERY_MS) return;
    reportedAt = at;
    onProgress(time);
  };
}

/**
 * Returns a function that runs a simulation, and adds a position in the scenario file to errors found at run time, such
 * as an unknown node.
 */
async function errorsLocatedIn(file: string | undefined, source: string | undefined): Promise<typeof inMacrotask> {
  if (file === undefined) return inMacrotask;
  const { locatedInFile } = await import('../../input/files/located-in-file.js');
  return (run) =>
    inMacrotask(run).catch((error: unknown) => {
      throw locatedInFile(error, file, source ?? null);
    });
}

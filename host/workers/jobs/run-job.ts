import { UsageError, type HostServices, type Micros } from '../../../engine/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import { runLines } from '../../../analysis/report/reproduce.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import { runScenario, type RunOptions, type ScenarioRun, type Settings } from '../../../harness/index.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { isIntroductionName } from '../../../scenarios/introductions.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { pageHtml } from '../../input/files/page-html.js';
import type { LoadScenario } from '../../input/loading/load.js';
import type { Job, JobResults } from '../pool/jobs.js';
import { clockSkewNote } from './clock-skew-note.js';
import { reconciled } from './execution-mode-note.js';
import { withTrueScale } from './shortened-run.js';
import { skipSteady } from '../../../harness/timeline/skip-steady.js';
import { definedFields } from '../../../base/maps.js';
import { reportOf } from './report-of.js';
import { drawableOutputs, forLatencyPage, forPage, levelFor, type Outputs } from './run-outputs.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { openPoint } from '../../../harness/verdict/open-point.js';
import { refuseIdleSettings } from '../../../harness/check/refuse-idle-settings.js';

type RunJob = Extract<Job, { kind: 'run' }>;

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
  if (job.htmlFile !== undefined) pageHtml();
  const whole = await applySettings(loaded, job.settings);
  refuseIdleSettings(whole);
  if (job.evidenceFile !== undefined && whole.check === undefined)
    throw new UsageError('no-evidence', `--evidence needs a history check, but ${whole.name} has none`);
  const given = {
    seed: job.seed,
    host,
    ...definedFields(job, ['bug', 'online']),
  };
  const inFile = await errorsLocatedIn(whole.file, job.source);
  const shortened = job.skipsSteady === true ? await inFile(() => skipSteady(whole, given)) : undefined;
  const scenario = shortened?.scenario ?? whole;
  const settings = { ...job.settings, ...shortened?.settings };
  const page =
    scenario.history === 'measured' ? await forLatencyPage(job.htmlFile) : await forPage(scenario, job.htmlFile, host);
  const { verdictPage } =
    job.evidenceFile === undefined ? {} : await import('../../../analysis/report/html/pages/verdict-page.js');
  const outputs: Outputs = {
    ...('latencyPage' in page ? job : await inFile(() => drawableOutputs(job, scenario, given, drawnEventsMax))),
    ...page,
    ...(verdictPage && { verdictPage }),
  };
  const level = levelFor(outputs, scenario);
  const shown = await inFile(() =>
    runScenario(scenario, {
      ...given,
      host: { ...host, reached: throttled(host, (time) => progress(Math.min(1, time / scenario.until), time)) },
      trace: level,
      executionMode: level === 'states' ? 'recorded' : 'direct',
      // A trace records every choice, so that it can be replayed exactly.
      choices: { record: job.traceFile !== undefined },
    }),
  );
  const lines = runLines(job.target, job.seed, job.settings, job.bug, job.online);
  const runDirect = level === 'states' ? () => runScenario(scenario, { ...given, ...PURPOSE.verdict }) : undefined;
  const { run, notes: modeNotes } = reconciled(shown, [shortened?.violation, outputs.previewViolation], runDirect);
  // The repetition is in direct mode, so it says nothing about a run that depends on its mode.
  const notes = modeNotes.length > 0 ? modeNotes : clockSkewNote(shown, given);
  const plain = await inMacrotask(() => reportOf(run, settings, level, { ...outputs, notes }, lines));
  const told = shortened
    ? withTrueScale(plain, run, shortened, whole)
    : await withCaptions(plain, run, given, settings);
  const report = withOpenPoint(await withTriedInvariants(told, run, host));
  const repro = job.withRepro === true ? await reproOf(run, settings) : undefined;
  return repro === undefined ? report : { ...report, repro };
}

/** A run that has passed is undecided as the result of a command, if it has not tested what the scenario asks for. */
function withOpenPoint(report: RunReport): RunReport {
  const undecided =
    report.verdict === 'ok' && report.expected ? openPoint({ ...report, checked: undefined }, 'run') : undefined;
  return undecided === undefined ? report : { ...report, verdict: 'undecided', undecided, expected: false };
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
  const { reproOfWarning } = await import('../../../analysis/search/fuzz/warned-runs.js');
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

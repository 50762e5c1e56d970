import {
  readTraceEvents,
  TraceFileError,
  UsageError,
  type HostServices,
  type TraceFrame,
} from '../../../engine/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import { inMacrotask } from '../../../base/node/macrotask.js';
import { readRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import { withoutOutdatedFaults } from '../../../analysis/diagnosis/repro/outdated-faults.js';
import { EARLIER_RULES_NOTE } from '../../../analysis/report/text/earlier-rules-text.js';
import { upgradedHeader } from '../../../harness/stored/readers.js';
import { isEarlier } from '../../../harness/stored/runtime-version.js';
import {
  optionsOfTrace,
  runTrace,
  savedRunOfTrace,
  type SavedRun,
} from '../../../analysis/diagnosis/repro/run-trace.js';
import { optionsOf, runRepro, scenarioOf } from '../../../analysis/diagnosis/repro/run-repro.js';
import {
  runScenario,
  type RunOptions,
  type RunPlan,
  type Scenario,
  type ScenarioRun,
  type Settings,
} from '../../../harness/index.js';
import { planSchema } from '../../../harness/schema/schema.js';
import type { Job, JobResults } from '../pool/jobs.js';
import type { LoadScenario } from '../../input/loading/load.js';
import { locatedInFile } from '../../input/files/located-in-file.js';
import type { ReplayFacts, RunReport } from '../../../analysis/report/json/reports.js';
import { fileLines } from '../../../analysis/report/reproduce.js';
import { runWithBreakpoint } from './breakpoint.js';
import { executionModeNote, reconciled, silently } from './execution-mode-note.js';
import { reportOf, theoremNotes } from './report-of.js';
import { drawableOutputs, forPage, type Outputs } from './run-outputs.js';
import { refuseHistory } from '../../input/files/refuse-history.js';
import { scenarioOfScript } from '../../input/files/script-file.js';
import { linesOf, TextPieces } from '../../input/files/text-pieces.js';
import { isScript, storedPath } from '../../input/files/files.js';
import type { ExecutionMode } from '../../../engine/config.js';
import { differenceFrom, environmentNote } from './replay-difference.js';
import { unusedChoiceNotes } from '../../../harness/run/notes.js';
import { smallerClusterNotes } from '../../../harness/run/smaller-cluster-notes.js';
import { changedOptions, replacedSettingsNotes } from '../../../analysis/diagnosis/repro/replaced-settings.js';
import { runEvidence } from '../../../analysis/search/fixes/run-evidence.js';
import { applySettings, withLoadedSettings } from '../../input/loading/apply-settings.js';
import { warnIfRenamed } from '../../input/loading/loaded-scenarios.js';
import { withLocatedScenario } from '../../input/files/scenario-location.js';
import { fieldSettings } from '../../../harness/instances/modules-setting.js';
import { looksLikeRepro } from '../../../analysis/diagnosis/repro/file-kind.js';
import {
  changedRunNote,
  differenceFromRepro,
  missingViolationText,
  TRACE_DIFFERS,
} from '../../../analysis/diagnosis/repro/saved-run-difference.js';
import { settingsWithUnits } from '../../../harness/schema/duration-units.js';

type ReplayJob = Extract<Job, { kind: 'replay' }>;

/**
 * Replays a trace or a repro. The random choices recorded in a trace must match the run exactly and in order, whereas
 * the choices in a repro are looked up by key.
 */
export async function executeReplay(
  job: ReplayJob,
  load: LoadScenario,
  host: HostServices,
): Promise<JobResults['replay']> {
  const name = nameOf(job.file);
  const text = job.source ?? new TextPieces(job.file);
  const [beginning = ''] = text;
  if (beginning.trim() === '') throw new UsageError('replay', `${name} is empty (expected a trace or a repro)`);
  refuseHistory(name, beginning);
  const [firstLine = ''] = linesOf([beginning]);
  return firstLine.includes('splitbrain-trace') || !looksLikeRepro(beginning)
    ? replayTrace(job, text, load, host)
    : replayRepro(job, [...text].join(''), load, host);
}

/** @param choicesOf returns the choices with which a run can be repeated */
async function executed(
  { breakAt }: ReplayJob,
  host: HostServices,
  choicesOf: (run: ScenarioRun) => Outputs['choices'],
  execute: (host: HostServices) => ScenarioRun,
): Promise<ScenarioRun> {
  if (breakAt === undefined) return inMacrotask(() => execute(host));
  const { explainForPage } = await import('./explain-for-page.js');
  return inMacrotask(() =>
    runWithBreakpoint(
      breakAt,
      host,
      execute,
      (run) => explainForPage(run, choicesOf(run) ?? {}, host, true).explanation,
    ),
  );
}

/** Returns the command that replays the job's file again, unless that is standard input or stays with the sender. */
function replayCommand({ file, settings, isExport }: ReplayJob): string | undefined {
  return file === '-' || isExport === true ? undefined : fileLines(file, settings).reproduce;
}

/** Returns a file's name for use in messages. */
function nameOf(file: string): string {
  return file === '-' ? 'standard input' : file;
}

async function replayTrace(
  job: ReplayJob,
  text: Iterable<string>,
  load: LoadScenario,
  host: HostServices,
): Promise<ReplayFacts> {
  const name = nameOf(job.file);
  if (job.settings !== undefined)
    throw new UsageError('replay', `--set applies only to a repro, but ${name} is a trace`, 'use run with its seed');
  const trace = inFile(name, () => readTraceEvents(linesOf(text), () => {}));
  const { footer } = trace;
  const header = upgradedHeader({ ...trace.header, settings: settingsWithUnits(trace.header.settings) });
  refuseRealTime(trace, job.file);
  const located = withLocatedScenario(header, job.file);
  const known = await scenarioNamedIn(name, located, load);
  const scenario = header.plan === undefined ? known : scenarioOf(known, { plan: header.plan as RunPlan });
  const common = { ...optionsOfTrace(trace), host };
  const page = await forPage(scenario, job.htmlFile, host, located.settings, replayCommand(job));
  const outputs = await inMacrotask(() => withFileErrors(name, null, () => drawableOutputs(job, scenario, common)));
  const options = { ...outputLevel(outputs), choices: { record: job.traceFile !== undefined } };
  let mismatch: string | null = null;
  const choicesOf = (shown: ScenarioRun): SavedRun => silently(() => savedRunOfTrace(shown, trace, { host }));
  const run = await executed(job, host, choicesOf, (services) => {
    const replayed = withFileErrors(name, null, () => runTrace(scenario, trace, { ...options, host: services }));
    ({ mismatch } = replayed);
    return replayed.run;
  });
  const isSame = mismatch === null && run.result.digest === footer.digest;
  const difference = isSame ? null : differenceFrom(trace, text, run, mismatch);
  const notes =
    options.executionMode === 'direct'
      ? []
      : executionModeNote(run, () => runScenario(scenario, { ...common, ...PURPOSE.verdict }));
  const chosen = outputs.htmlFile === undefined ? {} : { choices: await inMacrotask(() => choicesOf(run)) };
  const written = { ...outputs, ...page, ...chosen, notes, difference: traceNotice(difference) };
  return {
    file: job.file,
    of: 'trace',
    same: difference === null,
    difference,
    failure: null,
    digest: run.result.digest,
    recorded: footer.digest,
    ...(isEarlier(header) && { earlierRules: true }),
    run: await inMacrotask(() => reportOf(run, header.settings, options.trace, written, fileLines(job.file))),
  };
}

function traceNotice(difference: string | null): string | undefined {
  return difference === null ? undefined : `${TRACE_DIFFERS}: ${difference}`;
}

/** The page has its own notice for earlier rules, and a --set is meant to change the run. */
function reproNotice({ settings }: ReplayJob, repro: Repro, run: ScenarioRun): string | undefined {
  return isEarlier(repro) || settings !== undefined ? undefined : differenceFromRepro(repro, run, run.result.digest);
}

function refuseRealTime({ header }: TraceFrame, file: string): void {
  if (header.realTime === true) {
    const message = `cannot replay ${nameOf(file)}: its nodes ran as child processes in real time, not from a seed`;
    throw new UsageError('real-time', message, `to view the recording, use: ${fileLines(file).look}`);
  }
}

interface LoadedRepro {
  readonly repro: Repro;
  /** The scenario without the repro's plan. */
  readonly known: Scenario;
  readonly scenario: Scenario;
  readonly notes: readonly string[];
}

/** A repro's own `bug` takes precedence over its scenario's, so it must yield to a setting of that field. */
function withMoreSettings(repro: Repro, settings: Settings): Repro {
  const { bug: _, ...withoutBug } = repro;
  return { ...('bug' in settings ? withoutBug : repro), settings: { ...repro.settings, ...settings } };
}

/**
 * Reads a repro, adds `settings` to its own, and loads its scenario.
 *
 * @param maySearch if true, the repro of a failure loses its faults on unknown messages instead of being refused
 */
export async function loadRepro(
  file: string,
  text: string,
  settings: Settings | undefined,
  load: LoadScenario,
  maySearch = false,
): Promise<LoadedRepro> {
  const name = nameOf(file);
  const stored = withLocatedScenario(readRepro(text, name), file);
  const given = settings === undefined ? stored : withMoreSettings(stored, settings);
  const known = await scenarioNamedIn(name, given, load);
  const isLenient = maySearch && given.property !== undefined;
  const { repro, notes } = isLenient
    ? withFileErrors(name, text, () => withoutOutdatedFaults(known, given))
    : { repro: given, notes: [] };
  const scenario = withFileErrors(name, text, () => scenarioOf(known, repro));
  if (settings === undefined || repro.plan === undefined) return { repro, known, scenario, notes };
  // A plan replaces fields such as `options`, so the settings of those fields must change the plan.
  const changed = (await withLoadedSettings(scenario, fieldSettings(settings))).input as Readonly<
    Record<string, unknown>
  >;
  const fields = Object.keys(planSchema.shape).filter(
    (field) => field !== 'parts' && Object.keys(settings).some((key) => `${key}.`.startsWith(`${field}.`)),
  );
  const plan = { ...repro.plan, ...Object.fromEntries(fields.map((field) => [field, changed[field]])) };
  return { repro: { ...repro, plan }, known, scenario: scenarioOf(known, { plan }), notes };
}

async function replayRepro(
  job: ReplayJob,
  text: string,
  load: LoadScenario,
  host: HostServices,
): Promise<JobResults['replay']> {
  const name = nameOf(job.file);
  const loaded = await loadRepro(job.file, text, job.settings, load, job.maySearch);
  const { repro, known, scenario } = loaded;
  const common = { ...optionsOf(repro), host };
  const page = await forPage(scenario, job.htmlFile, host, repro.settings, replayCommand(job));
  const outputs = await inMacrotask(() => withFileErrors(name, text, () => drawableOutputs(job, scenario, common)));
  // If a trace is being written, record every random choice, so that the trace can be replayed exactly.
  const options = { host, ...outputLevel(outputs), choices: { record: job.traceFile !== undefined } };
  const replayed = await executed(
    job,
    host,
    () => repro,
    (services) => withFileErrors(name, text, () => runRepro(known, repro, { ...options, host: services })),
  );
  const runDirect =
    options.executionMode === 'direct' ? undefined : () => runRepro(known, repro, { host, ...PURPOSE.verdict });
  const { run, notes } = reconciled(replayed, [outputs.previewViolation], runDirect);
  const failure = failureIn(run, repro);
  const shown = repro.property === undefined || failure === 'there';
  const changes = run.result.digest === repro.digest ? [] : environmentNote(repro.recordedWith, run);
  // Another verdict, or a --set, already shows that the run has changed.
  if (shown && job.settings === undefined) changes.unshift(...changedRunNote(repro.digest, run.result.digest));
  if (run.verdict === 'violation' || run.warnings.length > 0) {
    const changed = changedOptions(known, scenario).map((option) => `the repro has the ${option}`);
    changes.push(...changed, ...replacedSettingsNotes(known, scenario));
  }
  const written = {
    ...outputs,
    ...page,
    choices: repro,
    difference: reproNotice(job, repro, run),
    notes: [
      ...(isEarlier(repro) ? [EARLIER_RULES_NOTE] : []),
      ...loaded.notes,
      ...excuseNotes(run),
      ...changes,
      ...notes,
    ],
  };
  const report = await inMacrotask(() =>
    reportOf(run, repro.settings ?? {}, options.trace, written, fileLines(job.file, job.settings)),
  );
  const needsSearch = job.maySearch === true && failure === 'gone' && repro.property !== undefined;
  const details = [...unusedChoiceNotes(run.result), ...(needsSearch ? smallerClusterNotes(run.scenario) : [])];
  const omitted = new Set(job.isBrief === true ? details : []);
  return {
    file: job.file,
    of: 'repro',
    same: shown,
    difference: shown ? null : missingViolationText(repro.property!, run),
    ...(failure === 'gone' && !needsSearch ? await resultOfPass(loaded, run, host) : { failure }),
    digest: run.result.digest,
    recorded: repro.digest ?? null,
    ...(isEarlier(repro) && { earlierRules: true }),
    run: {
      ...report,
      ...(await storyOfTheorem(run, common)),
      origin: originOf(repro),
      notes: report.notes.filter((note) => !omitted.has(note)),
    },
    ...(needsSearch && {
      searchFrom: { ...repro, settings: repro.settings ?? {} },
    }),
  };
}

/** A violation that no protocol can avoid has no faulty line to show, so its report has the run's captions instead. */
async function storyOfTheorem(run: ScenarioRun, options: RunOptions): Promise<Pick<RunReport, 'captions'>> {
  if (theoremNotes(run).length === 0) return {};
  const { introductionCaptions } = await import('./introduction-captions.js');
  return introductionCaptions(run, options);
}

/**
 * Determines whether a repro's failure still occurs. A violation of the property that the repro names always counts.
 * Any other violation counts only if the scenario does not expect it.
 */
function failureIn(run: ScenarioRun, repro: Repro): ReplayFacts['failure'] {
  const { property } = repro;
  if (run.verdict === 'undecided') return null;
  if (lacksExpectedViolation(run, repro)) return 'there';
  if (run.violations.some((violation) => violation.property === property)) return 'there';
  if (run.verdict === 'ok' || run.expected) return 'gone';
  return property === undefined ? 'there' : 'another';
}

/** Returns true if the repro is a plain run of its scenario, which `run` fails because a violation does not occur. */
function lacksExpectedViolation(run: ScenarioRun, repro: Repro): boolean {
  const isVariation = (repro.property ?? repro.plan) !== undefined || Object.keys(run.added).length > 0;
  const isOutdated = isEarlier(repro) && repro.digest !== run.result.digest;
  return run.verdict === 'ok' && !run.expected && !isVariation && !isOutdated;
}

function excuseNotes({ excuses = [] }: ScenarioRun): string[] {
  return excuses.map(
    ({ check, reason }) => `the saved run was repeated with milder faults or load; not checked: ${check}: ${reason}`,
  );
}

async function resultOfPass(
  { known, repro }: LoadedRepro,
  run: ScenarioRun,
  host: HostServices,
): Promise<Pick<ReplayFacts, 'failure' | 'notChecked'>> {
  const { isChecked, notChecked: ofRun } = runEvidence(known, repro, run);
  const { gapsOfSharedModules } = await import('./outside-state-job.js');
  const notChecked = [...ofRun, ...(await gapsOfSharedModules(known, repro, host))];
  // A passing run that repeats exactly has no failure that other rules could hide.
  const isUnchanged = repro.property === undefined && repro.digest === run.result.digest;
  const isConclusive = isChecked && (isUnchanged || !isEarlier(repro));
  return { failure: isConclusive ? 'gone' : null, ...(notChecked.length > 0 && { notChecked }) };
}

function outputLevel({ htmlFile, traceLevel }: Outputs): { trace: 'events' | 'states'; executionMode: ExecutionMode } {
  const hasStates = htmlFile !== undefined || traceLevel === 'states';
  return hasStates ? { trace: 'states', executionMode: 'recorded' } : { trace: 'events', executionMode: 'direct' };
}

async function scenarioNamedIn(
  name: string,
  saved: Pick<Repro, 'scenario' | 'file' | 'settings'>,
  load: LoadScenario,
): Promise<Scenario> {
  const target = saved.file ?? saved.scenario;
  try {
    const loaded = isScript(target) ? await scenarioOfScript(storedPath(target), load) : await load(target);
    if (loaded.kind === 'experiment') throw new UsageError('replay', `${target} is an experiment, which has no traces`);
    const scenario = await applySettings(loaded, saved.settings ?? {});
    warnIfRenamed(saved, scenario);
    return scenario;
  } catch (error) {
    throw locatedInFile(error, name, null);
  }
}

/** Attributes errors that surface only during the run, such as an unknown node or bug, to the input file. */
function withFileErrors<T>(file: string, text: string | null, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw locatedInFile(error, file, text);
  }
}

function inFile<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof TraceFileError) {
      const rest = error.message.replace(/^line \d+: /, '');
      throw new UsageError(error.code, `${file}:${error.line}:1: ${rest}`, error.hint);
    }
    if (error instanceof UsageError) throw new UsageError(error.code, `${file}: ${error.message}`, error.hint);
    throw error;
  }
}

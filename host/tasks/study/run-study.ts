import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { FigureTable } from '../../../analysis/report/html/figure-table.js';
import type {
  OmittedInput,
  StudyFailure,
  StudyMetric,
  StudyThreshold,
  StudyTrace,
  StudyWarning,
} from '../../../analysis/report/json/study-report.js';
import { VERSION } from '../../../harness/version.js';
import { inheritPrivacy } from '../../../base/node/private-output.js';
import { checkArgument, rules } from '../check-options.js';
import { readText, shown } from '../../input/files/files.js';
import { removeOutput, writeOutput } from '../../output/write-output.js';
import { buildId } from '../../input/loading/build-id.js';
import { codeVersion } from '../../input/loading/code-version.js';
import { changedFiles } from '../../input/loading/file-reads.js';
import { programFiles } from '../../input/loading/program-files.js';
import { onCluster, runTask, type Task, type TaskOptions } from '../task.js';
import { logExcerpts, type Excerpts } from './artifact/log-excerpts.js';
import { seriesExcerpts } from './artifact/series-excerpts.js';
import { artifactWarnings, repeatPage } from './artifact/repeat-page.js';
import { namedFiles, studySources } from './artifact/study-sources.js';
import { earlierCopies, writeArtifact, type StudyArtifact } from './artifact/write-artifact.js';
import { differencesCsv, withDifferences } from './differences.js';
import { causeOf, failureOf, isRunError } from './failed-runs.js';
import { figureFiles, FIGURES_FOLDER } from './figure-files.js';
import { figuresCsv, sumUpFigures } from './figures.js';
import { loadWarnings } from './load-warnings.js';
import type { Measured } from './measured.js';
import { checkPartsExist } from './part-metrics.js';
import { readStudy, sourceOf, type Study } from './plan.js';
import { metricsOf, runsCsv, sumUp, tableCsv, type Summed } from './results.js';
import { runMissing, type Run } from './run-missing.js';
import { runWarnings } from './run-warnings.js';
import { SavedRuns, type RunsHeader } from './saved-runs.js';
import { scenarioTitles } from './scenario-titles.js';
import { seedWarnings } from './seeds/seed-warnings.js';
import { serviceWarnings } from './service-warnings.js';
import { checkStudyFolder, identityOf } from './study-folder.js';
import { withMatchedFiles } from './trace-patterns.js';
import { hiddenOutageWarnings, ownThresholds, withCommonThresholds, type OwnThresholds } from './study-thresholds.js';
import { markWarnings } from './time-until.js';
import { violationWarnings } from './violation-warnings.js';
import type { TraceScenarios } from './fleet/trace-scenarios.js';
import { studyOutcome } from './study-outcome.js';
import type { RunVerdict } from '../../../harness/index.js';

/** Options for {@link runStudy}. */
export interface StudyOptions extends TaskOptions {
  /** The output folder. Default: the study file's path without its extension. */
  readonly out?: string;
}

/** The results of a study. */
export interface StudyResult {
  readonly name: string;
  /** The outcome. If a configuration makes it `undecided`, a warning of that kind has the reason. */
  readonly verdict: RunVerdict;
  /** The number of seeds per configuration. */
  readonly seeds: number;
  /** The failure trace that the protocols faced, if the study names one. */
  readonly trace?: StudyTrace;
  /** The length above which a silence was an outage, in all configurations. Absent if none has requests. */
  readonly threshold?: StudyThreshold;
  /** The metrics of the scenarios, including the entries in `timeUntil` and `metrics`, each with a description. */
  readonly metrics: readonly StudyMetric[];
  /**
   * One entry per scenario and combination of settings, with the mean and 95% confidence interval of each metric, and with its
   * differences from the first variant.
   */
  readonly scenarios: readonly Summed[];
  /** One entry per experiment, comparing each of its metrics with the published or predicted value. */
  readonly experiments: readonly FigureTable[];
  /** Differences in offered load between the configurations, marks that did not occur, and misleading availability. */
  readonly warnings: readonly StudyWarning[];
  /** The runs that hung, crashed or could not be loaded. No estimate includes them, and resuming tries them again. */
  readonly failures: readonly StudyFailure[];
  /** The number of runs that were reused from an earlier attempt. */
  readonly resumed: number;
  /**
   * The paths of the files written: the tables, the manifest, the page, the SVG figures and the instructions for repeating the
   * study. The manifest lists the copies of the inputs. Empty if the study was interrupted.
   */
  readonly files: readonly string[];
  /** The entries of the study's key `include`. Absent if there are none. */
  readonly include?: readonly string[];
  /** The inputs that were not copied to the output folder. Absent if there are none. */
  readonly omittedInputs?: readonly OmittedInput[];
  /** True if the signal was aborted. The results then cover only the runs that finished. */
  readonly interrupted: boolean;
}

/**
 * Runs the study described in a YAML file, and writes its tables, figures, manifest and page, and copies its inputs. Runs that are already
 * in the output folder are reused, so calling this function again resumes an interrupted study. A run that fails is
 * reported in the result, and does not affect the others.
 *
 * @throws UsageError if the study or an option is invalid, no configuration is valid, or the output folder contains other
 *   files, or runs from different scenario files
 */
export function runStudy(file: string, options: StudyOptions = {}): Promise<StudyResult> {
  return runTask(options, { out: rules.string }, async (task) => {
    checkArgument('file', file, rules.string);
    const text = readText(file);
    const written = readStudy(text, shown(file), (warning) => task.log(`splitbrain: warning: ${warning}`));
    const planned = withMatchedFiles(written, file);
    const out = options.out ?? file.replace(/\.\w+$/, '');
    const folder = out === file ? `${file}-results` : out;
    const identity = identityOf(planned.name, file);
    checkStudyFolder(folder, identity);
    inheritPrivacyOfInputs(planned, file);
    const copies = earlierCopies(folder);
    const replay =
      planned.tracePlans.length === 0
        ? undefined
        : await (await import('./fleet/trace-scenarios.js')).writeTraceScenarios(planned, file, folder, task);
    const placed = { ...planned, ...(replay && { replays: replay.replays }) };
    const parts = placed.partMetrics.length > 0 ? await partsOf(placed, task) : undefined;
    if (parts !== undefined) checkPartsExist(placed.partMetrics, parts);
    const thresholds = await ownThresholds(placed, task);
    const study = withCommonThresholds(placed, thresholds);
    const { header, programs } = await headerOf(study, task);
    const saved = new SavedRuns(folder, study, task.log);
    const earlier = saved.resume({ ...header, study: identity });
    const runs = [...earlier, ...(await runMissing(study, earlier, saved, onCluster(task)))];
    runs.sort((a, b) => a.configuration - b.configuration || a.seed - b.seed);
    const measured = runs.filter((run) => 'verdict' in run);
    const failed = runs.filter((run) => 'error' in run);
    if (measured.length === 0 && failed.length > 0 && failed.every(({ error }) => causeOf(error) === 'input'))
      throw failed[0]!.error;

    const summed = withDifferences(study, measured, sumUp(study, measured, failed));
    const ends = {
      // An experiment whose runs all failed has no table, which would read as "0 of 0 within tolerance".
      experiments: sumUpFigures(study, measured).filter(({ rows }) => rows.length > 0 || failed.length === 0),
      failures: failed.map((run) => failureOf(study, run)),
    };
    const { verdict, undecided } = studyOutcome(study, measured, ends, task.signal.aborted);
    const results = {
      ...(replay && { trace: replay.summary }),
      ...thresholdOf(study),
      metrics: metricsOf(study, measured),
      scenarios: summed,
      ...ends,
      warnings: [...undecided, ...warningsOf(study, measured, summed, thresholds)],
    };
    const { version, build, scenarios } = header;
    const checksums = { [study.name]: createHash('sha256').update(text).digest('hex'), ...scenarios };
    const finished = { name: study.name, verdict, seeds: study.seeds, ...results, resumed: earlier.length };
    if (task.signal.aborted) return { ...finished, files: [], interrupted: true };
    const sources = studySources(study, file, programs, saved.reads, await excerptsOf(study, file, replay));
    const changed = changedFiles(saved.reads);
    const { artifact, omittedInputs } = writeArtifact(sources, folder, copies);
    for (const warning of artifactWarnings(sources, changed)) task.log(warning);
    const inputs = { version, build, node: process.version, checksums, artifact };
    const files = await writeResults(study, inputs, folder, runs, results, replay?.lanes ?? []);
    const include = study.include.map(({ path }) => path);
    const copying = { ...(include.length > 0 && { include }), ...(omittedInputs.length > 0 && { omittedInputs }) };
    return { ...finished, files, ...copying, interrupted: false };
  });
}

async function excerptsOf(study: Study, file: string, replay: TraceScenarios | undefined): Promise<Excerpts> {
  const series = seriesExcerpts(namedFiles(study, file).scenarios);
  return new Map([...series, ...(await logExcerpts(replay?.logUses ?? []))]);
}

function thresholdOf({ measuring: { outageAfter, thresholds } }: Study): Pick<StudyResult, 'threshold'> {
  if (outageAfter !== undefined) return { threshold: { outageAfter, partOutageAfter: outageAfter, isDefault: false } };
  return thresholds === undefined ? {} : { threshold: { ...thresholds, isDefault: true } };
}

function warningsOf(
  study: Study,
  measured: readonly Measured[],
  summed: readonly Summed[],
  thresholds: OwnThresholds,
): StudyWarning[] {
  return [
    ...loadWarnings(study, measured),
    ...markWarnings(study, measured),
    ...violationWarnings(study, measured),
    ...runWarnings(study, measured),
    ...serviceWarnings(study, measured, summed),
    ...hiddenOutageWarnings(study, measured, thresholds),
    ...seedWarnings(study, measured),
  ];
}

/** The scenarios of a trace quote its log, and are written before any run. */
function inheritPrivacyOfInputs(study: Study, file: string): void {
  for (const input of Object.values(namedFiles(study, file)).flat())
    if (existsSync(input)) inheritPrivacy(statSync(input));
}

/** Returns undefined for an error that the runs themselves will report. */
function leaveToRuns(error: unknown): undefined {
  if (!isRunError(error)) throw error;
}

/** Returns the names of the parts of all configurations, or undefined if one of them cannot be loaded. */
async function partsOf(study: Study, { executor }: Task): Promise<string[] | undefined> {
  const names = new Set<string>();
  for (const [configuration, { kind }] of study.configurations.entries()) {
    if (kind !== 'scenario') continue;
    const found = await executor
      .submit({ kind: 'part-names', ...sourceOf(study, configuration, 1) })
      .catch(leaveToRuns);
    if (found === undefined) return undefined;
    for (const name of found) names.add(name);
  }
  return [...names];
}

interface Inputs extends Pick<RunsHeader, 'version' | 'build'> {
  readonly node: string;
  /** SHA-256 hashes of the study file and of any scenario files. */
  readonly checksums: Readonly<Record<string, string>>;
  readonly artifact: StudyArtifact;
}

/** Also returns the files of the scenarios' programs. */
async function headerOf(
  { configurations, tracePlans, paths }: Study,
  { executor }: Task,
): Promise<{ readonly header: Omit<RunsHeader, 'study'>; readonly programs: readonly string[] }> {
  const allPrograms: string[] = [];
  const scenarios: Record<string, string> = {};
  // Each saved run of a trace has the version of its scenario, so that a changed trace repeats the runs.
  for (const scenario of new Set(configurations.slice(tracePlans.length).map(({ scenario }) => scenario))) {
    const path = paths.get(scenario) ?? scenario;
    const programs = await programFiles(path, executor).catch(leaveToRuns);
    const version = programs && codeVersion(path, programs);
    if (version !== undefined) scenarios[shown(scenario)] = version;
    allPrograms.push(...(programs ?? []));
  }
  return { header: { version: VERSION, build: buildId(), scenarios }, programs: allPrograms };
}

async function writeResults(
  study: Study,
  inputs: Inputs,
  folder: string,
  runs: readonly Run[],
  results: Pick<StudyResult, 'trace' | 'threshold' | 'metrics' | 'scenarios' | 'experiments' | 'warnings' | 'failures'>,
  lanes: TraceScenarios['lanes'],
): Promise<readonly string[]> {
  const { trace, threshold, metrics, scenarios: summed, experiments: figures, warnings, failures } = results;
  const measured = runs.filter((run) => 'verdict' in run);
  const { studyPage } = await import('../../../analysis/report/html/pages/study-page.js');
  const { studyFigures } = await import('../../../analysis/report/html/study-figures/study-figures.js');
  const { pictureText } = await import('../../../analysis/report/html/picture.js');
  const { firstRunsOf, servicesOfRuns, timersOfRuns } = await import('./services-of-runs.js');
  const titles = scenarioTitles(study, measured);
  const titled = <Row extends { readonly scenario: string }>(rows: readonly Row[]): Row[] =>
    rows.map((row) => ({ ...row, title: titles.get(row.scenario) }));
  const plots = studyFigures({
    seeds: study.seeds,
    metrics,
    rows: titled(summed),
    services: titled(servicesOfRuns(study, measured, lanes)),
    firstRuns: titled(firstRunsOf(study, measured)),
    timers: titled(timersOfRuns(study, measured)),
    experiments: figures,
    traceLength: trace?.length,
    threshold,
    warnings,
  });
  const digest = createHash('sha256');
  for (const one of measured) digest.update(one.digest);
  const manifest = {
    name: study.name,
    ...inputs,
    trace,
    threshold,
    seeds: study.seeds,
    runs: measured.length,
    digest: digest.digest('hex'),
    warnings,
    failures,
  };
  const parts: Readonly<Record<string, Iterable<string>>> = {
    ...(summed.length === 0 ? {} : { 'table.csv': tableCsv(study, summed, measured) }),
    ...(summed.some(({ difference }) => difference) && { 'differences.csv': differencesCsv(summed) }),
    ...(figures.length === 0 ? {} : { 'figures.csv': figuresCsv(figures) }),
    'runs.csv': runsCsv(study, runs),
    'manifest.json': [`${JSON.stringify(manifest, null, 2)}\n`],
    'REPEAT.md': [repeatPage(manifest, inputs.artifact)],
    'index.html': [studyPage({ ...manifest, metrics, rows: summed, figures, plots })],
    ...Object.fromEntries(plots.map(({ name, svg }) => [join(FIGURES_FOLDER, `${name}.svg`), [pictureText(svg)]])),
  };
  for (const figure of figureFiles(folder)) if (!(figure in parts)) removeOutput(join(folder, figure), 'study');
  for (const [name, pieces] of Object.entries(parts)) writeOutput(join(folder, name), pieces, { kind: 'study' });
  return Object.keys(parts).map((name) => shown(join(folder, name)));
}

import { deflateRawSync } from 'node:zlib';
import { evidenceData, type EvidenceData } from '../../../checkers/index.js';
import {
  UsageError,
  writeTrace,
  type History,
  type HostServices,
  type TraceLevel,
  type Violation,
} from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { embedLongRun, type PageRecord } from '../../../analysis/report/embed/embed-run.js';
import type { LatencyPageProps } from '../../../analysis/report/html/pages/latency-page.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import { measuredParts } from '../../../analysis/report/model/parts.js';
import { grouped } from '../../../analysis/report/text/layout.js';
import {
  traceFooter,
  traceHeader,
  type RunOptions,
  type Scenario,
  type ScenarioRun,
  type Settings,
} from '../../../harness/index.js';
import { wholeViewFor } from '../../../harness/history/check-view.js';
import { historyCheckOf } from '../../../harness/history/history-checks.js';
import { withRunNote } from '../../../harness/history/write-run-note.js';
import { needsQuietPeriod } from '../../../harness/description/final-reads.js';
import { previewRun } from '../../../harness/run/run.js';
import { traceLayout } from '../../../harness/run/trace-layout.js';
import { modelOf } from '../../../harness/schema/scenario.js';
import type { PageParts } from '../../../analysis/search/fuzz/page-parts.js';
import type { SavedRun } from '../../../analysis/diagnosis/repro/run-trace.js';
import { withLineEnds } from '../../input/files/files.js';
import { writeOutput } from '../../output/write-output.js';
import { secretMask, withoutSecrets } from '../secret-settings.js';
import { writeHistoryFile } from '../../input/files/history-file.js';
import { pageHtml, verdictProgram } from '../../input/files/page-html.js';
import type { RunOutputs } from '../pool/jobs.js';
import { nemesisOf, withNemesis } from './nemesis.js';
import { violationInStep } from '../../../harness/verdict/unrepeated.js';
import { settingFiles } from '../../../harness/protocol-settings.js';

/**
 * The maximum number of events in the visualizer. Each event adds about 35 bytes to the page, and at this limit a
 * browser needs 20 seconds and 2 GB to open it.
 */
const DRAWN_EVENTS_MAX = 2_500_000;

export interface Outputs extends RunOutputs {
  readonly evidenceFile?: string | undefined;
  /** Returns the data that the visualizer needs in addition to the events. Used with `htmlFile`. */
  readonly partsOf?: (
    run: ScenarioRun,
    settings: Settings,
    choices: Outputs['choices'],
  ) => PageParts & Pick<PageRecord, 'own' | 'readOnly' | 'narration'>;
  /** Renders a page with only the latency plots. Used with `htmlFile`, as an alternative to `partsOf`. */
  readonly latencyPage?: (props: LatencyPageProps) => string;
  /** Renders the HTML report that is written to `evidenceFile`. */
  readonly verdictPage?: (data: EvidenceData, program: string) => string;
  /** The overridden choices and the recorded result, if the run comes from a repro or a trace. */
  readonly choices?: SavedRun;
  /** Whether to report where the slowest requests spent their time. */
  readonly slowest?: boolean;
  /** Whether the user has asked for all console output. */
  readonly logs?: boolean;
  /** Warnings about output files that were skipped before the run started. */
  readonly notWritten?: readonly string[];
  /** The violation in the run that has counted the events for `htmlFile`. */
  readonly previewViolation?: Violation | undefined;
  /** The time at which the page opens on the Stage, unless the run has failed by then. */
  readonly opensAt?: number;
  /** The sentence with which the page says that the run differs from the file that was replayed. */
  readonly difference?: string | undefined;
  /** Notes to add to the report. */
  readonly notes?: readonly string[];
}

/** Loads the code for HTML output on demand, and bundles a user's scenario for the browser. */
export async function forPage(
  { file, protocol }: Scenario,
  htmlFile: string | undefined,
  host: HostServices,
  given: Settings = {},
  replay?: string,
): Promise<Pick<Outputs, 'partsOf'>> {
  if (htmlFile === undefined) return {};
  const { pageParts } = await import('../../../analysis/search/fuzz/page-parts.js');
  const { recordNarration } = await import('../../../analysis/report/model/captions/record-narration.js');
  const isBuiltIn = file === undefined && settingFiles(given).length === 0;
  const bundler =
    isBuiltIn || !nodeKindOf(protocol).runsInBrowser ? undefined : await import('../../input/loading/own-program.js');
  const own = bundler?.programOfRun(file, given);
  const readOnly = own === undefined ? bundler?.whyNoProgram(file, given) : undefined;
  const { explainForPage } = await import('./explain-for-page.js');
  const isLive = nodeKindOf(protocol).runsInBrowser && (isBuiltIn || own !== undefined);
  return {
    partsOf: (run, settings, choices) => ({
      ...pageParts(run, settings, choices),
      ...recordNarration(run),
      ...(own === undefined ? {} : { own }),
      ...(readOnly === undefined ? {} : { readOnly }),
      ...(replay === undefined ? {} : { replay }),
      ...explainForPage(run, choices ?? {}, host, isLive),
    }),
  };
}

/** If the scenario sets `history: measured`, the HTML output shows latency plots instead of individual events. */
export async function forLatencyPage(htmlFile: string | undefined): Promise<Pick<Outputs, 'latencyPage'>> {
  return htmlFile === undefined ? {} : import('../../../analysis/report/html/pages/latency-page.js');
}

/** Drops the HTML output if the run is too large for it. The user is warned up front, and the run still goes ahead. */
export function drawableOutputs(
  outputs: Outputs,
  scenario: Scenario,
  options: RunOptions,
  eventsMax = DRAWN_EVENTS_MAX,
): Outputs {
  const { htmlFile, ...others } = outputs;
  if (htmlFile === undefined) return outputs;
  const preview = previewRun(scenario, options, eventsMax);
  // The final checks of a repro may be waived.
  const isRepro = options.requireChecks === false;
  const previewViolation = isRepro ? violationInStep(preview) : preview.violations[0];
  if (preview.events < eventsMax) return { ...outputs, previewViolation };
  const why = `the run has more than ${grouped(eventsMax)} events, too many for the visualizer: shorten it (--set until=…), or plot its latencies (--set history=measured)`;
  return { ...others, previewViolation, notWritten: [warn(`cannot write ${htmlFile}: ${why}`)] };
}

/** Warns immediately about an output file, since the report may be printed much later. */
function warn(message: string): string {
  process.stderr.write(`splitbrain: ${message}\n`);
  return message;
}

export function levelFor(
  { traceFile, historyFile, htmlFile, evidenceFile, latencyPage, slowest, logs, traceLevel }: Outputs,
  { history }: Scenario,
): TraceLevel {
  // Avoid recording a trace, whose size grows with the run.
  if (history === 'measured' && (traceFile ?? historyFile) === undefined && slowest !== true && logs !== true)
    return 'off';
  const isDrawn = htmlFile !== undefined && latencyPage === undefined;
  return isDrawn || evidenceFile !== undefined || traceLevel === 'states' ? 'states' : 'events';
}

function readOnlyNote(protocol: Scenario['protocol']): { readonly readOnly?: string } {
  const { name, runsInBrowser } = nodeKindOf(protocol);
  const readOnly =
    `A browser cannot run ${name}, so this is a recording: you can step through it, but not inject faults or try other ` +
    'seeds. To change the run, edit the scenario or the repro, or choose another --seed, and open it again.';
  return runsInBrowser ? {} : { readOnly };
}

export function writeOutputs(
  run: ScenarioRun,
  settings: Settings,
  level: TraceLevel,
  outputs: Outputs,
  reproduce: string,
): Pick<RunReport, 'files' | 'notWritten'> {
  const header = traceHeader(run, settings, level);
  const footer = traceFooter(run);
  const mask = secretMask(settings);
  const files: string[] = [];
  const notWritten = [...(outputs.notWritten ?? [])];
  // A write error must not lose the result, which may have taken a long time to compute.
  const attempt = (file: string | undefined, write: (file: string) => void): void => {
    if (file === undefined) return;
    try {
      write(file);
      files.push(file);
    } catch (error) {
      // The output exceeded the maximum string length.
      const tooLong = error instanceof RangeError;
      if (!tooLong && !(error instanceof UsageError)) throw error;
      notWritten.push(warn(tooLong ? `cannot write ${file}: it is too large` : error.message));
    }
  };
  attempt(outputs.traceFile, (file) => {
    const lines = writeTrace(header, run.result.trace!.events(), run.result.choices, footer);
    writeOutput(file, withLineEnds(lines), { kind: 'trace' });
  });
  attempt(outputs.historyFile, (file) => writeHistoryFile(file, withoutSecrets(historyOfRun(run), settings)));
  attempt(outputs.evidenceFile, (file) =>
    writeOutput(file, [mask(outputs.verdictPage!(evidenceOfRun(run), verdictProgram()))], { kind: 'evidence' }),
  );
  attempt(outputs.htmlFile, (file) => {
    if (outputs.latencyPage !== undefined) {
      writeOutput(file, [mask(outputs.latencyPage(latenciesOfRun(run, reproduce)))], { kind: 'run page' });
      return;
    }
    // The visualizer reconstructs the history from the events.
    const parts = outputs.partsOf!(run, settings, outputs.choices);
    const readOnly = readOnlyNote(run.scenario.protocol);
    const { opensAt = Infinity, difference } = outputs;
    const opening = opensAt <= run.result.virtualTime && { opensWith: { view: 'stage', at: opensAt } };
    const record = {
      header,
      events: run.result.trace!.events(),
      footer,
      ...(outputs.isExport !== true && { reproduce }),
      difference,
      ...parts,
      ...readOnly,
      ...opening,
    };
    const pack = (text: string): string => deflateRawSync(mask(text)).toString('base64');
    writeOutput(file, mapped(embedLongRun(pageHtml(), record, pack), mask), { kind: 'run page' });
  });
  if (files.length > 0 && nodeKindOf(run.scenario.protocol).recordedStates !== undefined)
    warn(`do not share or commit ${files.join(', ')}: the run has the credentials and data of your recorded tests`);
  return notWritten.length === 0 ? { files } : { files, notWritten };
}

function* mapped(pieces: Iterable<string>, change: (piece: string) => string): Generator<string> {
  for (const piece of pieces) yield change(piece);
}

function historyOfRun({ scenario, result }: ScenarioRun): History {
  const events = withNemesis(result.history, nemesisOf(result.trace!.events(), result.struckFaults));
  const check = historyCheckOf(scenario);
  return withRunNote(events, { check, result, needsQuietPeriod: needsQuietPeriod(scenario) });
}

function latenciesOfRun({ scenario, seed, result }: ScenarioRun, reproduce: string): LatencyPageProps {
  return {
    title: `${scenario.name}, seed ${seed}`,
    summary: scenario.summary,
    until: result.virtualTime,
    latencies: result.latencies,
    faults: result.struckFaults.map(({ at = 0, for: duration }) => ({ from: at, to: at + (duration ?? 0) })),
    parts: measuredParts(traceLayout(scenario), result.parts),
    reproduce,
  };
}

/** Collects the data for `--evidence`: the client history, annotated with faults and leadership periods. */
function evidenceOfRun({ scenario, judgement, result }: ScenarioRun): EvidenceData {
  const check = historyCheckOf(scenario);
  return evidenceData({
    history: check === undefined ? result.history : wholeViewFor(check, result.history),
    nemesis: nemesisOf(result.trace!.events()),
    model: modelOf(scenario) ?? undefined,
    judgement: judgement ?? undefined,
  });
}

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { formatDuration } from '../../../engine/time.js';
import { readTraceEvents } from '../../../engine/trace/file.js';
import { EXPORTS, isEmptyFor, type RunExport } from '../../../analysis/report/exports/exports.js';
import type { MeasuredPart } from '../../../analysis/report/model/parts.js';
import { buildRunModel, type RunModel } from '../../../analysis/report/model/run-model.js';
import { nearest } from '../../../harness/nearest.js';
import { choicesByKey, reproOfTrace } from '../../../analysis/diagnosis/repro/repro-of-trace.js';
import { reproText } from '../../../analysis/diagnosis/repro/repro-text.js';
import { readRepro, type Repro } from '../../../analysis/diagnosis/repro/repro.js';
import { isCodeFile, readText, shown } from '../../input/files/files.js';
import { checkOutputPaths, sourceOutput } from '../../output/check-outputs.js';
import { scratchFolder } from '../../output/output-records.js';
import { writeOutput } from '../../output/write-output.js';
import { isLesson } from '../../input/files/page-for.js';
import { pngOf } from '../../input/files/png.js';
import { checkTestName, testFileOf, writeTest } from '../../input/files/test-file.js';
import { withBase, withLocatedScenario } from '../../input/files/scenario-location.js';
import { linesOf, TextPieces } from '../../input/files/text-pieces.js';
import type { Executor } from '../pool/executor.js';
import { withoutSecrets } from '../secret-settings.js';
import { looksLikeRepro } from '../../../analysis/diagnosis/repro/file-kind.js';
import { shellWord } from '../../../analysis/report/shell-words.js';
import { readShownTrace } from '../../../harness/run/trace-frame.js';
import { originalInTrace } from '../../../engine/protocol/original-name.js';

export interface ExportFlags {
  readonly to: string;
  readonly from?: number;
  readonly until?: number;
  readonly out?: string;
  /** The parts to export. Default: all. */
  readonly part?: readonly string[];
}

/** Formats that always contain the whole run. */
const WHOLE = ['html', 'repro'];
/** The SVG image from which each bitmap format is rendered. */
const BITMAPS = new Map<string, RunExport>([
  ['png', EXPORTS.svg],
  ['parts-png', EXPORTS['parts-svg']],
]);
const FORMS = [...Object.keys(EXPORTS), ...BITMAPS.keys(), ...WHOLE, 'test'];
/** The options shared by all replay jobs in an export. The jobs' text output is discarded. */
const QUIET_REPLAY = { kind: 'replay', colour: false, columns: 100 } as const;

/**
 * Exports a trace, a repro, a lesson or an exercise. A repro is run first if the format needs its events.
 *
 * @param print receives the output if there is no output file
 * @param onNote receives remarks about the output
 */
export async function exportRun(
  file: string,
  flags: ExportFlags,
  executor: Executor,
  print: (text: string) => void,
  onNote: (note: string) => void,
): Promise<void> {
  const { to, out } = flags;
  checkFlags(flags);
  checkOutputPaths([out], [file]);
  const write = (text: string | readonly string[]): void => {
    if (out === undefined) for (const piece of [text].flat()) print(piece.trimEnd());
    else writeOutput(out, [text].flat(), sourceOutput(out, 'export'));
  };
  if (isLesson(file) || isCodeFile(file)) write(await teachingPage(file, to, executor, onNote));
  else if (to === 'html') await writePage(file, out!, executor);
  else if (to === 'repro') write(reproTextFor(await reproIn(file, executor), out));
  else if (to === 'test' && out !== undefined) await writeTest(out, await reproIn(file, executor));
  else if (to === 'test') write(await testFileOf(await reproIn(file, executor), 'failure.test.ts'));
  else if (BITMAPS.has(to))
    writeOutput(out!, await pngOf((await runAs(BITMAPS.get(to)!, file, flags, executor)) as string), {
      kind: 'export',
    });
  else write(await runAs(EXPORTS[to as keyof typeof EXPORTS], file, flags, executor));
}

function checkFlags({ to, out, from, until, part }: ExportFlags): void {
  if (!FORMS.includes(to))
    throw new UsageError(
      'option',
      `--to: expected one of ${FORMS.join(', ')}, got ${JSON.stringify(to)}`,
      nearest(to, FORMS),
    );
  if (WHOLE.includes(to) && (from ?? until) !== undefined)
    throw new UsageError('option', `--to ${to} always exports the whole run, so it does not accept --from or --until`);
  if (from !== undefined && until !== undefined && from > until)
    throw new UsageError('option', `--from ${formatDuration(from)} is later than --until ${formatDuration(until)}`);
  if (out === undefined && (BITMAPS.has(to) || to === 'html'))
    throw new UsageError('option', `--to ${to} needs an output file`, `add --out run.${to.split('-').at(-1)!}`);
  if (part !== undefined && !to.startsWith('parts-'))
    throw new UsageError('option', `--to ${to} does not accept --part`, 'use --to parts-svg, parts-png or parts-csv');
  if (out !== undefined && to === 'test') checkTestName(out);
}

async function teachingPage(
  file: string,
  to: string,
  executor: Executor,
  onNote: (note: string) => void,
): Promise<string> {
  const { exercisePage, lessonPage } = await import('../../input/files/teaching-pages.js');
  const html = isLesson(file) ? await lessonPage(file, executor, onNote) : await exercisePage(file, onNote);
  if (html === undefined)
    throw new UsageError(
      'exercise',
      `${shown(file)} exports no exercise`,
      `to export a scenario, record a run: splitbrain run ${shellWord(shown(file))} --trace run.jsonl, or --html run.html`,
    );
  if (to !== 'html') throw new UsageError('option', `--to: expected html for a lesson or an exercise, got ${to}`);
  return html;
}

function reproTextFor(repro: Repro, out: string | undefined): string {
  return reproText(out === undefined ? repro : withBase(repro, out));
}

function isRepro(file: string): boolean {
  const [beginning = ''] = new TextPieces(file);
  return looksLikeRepro(beginning);
}

async function writePage(file: string, htmlFile: string, executor: Executor): Promise<void> {
  const { run } = await executor.submit({ ...QUIET_REPLAY, file, htmlFile, isExport: true });
  if (run.notWritten !== undefined) throw new UsageError('too-large', `cannot export ${shown(file)} as HTML`);
}

async function runAs(
  form: RunExport,
  file: string,
  flags: ExportFlags,
  executor: Executor,
): Promise<string | readonly string[]> {
  if (!isRepro(file)) return traceAs(form, file, file, flags);
  const folder = scratchFolder();
  const traceFile = join(folder, 'run.jsonl');
  try {
    await executor.submit({ ...QUIET_REPLAY, file, traceFile, traceLevel: 'states' });
    if (!existsSync(traceFile)) throw new UsageError('too-large', `cannot record a trace of ${shown(file)}`);
    return traceAs(form, traceFile, file, flags);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param named the name of the file that the user passed, for use in error messages */
function traceAs(
  form: RunExport,
  trace: string,
  named: string,
  { from = 0, until, part }: ExportFlags,
): string | readonly string[] {
  const { text, needsStates, needsParts, protocol } = form;
  const recorded = readShownTrace(linesOf(new TextPieces(trace)));
  const model = buildRunModel(withoutSecrets(recorded, recorded.header.settings));
  const { header } = model.record;
  if (needsParts === true && model.parts.length === 0)
    throw new UsageError(
      'trace',
      `${shown(named)}: expected a run of a scenario with parts, got a run of ${header.scenario}`,
    );
  if (protocol !== undefined && header.layout !== undefined)
    throw new UsageError('trace', `${shown(named)}: expected a run of ${protocol} alone, got a system of parts`);
  if (protocol !== undefined && protocol !== originalInTrace(header))
    throw new UsageError('trace', `${shown(named)}: expected a run of ${protocol}, got a run of ${header.protocol}`);
  if (needsStates === true && !model.hasStates)
    throw new UsageError(
      'trace',
      `${shown(named)} does not contain node states`,
      'record it with --trace-level states',
    );
  const stretch = { from, until: until ?? model.endTime };
  if (isEmptyFor(form, model, stretch)) {
    const hint = `the run ends at ${formatDuration(model.endTime)}; choose other values for --from and --until`;
    throw new UsageError('option', `${shown(named)} has no events in this time range`, hint);
  }
  return text(part === undefined ? model : { ...model, parts: part.map((name) => partNamed(model, name)) }, stretch);
}

function partNamed({ parts }: RunModel, name: string): MeasuredPart {
  const known = parts.map((part) => part.name);
  if (known.includes(name)) return parts[known.indexOf(name)]!;
  throw new UsageError(
    'option',
    `--part: expected one of ${known.join(', ')}, got ${JSON.stringify(name)}`,
    nearest(name, known),
  );
}

/**
 * Returns the repro in a file, or builds one from a trace. A trace does not record which choices were overridden, so if
 * its seed alone does not reproduce the run, the repro overrides every choice.
 */
async function reproIn(file: string, executor: Executor): Promise<Repro> {
  if (isRepro(file)) return withLocatedScenario(readRepro(readText(file), file), file);
  const trace = readTraceEvents(linesOf(new TextPieces(file)), () => {});
  const { digest } = trace.footer;
  const drawn = withLocatedScenario(reproOfTrace(trace), file);
  const isSame = async (repro: Repro): Promise<boolean> =>
    (await executor.submit({ ...QUIET_REPLAY, file, source: [reproText(withBase(repro, file))] })).digest === digest;
  if (await isSame(drawn)) return drawn;
  const chosen = trace.choices && { ...drawn, overrides: choicesByKey(trace.choices) };
  if (chosen !== null && (await isSame(chosen))) return chosen;
  throw new UsageError(
    'trace',
    `cannot build a repro that reproduces ${shown(file)}`,
    `run \`splitbrain replay ${shellWord(shown(file))}\` to see where it differs`,
  );
}

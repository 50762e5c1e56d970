import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../engine/errors.js';
import { formatDuration } from '../../engine/time.js';
import { readTrace, readTraceEvents } from '../../engine/trace/file.js';
import { readRepro, type Repro } from '../../search/repro/repro.js';
import { choicesByKey, reproOfTrace } from '../../search/repro/repro-of-trace.js';
import { reproText } from '../../search/repro/repro-text.js';
import { nearest } from '../../scenarios/schema/nearest.js';
import { buildRunModel } from '../../report/model/run-model.js';
import { EXPORTS, isEmptyFor, type RunExport } from '../../report/exports/exports.js';
import type { CommandContext } from '../context.js';
import { checkOutputs, readText, shown, writeWhole } from '../files/files.js';
import { pngOf } from '../files/png.js';
import { looksLikeRepro } from './replay-job.js';
import { checkTestName, testFileOf, writeTest } from '../files/test-file.js';
import { linesOf, TextPieces } from '../files/text-pieces.js';

export interface ExportFlags {
  readonly to: string;
  readonly from?: number;
  readonly until?: number;
  readonly out?: string;
}

/** These have all of a run, and no stretch of it. */
const WHOLE = ['html', 'repro'];
const FORMS = [...Object.keys(EXPORTS), 'png', ...WHOLE, 'test'];
/** No screen is made of the run that is repeated for an export. */
const UNSEEN = { kind: 'replay', colour: false, columns: 100 } as const;

/** Writes a trace or a repro in another form. A repro is run for all forms that show its events. */
export async function exportRun(file: string, flags: ExportFlags, context: CommandContext): Promise<void> {
  const { to, out } = flags;
  checkFlags(flags);
  checkOutputs([out], [file]);
  const write = (text: string | readonly string[]): void => {
    if (out === undefined) for (const piece of [text].flat()) context.terminal.out(piece.trimEnd());
    else writeWhole(out, [text].flat());
  };
  if (to === 'html') await writePage(file, out!, context);
  else if (to === 'repro') write(reproText(await reproIn(file, context)));
  else if (to === 'test' && out !== undefined) await writeTest(out, await reproIn(file, context));
  else if (to === 'test') write(await testFileOf(await reproIn(file, context), 'failure.test.ts'));
  else if (to === 'png') writeWhole(out!, await pngOf((await runAs(EXPORTS.svg, file, flags, context)) as string));
  else write(await runAs(EXPORTS[to as keyof typeof EXPORTS], file, flags, context));
}

function checkFlags({ to, out, from, until }: ExportFlags): void {
  if (!FORMS.includes(to))
    throw new UsageError(
      'option',
      `--to is ${JSON.stringify(to)} (${FORMS.join(', ')} was expected)`,
      nearest(to, FORMS),
    );
  if (WHOLE.includes(to) && (from ?? until) !== undefined)
    throw new UsageError('option', `--to ${to} has the whole run, and takes no --from or --until`);
  if (from !== undefined && until !== undefined && from > until)
    throw new UsageError('option', `--from ${formatDuration(from)} is later than --until ${formatDuration(until)}`);
  if (out === undefined && (to === 'png' || to === 'html'))
    throw new UsageError('option', `--to ${to} needs a file`, `add --out run.${to}`);
  if (out !== undefined && to === 'test') checkTestName(out);
}

function isRepro(file: string): boolean {
  const [beginning = ''] = new TextPieces(file);
  return looksLikeRepro(beginning);
}

async function writePage(file: string, htmlFile: string, { pool }: CommandContext): Promise<void> {
  const { run } = await pool.run({ ...UNSEEN, file, htmlFile });
  if (run.notWritten !== undefined) throw new UsageError('too-large', `there is no page of ${shown(file)}`);
}

async function runAs(
  form: RunExport,
  file: string,
  flags: ExportFlags,
  { pool }: CommandContext,
): Promise<string | readonly string[]> {
  if (!isRepro(file)) return traceAs(form, file, file, flags);
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-'));
  const traceFile = join(folder, 'run.jsonl');
  try {
    await pool.run({ ...UNSEEN, file, traceFile, traceLevel: 'states' });
    if (!existsSync(traceFile)) throw new UsageError('too-large', `there is no trace of ${shown(file)}`);
    return traceAs(form, traceFile, file, flags);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param named the file that the user gave */
function traceAs(
  form: RunExport,
  trace: string,
  named: string,
  { from = 0, until }: ExportFlags,
): string | readonly string[] {
  const { text, needsStates, protocol } = form;
  const model = buildRunModel(readTrace(linesOf(new TextPieces(trace))));
  const { header } = model.record;
  if (protocol !== undefined && protocol !== header.protocol)
    throw new UsageError('trace', `${shown(named)} is a run of ${header.protocol} (${protocol} was expected)`);
  if (needsStates === true && !model.hasStates)
    throw new UsageError('trace', `${shown(named)} has no states of nodes`, 'record it with --trace-level states');
  const stretch = { from, until: until ?? model.endTime };
  if (isEmptyFor(form, model, stretch)) {
    const hint = `the run ends at ${formatDuration(model.endTime)}; choose other values for --from and --until`;
    throw new UsageError('option', `${shown(named)} has no events in this time range`, hint);
  }
  return text(model, stretch);
}

/** A trace does not say which of its choices were drawn. If its seed gives another run, the repro names them all. */
async function reproIn(file: string, { pool }: CommandContext): Promise<Repro> {
  if (isRepro(file)) return readRepro(readText(file), file);
  const trace = readTraceEvents(linesOf(new TextPieces(file)), () => {});
  const drawn = reproOfTrace(trace);
  const isSame = async (repro: Repro): Promise<boolean> =>
    (await pool.run({ ...UNSEEN, file, source: [reproText(repro)] })).digest === trace.footer.digest;
  if (await isSame(drawn)) return drawn;
  const chosen = trace.choices && { ...drawn, overrides: choicesByKey(trace.choices) };
  if (chosen !== null && (await isSame(chosen))) return chosen;
  throw new UsageError(
    'trace',
    `no repro gives the run of ${shown(file)} again`,
    `\`splitbrain replay ${shown(file)}\` tells where it differs`,
  );
}

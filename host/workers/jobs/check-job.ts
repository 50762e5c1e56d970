import {
  valueToJson,
  type AnyModel,
  type EvidenceBar,
  type HistoryFormat,
  type Judgement,
} from '../../../checkers/index.js';
import { historyFormats } from '../../../checkers/formats/history-formats.js';
import { formatOrders } from '../../../checkers/report/orders.js';
import { definedFields } from '../../../base/maps.js';
import { UsageError } from '../../../base/errors.js';
import { certify } from '../../../harness/history/certify.js';
import { exportFor } from '../../../harness/history/check-files.js';
import { evidenceOf, checkHistory, knownModel } from '../../../harness/history/check-history.js';
import { readHistoryText } from '../../../harness/history/history-text.js';
import { nearest } from '../../../harness/nearest.js';
import { isCodeFile } from '../../input/files/files.js';
import { checkOutputs } from '../../output/check-outputs.js';
import { writeOutput } from '../../output/write-output.js';
import { writeHistoryFile } from '../../input/files/history-file.js';
import type { FormattedHistoryCheck, CheckFlags, Job } from '../pool/jobs.js';
import { verdictProgram } from '../../input/files/page-html.js';
import type { CheckReport } from '../../../analysis/report/json/reports.js';
import { readRunHistory, type RunHistory } from '../../input/files/jepsen-store-history.js';
import { recordedSettings } from '../../input/files/jepsen-store-settings.js';
import { historyIn } from '../../input/files/jepsen-store.js';
import { TextPieces } from '../../input/files/text-pieces.js';

const CERTIFIED = '  certified: confirmed by an independent checker';

/** Formats the valid orderings of the operations that were found for an `ok` result. */
function orderText(checked: Judgement, bars: readonly EvidenceBar[], colour: boolean): string {
  const orders = checked.orders();
  if (orders.length === 0)
    return `  no order to show: ${checked.report().consistency} is not defined by a single order of all operations`;
  const texts = new Map(bars.map(({ id, text }) => [id, text]));
  return formatOrders(orders, (id) => texts.get(id) ?? String(id), { colour });
}

/**
 * Yields the chunks of the input. If the check is cancelled while they are being read, it throws, because there is no
 * partial result to return until the whole history has been read.
 */
function* untilStopped(pieces: Iterable<string>, stopped: () => boolean): Generator<string, void> {
  for (const piece of pieces) {
    if (stopped()) throw new UsageError('interrupted', 'the check was interrupted while reading the history');
    yield piece;
  }
}

function readInput(
  file: string,
  source: Iterable<string> | undefined,
  flags: CheckFlags,
  stopped: () => boolean,
): RunHistory {
  const first = file === '-' ? 'standard input' : file;
  return readRunHistory(first, (name) =>
    readHistoryText(untilStopped(source ?? new TextPieces(name), stopped), {
      format: name === first ? (flags.format as HistoryFormat | 'auto') : 'jepsen-log',
      file: name,
      ...(flags.independent !== undefined && { independent: flags.independent }),
    }),
  );
}

/**
 * Reads a history, checks it, and writes the requested files.
 *
 * @param stopped returns true once the job is cancelled; the check then ends early with partial results
 */
export async function executeCheck(
  { file, source, flags, colour, columns }: Extract<Job, { kind: 'check' }>,
  stopped: () => boolean,
): Promise<FormattedHistoryCheck> {
  checkFormat(flags.format);
  const model = await modelFor(flags.model);
  const historyFile = historyIn(file);
  checkOutputs([flags.history, flags.html, flags.svg], [historyFile]);
  const { read, file: shown, notes } = readInput(historyFile, source, flags, stopped);
  const end = flags.time === undefined ? Infinity : performance.now() + flags.time;
  const found = checkHistory(read, shown, {
    model,
    consistency: flags.consistency,
    staleness: flags.staleness,
    settleUs: flags.settle,
    initial: flags.initial?.value,
    nil: flags.nil,
    recorded: { ...recordedSettings(historyFile, read.history), notes },
    budget: definedFields({ steps: flags.steps, memoryBytes: flags.memory }),
    everyKey: flags.everyKey === true,
    shouldStop: () => stopped() || performance.now() > end,
  });
  const certified = flags.certify === true && certify(found);
  if (flags.history !== undefined)
    writeHistoryFile(flags.history, read.history, { initial: found.model?.initial, nil: flags.nil });
  const isDrawn = flags.html !== undefined || flags.svg !== undefined || flags.explain === true;
  const data = isDrawn ? evidenceOf(found) : undefined;
  if (data !== undefined) await writePictures(data, flags);
  const { takenForPairs } = read;
  const { judgement: checked } = found;
  const { verdict } = checked;
  if (flags.json !== true) {
    const text = [checked.text({ colour, columnsMax: columns })];
    if (flags.explain === true && verdict === 'ok') text.push(orderText(checked, data?.bars ?? [], colour));
    if (certified) text.push(CERTIFIED);
    return { verdict, takenForPairs, text: text.join('\n') };
  }
  const report: CheckReport = {
    ...checkedReport(checked, flags.certify === true ? certified : undefined),
    ...(takenForPairs && { takenForPairs }),
    ...(stopped() && { interrupted: true }),
  };
  return { verdict, takenForPairs, text: JSON.stringify(report, withExactIntegers, 2) };
}

/** @param certified the result of certifying the verdict, if that was requested */
function checkedReport(checked: Judgement, certified: boolean | undefined): CheckReport {
  const canCertify = checked.kind === 'linearizability' || checked.kind === 'transactions';
  return {
    ...checked.report(),
    ...(checked.open !== null && { reason: checked.open }),
    ...(certified !== undefined && canCertify && { certified }),
  };
}

/** @throws UsageError for an unknown format, before a long history is read */
function checkFormat(format: string): void {
  const formats = ['auto', ...Object.keys(historyFormats)];
  if (!formats.includes(format))
    throw new UsageError('format', `unknown format ${JSON.stringify(format)}`, nearest(format, formats));
}

/** @throws UsageError for an unknown name, or a file that exports no model */
async function modelFor(written: string | undefined): Promise<string | AnyModel | undefined> {
  if (isCodeFile(written)) {
    const { loadExports } = await import('../../input/loading/load-code.js');
    return exportFor('model', written, await loadExports(written)) as AnyModel;
  }
  if (written !== undefined) knownModel(written);
  return written;
}

async function writePictures(data: ReturnType<typeof evidenceOf>, { html, svg }: CheckFlags): Promise<void> {
  if (html !== undefined) {
    const { verdictPage } = await import('../../../analysis/report/html/pages/verdict-page.js');
    writeOutput(html, [verdictPage(data, verdictProgram())], { kind: 'evidence' });
  }
  if (svg !== undefined) {
    const { evidenceSvg } = await import('../../../analysis/report/html/evidence-svg.js');
    writeOutput(svg, [evidenceSvg(data)], { kind: 'evidence' });
  }
}

/** A replacer for `JSON.stringify`, which would throw for a bigint. */
function withExactIntegers(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? valueToJson(value) : value;
}

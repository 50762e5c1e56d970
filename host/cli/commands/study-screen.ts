import { dirname, join, relative } from 'node:path';
import { columnsOf } from '../../../base/terminal-width.js';
import { sumOf } from '../../../harness/statistics.js';
import type { StudyResult } from '../../tasks/study/run-study.js';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import { comparedRows, differenceCells, differenceTitle } from '../../../analysis/report/html/difference-table.js';
import { columnOf, estimateLines, type Column } from '../../../analysis/report/html/estimate.js';
import { failureGroups, outcomeLines } from '../../../analysis/report/html/failure-groups.js';
import type { FigureTable } from '../../../analysis/report/html/figure-table.js';
import { atHighestLoad } from '../../../analysis/report/html/study-figures/sweeps.js';
import {
  headingOf,
  replicasSuffix,
  sliceTables,
  studyTables,
  uniformResults,
  unmeasuredLines,
  unobservedText,
  withVaryingSettings,
  type StudyRow,
  type StudyTable,
} from '../../../analysis/report/html/study-tables.js';
import type { StudyMetric, StudyWarning } from '../../../analysis/report/json/study-report.js';
import {
  aligned,
  dimParagraph,
  flowed,
  grouped,
  hangingParagraph,
  joinedBlocks,
  many,
  paragraph,
  proseWidth,
  roundText,
} from '../../../analysis/report/text/layout.js';
import { legibleReport } from '../../../analysis/report/text/legible-report.js';
import { omittedInputLines } from '../../../analysis/report/text/omitted-inputs.js';
import { periodText } from '../../../analysis/report/text/period-text.js';
import { answerMetrics, answerText, unitSuffix } from '../../../analysis/report/text/study-answer.js';
import { fittedTable } from '../../../analysis/report/text/table.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { thresholdText } from '../../../analysis/report/text/threshold-text.js';
import { traceLines } from '../../../analysis/report/text/trace-lines.js';
import { MARKS } from '../../../analysis/report/html/verdict-marks.js';

const UNSPLIT_COLUMNS_MAX = 6;
const TABLE_INDENT = 4;

/**
 * Formats a study's results: its answer, the failed runs and the warnings, and then a table of the configurations.
 *
 * @param isFull true to print every table with its legend, and every warning
 */
export function studyScreen(result: StudyResult, terminal: Terminal, isFull = false): string {
  const { trace, threshold, metrics, scenarios, experiments, warnings, failures, files, interrupted } = result;
  const { rows, note } = atHighestLoad(withVaryingSettings(scenarios));
  const columns = answerColumns(metrics, rows, terminal);
  const shownWarnings = isFull ? warnings : warnings.filter((warning) => concernsAnswer(warning, columns));
  const answers = [answerText(columns, rows), experimentsText(experiments)].filter((text) => text !== undefined);
  const sign = result.verdict === 'ok' ? '' : `${MARKS[result.verdict]} `;
  const headline = `${sign}${result.name}${note === '' ? '' : ', at the highest load'}: ${answers.join('; ') || 'no estimate'}`;
  const described = trace === undefined ? [] : traceLines(legibleReport(trace), isFull);
  const omitted = warnings.length - shownWarnings.length;
  const legend = [
    `Means with 95 % confidence intervals. ${uniformResults(scenarios)}`,
    ...(threshold === undefined ? [] : [thresholdText(threshold)]),
    isFull
      ? (periodText(scenarios, trace !== undefined) ?? '')
      : `--full adds the other tables${omitted === 0 ? '' : `, ${many(omitted, 'warning')}`} and the legend.${note}`,
  ];
  return joinedBlocks([
    [
      ...hangingParagraph(headline, terminal).map((line) => terminal.paint('bold', line)),
      ...paragraph([`${runsText(result)}.`, unobservedText(rows)].filter(Boolean).join(' '), 2, terminal),
    ],
    ...failureGroups(failures).map(({ title, first }) => [
      `  ${terminal.paint('red', '✗')} ${title}`,
      ...first.message.split('\n').map((line) => `    ${line}`),
      `    ${first.reproduce}`,
    ]),
    failures.length === 0 ? [] : ['  The means leave out the failed runs. Repeat the command to try those again.'],
    shownWarnings.flatMap((warning) => warningLines(warning, terminal)),
    ...(isFull ? allTables(result, terminal) : answerTables(metrics, columns, rows, terminal)),
    experiments.length === 0 ? [] : figureLines(experiments),
    [
      ...described.flatMap((line, i) => flowed(i === 0 ? 'trace' : '', line, terminal)),
      ...(scenarios.length === 0 ? [] : dimParagraph(legend.join(' ').trimEnd(), 2, terminal)),
      interrupted ? '  interrupted: repeat the command to resume' : `  wrote  ${filesText(files)}`,
      ...omittedInputLines(result.omittedInputs ?? [], result.include ?? [], terminal),
    ],
  ]);
}

/** The short report leaves out the warnings about metrics that it does not show. `runsText` states the skipped time. */
function concernsAnswer({ kind }: StudyWarning, columns: readonly StudyMetric[]): boolean {
  if (kind === 'fractions-differ') return columns.some(({ name }) => name === 'availability');
  return kind !== 'skipped-time';
}

function runsText({ seeds, scenarios, warnings, resumed }: StudyResult): string {
  const placements = new Set(scenarios.map((row) => row.placements ?? 1));
  const counts = [...placements].filter((count) => count > 1).map((count) => many(count, 'placement'));
  const hasSkipped = warnings.some(({ kind }) => kind === 'skipped-time');
  const violations = many(
    sumOf(scenarios, (row) => row.violations),
    'violation',
  );
  const parts = [
    `${seeds} seeds each`,
    counts.length > 0 && countedText(counts, scenarios),
    resumed > 0 && `${resumed} runs reused`,
    scenarios.length > 0 && `${violations}${hasSkipped ? ' in the simulated time, which skips steady periods' : ''}`,
  ];
  return parts.filter(Boolean).join(', ');
}

function countedText(counts: readonly string[], rows: readonly StudyRow[]): string {
  const sampled = rows.filter(({ placements = 1, isExact = false }) => placements > 1 && !isExact);
  if (sampled.length === 0) return `all ${counts.join(' or ')} evaluated (their mean is exact)`;
  const exact = new Set(rows.flatMap(({ placements, isExact }) => (isExact === true ? (placements ?? []) : [])));
  return `${counts.join(' or ')} evaluated${exact.size === 0 ? '' : ` (the mean of ${[...exact].map(grouped).join(' or ')} is exact)`}`;
}

function experimentsText(experiments: readonly FigureTable[]): string | undefined {
  if (experiments.length === 0) return undefined;
  const all = experiments.flatMap(({ rows }) => rows);
  return `${all.filter(({ holds }) => holds).length} of ${many(all.length, 'metric')} within tolerance`;
}

/** Selects the metrics that the study has asked for, and as many of the usual ones as fit the terminal. */
function answerColumns(metrics: readonly StudyMetric[], rows: readonly StudyRow[], terminal: Terminal): StudyMetric[] {
  const { asked, usual } = answerMetrics(metrics, rows);
  const columns = [...asked, ...usual];
  while (columns.length > Math.max(1, asked.length) && tableWidth(columns, rows) > proseWidth(terminal)) columns.pop();
  return columns;
}

function tableWidth(columns: readonly StudyMetric[], rows: readonly StudyRow[]): number {
  return TABLE_INDENT + columnsOf(aligned(answerCells(columns, rows))[0]!);
}

function answerCells(metrics: readonly StudyMetric[], rows: readonly StudyRow[]): string[][] {
  const columns = metrics.map((metric) => columnOf(metric, rows));
  const hasOutcomes = rows.some(({ violations, undecided, failed }) => violations + undecided + failed > 0);
  const headings = columns.map((metric) => headingOf(metric.name) + unitSuffix(metric));
  return [
    ['', ...headings, ...(hasOutcomes ? ['violations'] : [])],
    ...rows.map((row) => [
      [configurationText(row).trimStart(), replicasSuffix(row), ...unmeasuredLines(row)].join(''),
      ...columns.map((metric) => oneLineCell(row, metric)),
      ...(hasOutcomes ? [outcomeLines(row).join(', ')] : []),
    ]),
  ];
}

function oneLineCell(row: StudyRow, column: Column): string {
  return inOneLine(estimateLines(row, column, true));
}

function inOneLine([value = '', ...details]: readonly string[]): string {
  return details.length === 0 ? value : `${value} (${details.join(', ')})`;
}

/** With sites, the question is how long a request takes at each of them, so their tables belong to the answer. */
function answerTables(
  metrics: readonly StudyMetric[],
  columns: readonly StudyMetric[],
  rows: readonly StudyRow[],
  terminal: Terminal,
): string[][] {
  if (rows.length === 0) return [];
  const ofSites = metrics.filter(({ slice }) => slice?.by === 'site' || slice?.by === 'leader');
  const bySite = sliceTables(ofSites, rows, (row, metric) => [oneLineCell(row, metric)]).map((table) => [
    ['', ...table.columns],
    ...table.rows.map(({ label, cells }) => [label, ...cells].map((lines) => lines.join(''))),
  ]);
  const labelled = withShortLabels(columns, rows, terminal);
  const own = answerCells(columns, labelled);
  return [
    own[0]!.length > 1 ? leftAligned(own, terminal) : [],
    differenceLines(columns, labelled, terminal),
    ...bySite.map((cells) => leftAligned(cells, terminal)),
  ];
}

/** Leaves out the scenario that all rows share if the table is too wide, because the headline names it. */
function withShortLabels(
  columns: readonly StudyMetric[],
  rows: readonly StudyRow[],
  terminal: Terminal,
): readonly StudyRow[] {
  const isShared = rows.length > 1 && rows.every(({ scenario }) => scenario === rows[0]!.scenario);
  if (!isShared || tableWidth(columns, rows) <= terminal.columns) return rows;
  return rows.map(({ difference, ...row }) => ({
    ...row,
    scenario: '',
    ...(difference && { difference: { ...difference, from: { ...difference.from, scenario: '' } } }),
  }));
}

function differenceLines(columns: readonly StudyMetric[], all: readonly StudyRow[], terminal: Terminal): string[] {
  const metrics = columns.filter((metric) => comparedRows(all, [metric]).length > 0);
  const rows = comparedRows(all, metrics);
  if (rows.length === 0) return [];
  const formats = metrics.map((metric) => differenceCells(metric, rows));
  const cells = [
    ['', ...metrics.map((metric) => headingOf(metric.name) + unitSuffix(metric))],
    ...rows.map((row) => [configurationText(row).trimStart(), ...formats.map((format) => inOneLine(format(row)))]),
  ];
  return [...paragraph(differenceTitle(rows, metrics), 2, terminal), ...leftAligned(cells, terminal)];
}

function leftAligned(cells: readonly (readonly string[])[], terminal: Terminal): string[] {
  const isLeft = cells[0]!.map(() => true);
  return fittedTable(cells, isLeft, terminal);
}

function allTables({ metrics, scenarios }: StudyResult, terminal: Terminal): string[][] {
  const tables = studyTables(metrics, scenarios, (row, metric) => estimateLines(row, metric, true));
  return tables.map((table) => tableLines(table, terminal));
}

/** A command stays on one line, so that it can be copied. */
function warningLines(warning: StudyWarning, terminal: Terminal): string[] {
  const command = 'reproduce' in warning ? [`    ${warning.reproduce}`] : [];
  const label = 'isUnexpected' in warning ? 'violation' : warning.kind === 'undecided' ? 'undecided' : 'warning';
  return [...flowed(label, warning.message, terminal), ...command];
}

function tableLines({ title, columns, rows, legend }: StudyTable, terminal: Terminal): string[] {
  const body = rows.flatMap((row) => {
    const cells = [row.label, ...row.cells];
    const height = Math.max(...cells.map((lines) => lines.length));
    return Array.from({ length: height }, (_, line) => cells.map((lines) => lines[line] ?? ''));
  });
  const below = legend === '' ? [] : dimParagraph(legend, 2, terminal);
  return [`  ${title}`, ...fitted([['', ...columns], ...body], terminal), ...below];
}

/** Aligns a table. If it is too wide for the terminal, its later columns follow below, with the labels repeated. */
function fitted(rows: readonly (readonly string[])[], terminal: Terminal): string[] {
  const lines = indented(rows);
  const columns = rows[0]?.length ?? 0;
  if (columns <= UNSPLIT_COLUMNS_MAX || lines.every((line) => columnsOf(line) <= terminal.columns)) return lines;
  const half = Math.ceil((columns + 1) / 2);
  const halves = [rows.map((row) => row.slice(0, half)), rows.map((row) => row.toSpliced(1, half - 1))];
  return halves.flatMap((part) => indented(part).filter((line) => line !== ''));
}

/** Names the folder only once, with the first file. */
function filesText([first = '', ...others]: readonly string[]): string {
  const names = others.map((file) =>
    relative(dirname(first), file.endsWith('.svg') ? join(dirname(file), '*.svg') : file),
  );
  return [first, ...new Set(names)].join(', ');
}

function figureLines(tables: readonly FigureTable[]): string[] {
  const rows = tables.map(({ name, rows }) => [name, `${rows.filter(({ holds }) => holds).length} of ${rows.length}`]);
  const outside = tables.flatMap(({ name, rows }) => rows.filter(({ holds }) => !holds).map((row) => ({ name, row })));
  return [
    ...indented([['', 'metrics within tolerance'], ...rows]),
    ...outside.map(({ name, row: { name: figure, unit, expected, estimate, from, to } }) => {
      const measured = estimate === null ? 'nothing' : `${roundText(estimate.mean)} ${unit}`.trimEnd();
      return `  ✗ ${name}, ${figure}: ${measured} (published or predicted: ${roundText(expected)}; tolerance: ${roundText(from)} to ${roundText(to)})`;
    }),
  ];
}

function indented(rows: readonly (readonly string[])[]): string[] {
  return aligned(rows).map((line) => `  ${line}`.trimEnd());
}

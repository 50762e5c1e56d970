import { dirname, join } from 'node:path';
import type { StudyResult } from '../../runner/tasks/study/run-study.js';
import { configurationText } from '../../report/html/configuration-text.js';
import { estimateLines } from '../../report/html/estimate.js';
import { failureGroups, outcomeLines } from '../../report/html/failure-groups.js';
import type { FigureTable } from '../../report/html/figure-table.js';
import { aligned, flowed, paragraph, roundText } from '../../report/text/layout.js';
import { legibleReport } from '../../report/text/legible-report.js';
import type { Terminal } from '../../report/text/terminal.js';
import { traceLines } from '../../report/text/trace-lines.js';

/** Formats a study's results: a table of configurations, any experiment metrics out of tolerance, and warnings. */
export function studyScreen(result: StudyResult, terminal: Terminal): string {
  const { name, seeds, trace, scenarios, experiments, warnings, failures, resumed, files, interrupted } = result;
  const again = resumed === 0 ? '' : `, ${resumed} runs reused`;
  const end = interrupted ? '  interrupted: repeat the command to resume' : `  wrote  ${filesText(files)}`;
  const tables = [
    trace === undefined
      ? []
      : traceLines(legibleReport(trace)).flatMap((line, i) => flowed(i === 0 ? 'trace' : '', line, terminal)),
    scenarios.length === 0 ? [] : metricLines(result, terminal),
    experiments.length === 0 ? [] : figureLines(experiments),
    ...failureGroups(failures).map(({ title, first }) => [
      `  ${terminal.paint('red', '✗')} ${title}`,
      ...first.message.split('\n').map((line) => `    ${line}`),
      `    ${first.reproduce}`,
    ]),
    failures.length === 0 ? [] : ['  The means leave out the failed runs. Repeat the command to try those again.'],
    ...warnings.map(({ message }) => flowed('warning', message, terminal)),
  ];
  const body = tables.filter((lines) => lines.length > 0).flatMap((lines) => ['', ...lines]);
  return [`${name}   ${seeds} seeds each${again}`, ...body, '', end].join('\n');
}

/** These metrics share the first table, so that the fractions of requests and of time are side by side. */
const AVAILABILITY_METRICS = ['availability', 'uptime', 'quorum', 'downtime', 'outages', 'recovery'];

function metricLines({ metrics, scenarios }: StudyResult, terminal: Terminal): string[] {
  const names = metrics.map(({ name }) => name);
  const others = names.filter((name) => !AVAILABILITY_METRICS.includes(name));
  const legend = `Means with 95 % confidence intervals. ${metrics.map(({ name, says }) => `${name}: ${says}`).join('; ')}.`;
  return [
    ...tableLines(scenarios, AVAILABILITY_METRICS, false),
    '',
    ...tableLines(scenarios, others, true),
    '',
    ...paragraph(legend, 2, terminal).map((line) => terminal.paint('dim', line)),
  ];
}

function tableLines(scenarios: StudyResult['scenarios'], names: readonly string[], hasOutcomes: boolean): string[] {
  const heading = ['', ...names, ...(hasOutcomes ? ['violations'] : [])];
  const rows = scenarios.flatMap((row) => {
    const cells = [
      [configurationText(row)],
      ...names.map((name) => estimateLines(row, name)),
      ...(hasOutcomes ? [outcomeLines(row)] : []),
    ];
    const height = Math.max(...cells.map((lines) => lines.length));
    return Array.from({ length: height }, (_, line) => cells.map((lines) => lines[line] ?? ''));
  });
  return indented([heading, ...rows]);
}

function filesText(files: readonly string[]): string {
  return [...new Set(files.map((file) => (file.endsWith('.svg') ? join(dirname(file), '*.svg') : file)))].join(', ');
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

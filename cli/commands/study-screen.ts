import { METRICS, type Summed } from '../../node/study/results.js';
import type { StudyResult } from '../../node/study/run-study.js';
import { configurationText } from '../../report/html/configuration-text.js';
import { estimateText } from '../../report/html/estimate.js';
import type { FigureTable } from '../../report/html/figure-table.js';
import { aligned, roundText } from '../../report/text/layout.js';

/** Formats a study's results: one line per configuration, then any experiment metrics that are out of tolerance. */
export function studyScreen({ name, seeds, scenarios, experiments, resumed, files, interrupted }: StudyResult): string {
  const again = resumed === 0 ? '' : `, ${resumed} runs reused`;
  const end = interrupted ? '  interrupted: repeat the command to resume' : `  wrote  ${files.join(', ')}`;
  const tables = [
    scenarios.length === 0 ? [] : metricLines(scenarios),
    experiments.length === 0 ? [] : figureLines(experiments),
  ];
  const body = tables.filter((lines) => lines.length > 0).flatMap((lines) => ['', ...lines]);
  return [`${name}   ${seeds} seeds each${again}`, ...body, '', end].join('\n');
}

function metricLines(summed: readonly Summed[]): string[] {
  const heading = ['', ...METRICS.map((metric) => metric.name), 'violations'];
  const rows = summed.map((row) => [
    configurationText(row),
    ...METRICS.map((metric) => estimateText(row.estimates[metric.name])),
    `${row.violations} of ${row.runs}${row.undecided === 0 ? '' : `, ${row.undecided} undecided`}`,
  ]);
  return indented([heading, ...rows]);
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
  return aligned(rows).map((line) => `  ${line}`);
}

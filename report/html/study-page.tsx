import type { JSX } from 'preact';
import type { StudyFailure } from '../json/study-report.js';
import { configurationText } from './configuration-text.js';
import { estimateLines, type Estimates } from './estimate.js';
import { failureGroups, outcomeLines } from './failure-groups.js';
import type { FigureTable } from './figure-table.js';
import { FigureSection, FigureSummary } from './figures.js';
import { pageText } from './page.js';
import { Plot, PlotLegend, SERIES_MAX, type PlotPoint, type PlotSeries } from './plot.js';
import style from './study-page.css?raw';
import { Table } from './table.js';

/** A study's results for one configuration. */
export interface StudyRow extends Estimates {
  readonly scenario: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly violations: number;
  readonly undecided: number;
  readonly failed: number;
}

export interface StudyResults {
  readonly name: string;
  readonly seeds: number;
  /** The splitbrain version. */
  readonly version: string;
  readonly build: string;
  /** A combined digest of all runs. */
  readonly digest: string;
  readonly metrics: readonly { readonly name: string; readonly says: string }[];
  readonly rows: readonly StudyRow[];
  /** The results of the study's experiments. */
  readonly figures: readonly FigureTable[];
  readonly failures?: readonly StudyFailure[];
  readonly warnings: readonly { readonly message: string }[];
}

/**
 * Renders the results of a study as a page with a plot for each metric, a table of all metrics, and the results of each
 * experiment.
 */
export function studyPage(study: StudyResults): string {
  const { name, seeds, metrics, rows, figures, warnings, failures = [] } = study;
  const over = xAxisSetting(rows);
  const body = (
    <main>
      <h1>{name}</h1>
      <p class="quiet">
        {seeds} seeds per configuration. Values are means with 95 % confidence intervals (score intervals based on
        Student’s t, which stay within the possible range).
      </p>
      <p class="quiet">
        splitbrain {study.version}, build {study.build}. Digest of all runs: <code>{study.digest.slice(0, 16)}</code>
      </p>
      {failureGroups(failures).map(({ title, first }) => (
        <p key={first.reproduce} class="study-warning">
          <strong class="bad-text">{title}.</strong> {first.message} <code>{first.reproduce}</code>
        </p>
      ))}
      {warnings.map(({ message }) => (
        <Warning key={message} message={message} />
      ))}
      {figures.length === 0 ? null : <FigureSummary tables={figures} />}
      {over === null
        ? null
        : metrics.map((metric) => <MetricPlot key={metric.name} metric={metric} rows={rows} over={over} />)}
      {rows.length === 0 ? null : <MetricTable metrics={metrics} rows={rows} />}
      {figures.map((table) => (
        <FigureSection key={table.name} table={table} />
      ))}
    </main>
  );
  return pageText({ title: name, style, body });
}

/** Shows a warning, with the parts between backticks as code. */
function Warning({ message }: { readonly message: string }): JSX.Element {
  return (
    <p class="study-warning">
      <strong class="bad-text">Warning.</strong>{' '}
      {message.split('`').map((part, i) => (i % 2 === 0 ? part : <code>{part}</code>))}
    </p>
  );
}

function MetricTable({ metrics, rows }: Pick<StudyResults, 'metrics' | 'rows'>): JSX.Element {
  return (
    <>
      <Table columns={['configuration', 'violations', ...metrics.map(({ name }) => name)]}>
        {rows.map((row) => (
          <tr key={configurationText(row)}>
            <th scope="row">{configurationText(row)}</th>
            <td class={row.failed === 0 ? undefined : 'bad-text'}>{outcomeLines(row).join(', ')}</td>
            {metrics.map(({ name: metric }) => (
              <td key={metric}>
                {estimateLines(row, metric).map((line, i) => (
                  <div class={i === 0 ? undefined : 'quiet'}>{line}</div>
                ))}
              </td>
            ))}
          </tr>
        ))}
      </Table>
      <p class="quiet">{metrics.map(({ name, says }) => `${name}: ${says}`).join('; ')}.</p>
    </>
  );
}

/** Chooses the setting for the x axis: the first numeric setting with more than one value. */
function xAxisSetting(rows: readonly StudyRow[]): string | null {
  const names = Object.keys(rows[0]?.settings ?? {});
  const valuesOf = (name: string): Set<number> => new Set(rows.map(({ settings }) => Number(settings[name])));
  return names.find((name) => valuesOf(name).size > 1 && !valuesOf(name).has(Number.NaN)) ?? null;
}

function MetricPlot(props: {
  readonly metric: StudyResults['metrics'][number];
  readonly rows: readonly StudyRow[];
  readonly over: string;
}): JSX.Element | null {
  const { metric, rows, over } = props;
  const lines = new Map<string, PlotPoint[]>();
  for (const row of rows) {
    const estimate = row.estimates[metric.name] ?? null;
    const line = lines.get(configurationText(row, over)) ?? [];
    lines.set(configurationText(row, over), line);
    // A configuration without a value leaves a gap in the line, and a single run has no interval to draw.
    const range = estimate !== null &&
      row.measuredRuns[metric.name]! > 1 && { range: [estimate.low, estimate.high] as const };
    line.push({ x: Number(row.settings[over]), y: estimate?.mean ?? null, ...range });
  }
  for (const [name, line] of lines) if (line.every(({ y }) => y === null)) lines.delete(name);
  const series: PlotSeries[] = [...lines]
    .slice(0, SERIES_MAX)
    .map(([name, points]) => ({ name, points: points.sort((a, b) => a.x - b.x) }));
  const points = [...lines.values()].slice(0, SERIES_MAX).flat();
  if (points.length === 0) return null;
  const xs = points.map(({ x }) => x);
  const top = Math.max(...points.map(({ y, range }) => range?.[1] ?? y ?? 0));
  return (
    <>
      <h2>
        {metric.name}: {metric.says}
      </h2>
      {lines.size > SERIES_MAX ? (
        <p class="quiet">
          Showing the first {SERIES_MAX} of {lines.size} series. The table lists all of them.
        </p>
      ) : null}
      <Plot
        says={`${metric.says} by ${over}`}
        x={{ from: Math.min(...xs), to: Math.max(...xs), says: over }}
        y={{ from: 0, to: top === 0 ? 1 : 1.05 * top }}
        series={series}
        width={640}
        height={240}
      />
      <PlotLegend series={series} />
    </>
  );
}

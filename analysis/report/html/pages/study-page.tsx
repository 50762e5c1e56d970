import type { JSX } from 'preact';
import type { StudyFailure, StudyMetric, StudyThreshold, StudyTrace } from '../../json/study-report.js';
import { periodText, type WithPeriod } from '../../text/period-text.js';
import { thresholdText } from '../../text/threshold-text.js';
import { traceLines } from '../../text/trace-lines.js';
import { failureGroups } from '../failure-groups.js';
import type { FigureTable } from '../figure-table.js';
import { FigureSection, FigureSummary } from '../figures.js';
import { pageText } from '../page.js';
import type { StudyFigure } from '../study-figures/study-figures.js';
import { studyTables, unobservedText, uniformResults, type StudyRow, type StudyTable } from '../study-tables.js';
import style from './study-page.css?raw';
import { Table } from '../table.js';

export interface StudyResults {
  readonly name: string;
  readonly seeds: number;
  /** The splitbrain version. */
  readonly version: string;
  readonly build: string;
  /** A combined digest of all runs. */
  readonly digest: string;
  readonly metrics: readonly StudyMetric[];
  readonly rows: readonly (StudyRow & WithPeriod)[];
  /** The results of the study's experiments. */
  readonly figures: readonly FigureTable[];
  readonly plots: readonly StudyFigure[];
  readonly trace?: StudyTrace | undefined;
  readonly threshold?: StudyThreshold | undefined;
  readonly failures?: readonly StudyFailure[];
  readonly warnings: readonly WarningProps[];
}

/**
 * Renders the results of a study as a page with tables of the metrics, the figures, and the results of each
 * experiment.
 */
export function studyPage(study: StudyResults): string {
  const { name, seeds, metrics, rows, figures, plots, trace, threshold, warnings, failures = [] } = study;
  const body = (
    <main>
      <h1>{name}</h1>
      <p class="quiet">
        {seeds} seeds per configuration. Values are means with 95 % confidence intervals, which stay within the possible
        range. {periodText(rows, trace !== undefined)} {threshold && thresholdText(threshold)} {unobservedText(rows)}
      </p>
      <p class="quiet">
        splitbrain {study.version}, build {study.build}. Digest of all runs: <code>{study.digest.slice(0, 16)}</code>
      </p>
      {trace === undefined ? null : <p>Failure trace {traceLines(trace).join('; ')}.</p>}
      {failureGroups(failures).map(({ title, first }) => (
        <p key={first.reproduce} class="study-warning">
          <strong class="bad-text">{title}.</strong> {first.message} <code>{first.reproduce}</code>
        </p>
      ))}
      {warnings.map((warning) => (
        <Warning key={warning.message} {...warning} />
      ))}
      {figures.length === 0 ? null : <FigureSummary tables={figures} />}
      {studyTables(metrics, rows).map((table) => (
        <MetricTable {...table} />
      ))}
      {rows.length === 0 ? null : <p>{uniformResults(rows)}</p>}
      <div class="study-plots">
        {plots.map(({ name: file, caption, svg }) => (
          <figure key={file}>
            <h2>{caption}</h2>
            {svg}
            <a href={`figures/${file}.svg`}>{file}.svg</a>
          </figure>
        ))}
      </div>
      {figures.map((table) => (
        <FigureSection key={table.name} table={table} />
      ))}
    </main>
  );
  return pageText({ title: name, style, body });
}

interface WarningProps {
  readonly message: string;
  readonly reproduce?: string | undefined;
}

/** Shows a warning, with the parts between backticks as code. */
function Warning({ message, reproduce }: WarningProps): JSX.Element {
  return (
    <p class="study-warning">
      <strong class="bad-text">Warning.</strong>{' '}
      {message.split('`').map((part, i) => (i % 2 === 0 ? part : <code>{part}</code>))}
      {reproduce === undefined ? null : (
        <>
          {' '}
          <code>{reproduce}</code>
        </>
      )}
    </p>
  );
}

function MetricTable({ title, columns, rows, legend }: StudyTable): JSX.Element {
  return (
    <>
      <h2>{title}</h2>
      <Table columns={['configuration', ...columns]}>
        {rows.map(({ label, cells }) => (
          <tr>
            <th scope="row">
              {label.map((line) => (
                <div>{line}</div>
              ))}
            </th>
            {cells.map((lines) => (
              <td>
                {lines.map((line, i) => (
                  <div class={i === 0 ? undefined : 'quiet'}>{line}</div>
                ))}
              </td>
            ))}
          </tr>
        ))}
      </Table>
      <p class="quiet">{legend}</p>
    </>
  );
}

import type { JSX } from 'preact';
import { counted } from '../../../checkers/values.js';
import {
  cellKey,
  worstFirst,
  type CellRun,
  type MatrixCell,
  type RequestMatrix,
} from '../../../analysis/search/fuzz/request-matrix.js';
import type { FuzzReport, MergeReport } from '../../../analysis/report/json/campaign-reports.js';
import style from './matrix-page.css?raw';
import { pageText } from '../../../analysis/report/html/page.js';

export type MatrixReport = Pick<FuzzReport, 'scenario' | 'runs' | 'failures' | 'matrix' | 'notChecked'> &
  Partial<Pick<MergeReport, 'missing'>>;

/** The addresses of the runs that have been written. */
type Links = ReadonlyMap<MatrixCell, string>;

type Statuses = Readonly<Record<CellRun['status'], readonly [mark: string, meaning: string]>>;

const STATUSES: Statuses = {
  violation: ['✗', 'a violation'],
  warning: ['~', 'a warning'],
  undecided: ['?', 'undecided'],
  accepted: ['≈', 'accepted by the scenario'],
  ok: ['✓', 'equal to a serial order'],
  'not compared': ['○', 'nothing to compare'],
};

/** A missing shard may have a violation in any cell. */
const PARTIAL_STATUSES: Statuses = { ...STATUSES, ok: ['?', 'equal to a serial order in the merged shards'] };

/** Renders the pairs of requests and the faults that a campaign with `model: self` has tried. */
export function matrixPage(
  { scenario, runs, notChecked, missing = [] }: MatrixReport,
  matrix: RequestMatrix,
  links: Links,
): string {
  const { requests, cells } = matrix;
  const statuses = missing.length > 0 ? PARTIAL_STATUSES : STATUSES;
  const pairs = (requests.length * (requests.length + 1)) / 2;
  const found = cells
    .filter(({ worst }) => worst && worst.status !== 'ok')
    .sort((a, b) => worstFirst(a.worst!, b.worst!));
  const inTable = new Set(
    [...requests.flatMap((a) => requests.map((b) => ({ requests: [a, b] }))), ...cells].map(nameOf),
  );
  const gaps = notChecked.filter(({ check }) => !inTable.has(check));
  const body = (
    <main>
      <h1>{scenario}</h1>
      <p>
        {counted(runs, 'seed')} tried {cells.filter(({ fault }) => fault === undefined).length} of{' '}
        {counted(pairs, 'pair')} of requests. Each cell shows its worst result, and opens that run.
      </p>
      {missing.length > 0 && <p>Missing shards: {missing.join(', ')}. Any cell may have a worse result there.</p>}
      <Matrix matrix={matrix} links={links} statuses={statuses} />
      <ul class="legend">
        {Object.entries(statuses).map(([status, words]) => (
          <li key={status} data-status={status}>
            {words.join(' ')}
          </li>
        ))}
      </ul>
      {found.length > 0 && <h2>Findings</h2>}
      <ol>
        {found.map((cell) => (
          <li key={cellKey(cell)}>
            {STATUSES[cell.worst!.status][0]} <a {...linkTo(cell, links)}>{nameOf(cell)}</a>:{' '}
            {cell.worst!.message ?? `${cell.worst!.kind}, ${STATUSES.accepted[1]}`}
          </li>
        ))}
      </ol>
      {gaps.length > 0 && <h2>Not checked</h2>}
      <ul class="quiet">
        {gaps.map(({ check, reason }) => (
          <li key={check}>
            {check}: {reason}
          </li>
        ))}
      </ul>
    </main>
  );
  return pageText({ title: `${scenario}: pairs of requests`, style, body });
}

function linkTo(cell: MatrixCell, links: Links): { href: string } | { href?: never } {
  // A violation opens with its explanation. On a time axis, the two requests of another run would be a single line.
  const view = cell.worst?.status === 'violation' ? '' : '#view=inspect&axis=steps';
  return links.has(cell) ? { href: links.get(cell)! + view } : {};
}

function nameOf({ requests, fault }: Pick<MatrixCell, 'requests' | 'fault'>): string {
  return [...requests, fault ?? []].flat().join(' + ');
}

interface CellContext {
  readonly links: Links;
  readonly statuses: Statuses;
}

function Matrix({
  matrix: { requests, cells },
  ...context
}: CellContext & { readonly matrix: RequestMatrix }): JSX.Element {
  const byKey = new Map(cells.map((cell) => [cellKey(cell), cell]));
  const faults = [...new Set(cells.flatMap(({ fault }) => fault ?? []))];
  return (
    <div class="scrolling">
      <table class="matrix">
        <thead>
          <tr class="quiet">
            <td rowSpan={2} />
            <th colSpan={requests.length}>at the same time as</th>
            {faults.length > 0 && <th colSpan={faults.length}>in a burst, or with a fault</th>}
          </tr>
          <tr>
            {[...requests, ...faults].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {requests.map((request, row) => (
            <tr key={request}>
              <th scope="row">{request}</th>
              {requests.map((other, column) =>
                column < row ? (
                  <td key={other} />
                ) : (
                  <Cell key={other} cell={byKey.get(cellKey({ requests: [request, other] }))} {...context} />
                ),
              )}
              {faults.map((fault) => {
                const cell = byKey.get(cellKey({ requests: [request], fault }));
                return cell ? (
                  <Cell key={fault} cell={cell} {...context} />
                ) : (
                  <td key={fault} class="quiet">
                    none planned
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Cell({ cell, links, statuses }: CellContext & { readonly cell: MatrixCell | undefined }): JSX.Element {
  if (cell?.worst === undefined) return <td class="untried quiet">not tried</td>;
  const {
    experiments,
    points = 0,
    worst: { status, kind, message },
  } = cell;
  return (
    <td data-status={status}>
      <a {...linkTo(cell, links)} title={message ?? `${nameOf(cell)}: ${statuses[status][1]}`}>
        {statuses[status][0]} {kind ?? status}
        {status === 'accepted' && <small>accepted</small>}
        <small>{experiments < points ? `${experiments} of ${points} points` : counted(experiments, 'test case')}</small>
        {!links.has(cell) && <small>run not written</small>}
      </a>
    </td>
  );
}

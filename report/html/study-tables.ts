import { groupBy } from '../../collections/maps.js';
import type { StudyMetric } from '../json/study-report.js';
import { grouped } from '../text/layout.js';
import { configurationText } from './configuration-text.js';
import { estimateLines, numberText, uptimeBounds, type Estimates } from './estimate.js';
import { outcomeLines } from './failure-groups.js';

/** A study's results for one configuration. */
export interface StudyRow extends Estimates {
  readonly scenario: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly violations: number;
  readonly undecided: number;
  readonly failed: number;
}

/** The lines of a table cell. */
type Cell = readonly string[];

/** A table of a study's results, for the terminal or the page. */
export interface StudyTable {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly { readonly label: Cell; readonly cells: readonly Cell[] }[];
  /** Describes the columns. */
  readonly legend: string;
}

const COLUMNS_MAX = 6;
const SLICE_ROWS_MAX = 60;
/** The settings in a longer label get a line each. */
const LABEL_CHARS_MAX = 32;
const SLICE_TITLES = { request: 'By kind of request', group: 'By group', site: "By the clients' site" } as const;

/** Arranges the results in tables, beginning with the time in service. */
export function studyTables(metrics: readonly StudyMetric[], rows: readonly StudyRow[]): StudyTable[] {
  if (rows.length === 0) return [];
  const byTable = groupBy(
    metrics.filter(({ slice }) => slice === undefined),
    ({ table }) => table,
  );
  const tablesOf = (title: string, table: StudyMetric['table']): StudyTable[] =>
    inChunks(byTable.get(table) ?? []).map((chunk) => tableOf(title, chunk, rows));
  const placements = [...new Set(rows.flatMap((row) => row.placements ?? []))].map(grouped).join(' or ');
  const isSample = rows.some((row) => (row.placements ?? 1) > 1);
  const simulated = [
    ...tablesOf(isSample ? 'Time in service, on one placement for each seed' : 'Time in service', 'service'),
    ...tablesOf('Durability', 'durability'),
  ];
  const counted = tablesOf(
    `Counted from the trace${placements === '1' ? '' : `, over ${placements} placements`}`,
    'count',
  );
  return [
    // A few simulated placements often miss every loss of quorum, so the count over all placements comes first.
    ...(isSample ? [...counted, ...simulated] : [...simulated, ...counted]),
    ...tablesOf('Requests', undefined).map((table) => ({
      ...table,
      columns: [...table.columns, 'violations'],
      rows: table.rows.map(({ label, cells }, i) => ({ label, cells: [...cells, outcomeLines(rows[i]!)] })),
    })),
    ...sliceTables(metrics, rows),
  ];
}

function inChunks(metrics: readonly StudyMetric[]): StudyMetric[][] {
  const length = Math.ceil(metrics.length / COLUMNS_MAX);
  const size = Math.ceil(metrics.length / length);
  return Array.from({ length }, (_, i) => metrics.slice(i * size, (i + 1) * size));
}

function tableOf(title: string, metrics: readonly StudyMetric[], rows: readonly StudyRow[]): StudyTable {
  const isCounted = metrics[0]?.table === 'count';
  // The table's title already says so.
  const heading = (name: string): string => (isCounted ? name.replace('counted ', '') : name);
  return {
    title,
    columns: metrics.map(({ name }) => heading(name)),
    rows: rows.map((row) => ({
      label: [...labelOf(row), ...(isCounted ? [] : unmeasuredLines(row))],
      cells: metrics.map((metric) => estimateLines(row, metric)),
    })),
    // The cells of a duration have their own units.
    legend: `${metrics.map(({ name, says, unit }) => `${heading(name)}: ${unit === 'ms' ? says.replace(', in ms', '') : says}`).join('; ')}.`,
  };
}

function labelOf(row: StudyRow): string[] {
  const whole = configurationText(row);
  if (whole.length <= LABEL_CHARS_MAX) return [whole];
  const [first = '', ...others] = Object.entries(row.settings).map((pair) => pair.join('='));
  const start = `${row.scenario} ${first}`.trimEnd();
  const isSplit = start.length > LABEL_CHARS_MAX && first !== '';
  return [isSplit ? row.scenario : start, ...(isSplit ? [first, ...others] : others).map((setting) => `  ${setting}`)];
}

function unmeasuredLines(row: StudyRow): string[] {
  const bounds = uptimeBounds(row);
  return bounds === null ? [] : [`  ${numberText(bounds.unmeasured)} % unmeasured`];
}

function sliceTables(metrics: readonly StudyMetric[], rows: readonly StudyRow[]): StudyTable[] {
  const sliced = metrics.flatMap((metric) => (metric.slice === undefined ? [] : { ...metric, ...metric.slice }));
  return Array.from(
    groupBy(sliced, ({ by }) => by),
    ([by, own]) => {
      const slices = [...groupBy(own, ({ label }) => label)];
      const all = rows.flatMap((row) =>
        slices
          .filter(([, columns]) => columns.some(({ name }) => row.estimates[name]))
          .map(([label, columns], i) => ({
            label: i === 0 ? [...labelOf(row), ...unmeasuredLines(row)] : [''],
            cells: [[label], ...columns.map((metric) => estimateLines(row, metric))],
          })),
      );
      const definition =
        by === 'group'
          ? 'The time in service above is the mean of the groups.'
          : 'uptime: percentage of time in which these requests succeed before their timeout.';
      return {
        title: SLICE_TITLES[by],
        columns: ['service', ...new Set(own.map(({ metric }) => metric))],
        rows: all.slice(0, SLICE_ROWS_MAX),
        legend:
          all.length > SLICE_ROWS_MAX ? `${definition} table.csv has all ${all.length} rows' values.` : definition,
      };
    },
  );
}

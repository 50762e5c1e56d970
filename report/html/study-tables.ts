import { groupBy } from '../../collections/maps.js';
import type { StudyMetric } from '../json/study-report.js';
import { grouped } from '../text/layout.js';
import { configurationText } from './configuration-text.js';
import { estimateLines, numberText, uptimeBounds, type Estimates } from './estimate.js';
import { outcomeLines } from './failure-groups.js';
import { shownMetrics } from './shown-metrics.js';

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
const SLICE_TITLES = {
  request: 'By kind of request',
  group: 'By group',
  site: "By the clients' site",
  leader: "Latency by the leader's site",
} as const;
const SLICE_LEGENDS = {
  request: 'uptime: percentage of time in which these requests succeed before their timeout.',
  group: 'The time in service above is the mean of the groups.',
  site: 'uptime: percentage of time in which these requests succeed before their timeout.',
  leader: 'A run counts for each site whose leaders served at least 5 % of its requests.',
} as const;

/** The counted metrics that appear beside the estimates of which they are a part. The others describe the placements. */
const COUNTED_PARTS: Readonly<Record<string, StudyMetric['table']>> = {
  'counted downtime': 'service',
  'counted mean time to data loss': 'durability',
};
const HEADINGS: Readonly<Record<string, string>> = {
  'counted downtime': 'no quorum',
  'mean time to data loss': 'MTTDL',
  'counted mean time to data loss': 'every copy lost',
  'counted affected': 'affected',
  'counted replacements': 'replacements',
};
/** These columns come first in their tables. Downtime is followed by its two parts. */
const LEADING_COLUMNS = ['uptime', 'quorum', 'downtime', 'counted downtime', 'added', 'mean time to data loss'];

/** Arranges the results in tables, beginning with the time in service. */
export function studyTables(metrics: readonly StudyMetric[], rows: readonly StudyRow[]): StudyTable[] {
  if (rows.length === 0) return [];
  const rank = ({ name, table }: StudyMetric): number =>
    table !== undefined && LEADING_COLUMNS.includes(name) ? LEADING_COLUMNS.indexOf(name) : LEADING_COLUMNS.length;
  const whole = shownMetrics(metrics).filter(({ slice }) => slice === undefined);
  const byTable = groupBy(
    whole.sort((a, b) => rank(a) - rank(b)),
    ({ name, table }) => (table === 'count' ? (COUNTED_PARTS[name] ?? table) : table),
  );
  const tablesOf = (title: string, table: StudyMetric['table']): StudyTable[] =>
    inChunks(byTable.get(table) ?? []).map((chunk) => tableOf(title, chunk, rows));
  const placements = [...new Set(rows.flatMap((row) => row.placements ?? []))].map(grouped).join(' or ');
  const isSample = rows.some((row) => (row.placements ?? 1) > 1);
  return [
    ...tablesOf(isSample ? `Time in service, over ${placements} placements` : 'Time in service', 'service'),
    ...tablesOf('Durability', 'durability'),
    ...(isSample ? tablesOf('Placements', 'count') : []),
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
  const isCounted = metrics.every(({ table }) => table === 'count');
  const heading = (name: string): string => (Object.hasOwn(HEADINGS, name) ? HEADINGS[name]! : name);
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
  const byLeader = sliced.filter(({ by }) => by === 'leader');
  // A site has one slice for each site of the leader. With only one, its latency does not mix different cases.
  const isGivenByLeader = (row: StudyRow, { by, name }: (typeof sliced)[number]): boolean =>
    by === 'site' &&
    byLeader.filter((part) => part.name.startsWith(`${name} with `) && row.estimates[part.name]).length > 1;
  return Array.from(
    groupBy(sliced, ({ by }) => by),
    ([by, own]) => {
      const slices = [...groupBy(own, ({ label }) => label)];
      const all = rows.flatMap((row) =>
        slices
          .filter(([, columns]) => columns.some(({ name }) => row.estimates[name]))
          .map(([label, columns], i) => ({
            label: i === 0 ? [...labelOf(row), ...unmeasuredLines(row)] : [''],
            cells: [
              [label],
              ...columns.map((metric) => (isGivenByLeader(row, metric) ? ['by leader'] : estimateLines(row, metric))),
            ],
          })),
      );
      const definition = SLICE_LEGENDS[by];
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

import { TRUSTED_VALUES_MIN, unseenFraction } from '../../../harness/statistics.js';
import type { StudyMetric } from '../json/study-report.js';
import { counted, grouped } from '../text/layout.js';
import { configurationText, varyingSettings } from './configuration-text.js';
import { comparedRows, DIFFERENCE_LEGEND, differenceCells, differenceIn, differenceTitle } from './difference-table.js';
import {
  columnOf,
  columnUnit,
  estimateLines,
  numberText,
  uptimeBounds,
  type Column,
  type Estimates,
} from './estimate.js';
import { outcomeLines } from './failure-groups.js';
import { hasNoOutage, hasNoRequests, isFlawless, shownMetrics, unansweredMax } from './shown-metrics.js';
import { atHighestLoad } from './study-figures/sweeps.js';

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
export type CellFormat = (row: StudyRow, column: Column) => Cell;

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
const LABEL_CHARS_MAX = 40;
/** The factor by which kinds of request must differ to get a table, if their intervals are apart or overlap. */
const DIFFERENCE_RATIO = { apart: 1.25, overlapping: 3 } as const;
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
  'messages per operation': 'messages',
  'network messages per operation': 'network messages',
  'counted affected': 'affected',
  'counted replacements': 'replacements',
};
/** These columns come first in their tables. Downtime is followed by its two parts. */
const LEADING_COLUMNS = ['uptime', 'quorum', 'downtime', 'counted downtime', 'added', 'mean time to data loss'];

/** Removes the settings that all configurations share, which a label does not need. */
export function withVaryingSettings(results: readonly StudyRow[]): StudyRow[] {
  const varying = varyingSettings(results);
  return results.map((row) => ({
    ...row,
    settings: Object.fromEntries(Object.entries(row.settings).filter(([name]) => varying.includes(name))),
  }));
}

export function headingOf(name: string): string {
  return Object.hasOwn(HEADINGS, name) ? HEADINGS[name]! : name;
}

/** Arranges the results in tables, beginning with the time in service. */
export function studyTables(
  metrics: readonly StudyMetric[],
  results: readonly StudyRow[],
  cellOf: CellFormat = estimateLines,
): StudyTable[] {
  if (results.length === 0) return [];
  const rows = withVaryingSettings(results);
  const rank = ({ name, table }: StudyMetric): number =>
    table !== undefined && LEADING_COLUMNS.includes(name) ? LEADING_COLUMNS.indexOf(name) : LEADING_COLUMNS.length;
  const whole = shownMetrics(metrics, rows);
  const byTable = Map.groupBy(
    whole.sort((a, b) => rank(a) - rank(b)),
    ({ name, table }) => (table === 'count' ? (COUNTED_PARTS[name] ?? table) : table),
  );
  const tablesOf = (title: string, table: StudyMetric['table']): StudyTable[] =>
    inChunks(byTable.get(table) ?? []).map((chunk) => tableOf(title, chunk, rows, cellOf));
  const placements = [...new Set(rows.flatMap((row) => row.placements ?? []))].map(grouped).join(' or ');
  const isSample = rows.some((row) => (row.placements ?? 1) > 1);
  const title = hasNoRequests(rows) ? 'Runs' : 'Requests';
  const ofRuns = tablesOf(title, undefined);
  return [
    ...tablesOf(isSample ? `Time in service, over ${placements} placements` : 'Time in service', 'service'),
    ...tablesOf('Durability', 'durability'),
    ...(isSample ? tablesOf('Placements', 'count') : []),
    ...(ofRuns.length > 0 ? ofRuns : [tableOf(title, [], rows, cellOf)]).map((table) => ({
      ...table,
      columns: [...table.columns, 'violations'],
      rows: table.rows.map(({ label, cells }, i) => ({ label, cells: [...cells, outcomeLines(rows[i]!)] })),
    })),
    ...differenceTables(whole, rows),
    ...sliceTables(metrics, rows, cellOf),
  ];
}

function differenceTables(metrics: readonly StudyMetric[], all: readonly StudyRow[]): StudyTable[] {
  const compared = metrics.filter((metric) => all.some((row) => differenceIn(row, metric) !== undefined));
  return inChunks(compared).map((chunk) => {
    const rows = comparedRows(all, chunk);
    const formats = chunk.map((metric) => differenceCells(metric, rows));
    const points = chunk.some(({ unit }) => unit === '%') ? ' Percentages differ by percentage points.' : '';
    return {
      title: differenceTitle(rows, chunk),
      columns: chunk.map(({ name }) => headingOf(name)),
      rows: rows.map((row) => ({ label: labelOf(row), cells: formats.map((format) => format(row)) })),
      legend: DIFFERENCE_LEGEND + points,
    };
  });
}

/** States the results for which the tables have no columns, because they are the same everywhere. */
export function uniformResults(rows: readonly StudyRow[]): string {
  const sentences = [
    hasNoOutage(rows) && 'No measured run had an outage: the uptime is 100 %.',
    requestsText(rows),
    seedsCaveat(rows),
    'table.csv has every metric.',
  ];
  return sentences.filter(Boolean).join(' ');
}

/** Says for how much of the trace the placements were unobserved. Returns false if they never were. */
export function unobservedText(rows: readonly Estimates[]): string | false {
  const percentages = rows.map(({ unobserved = 0 }) => Number(unobserved.toPrecision(2)));
  const most = Math.max(0, ...percentages);
  const amount = `${percentages.every((percentage) => percentage === most) ? '' : 'up to '}${most} %`;
  return (
    most > 0 &&
    `Some member or link was unobserved for ${amount} of the time. The means describe the observed time, and the intervals of downtime and uptime allow for any state in the rest.`
  );
}

function requestsText(rows: readonly StudyRow[]): string | false {
  const isServed = isFlawless(rows, 'availability');
  const unanswered = unansweredMax(rows);
  if (unanswered === 0) return isServed && 'Every request was served.';
  const percentage = `${rows.length > 1 ? 'up to ' : ''}${Number(unanswered.toPrecision(2))} %`;
  const waiting = unanswered < 0.1 ? 'under 0.1 %' : percentage;
  return isServed
    ? `No request failed, but ${waiting} were still waiting at the end.`
    : `At the end, ${waiting} of the requests were still waiting.`;
}

/** An interval shows how much the runs differed, and few runs may agree by accident. */
function seedsCaveat(rows: readonly StudyRow[]): string | false {
  const runs = rows.reduce((most, { measuredRuns }) => Math.max(most, measuredRuns['throughput'] ?? 0), 0);
  if (runs === 0 || runs >= TRUSTED_VALUES_MIN) return false;
  const percent = Math.round(100 * unseenFraction(runs));
  return `With only ${counted(runs, 'run')} each, an outcome that ${percent} % of all seeds have may be missing.`;
}

function inChunks(metrics: readonly StudyMetric[]): StudyMetric[][] {
  const length = Math.ceil(metrics.length / COLUMNS_MAX);
  const size = Math.ceil(metrics.length / length);
  return Array.from({ length }, (_, i) => metrics.slice(i * size, (i + 1) * size));
}

function tableOf(
  title: string,
  metrics: readonly StudyMetric[],
  rows: readonly StudyRow[],
  cellOf: CellFormat,
): StudyTable {
  const isCounted = metrics.every(({ table }) => table === 'count');
  const columns = metrics.map((metric) => columnOf(metric, rows));
  // The cells of a duration have their own units.
  const legends = metrics.map(
    ({ name, says, unit }) => `${headingOf(name)}: ${unit === 'ms' ? says.replace(', in ms', '') : says}`,
  );
  return {
    title,
    columns: metrics.map(({ name }) => headingOf(name)),
    rows: rows.map((row) => ({
      label: [...labelOf(row), ...(isCounted ? [] : unmeasuredLines(row))],
      cells: columns.map((column) => cellOf(row, column)),
    })),
    legend: legends.length === 0 ? '' : `${legends.join('; ')}.`,
  };
}

function labelOf(row: StudyRow): string[] {
  const whole = configurationText(row);
  const replicas = replicasSuffix(row);
  if (whole.length <= LABEL_CHARS_MAX) return [whole + replicas];
  const [first = '', ...others] = Object.entries(row.settings).map((pair) => pair.join('='));
  const start = `${row.scenario} ${first}`.trimEnd();
  const isSplit = start.length > LABEL_CHARS_MAX && first !== '';
  return [
    (isSplit ? row.scenario : start) + replicas,
    ...(isSplit ? [first, ...others] : others).map((setting) => `  ${setting}`),
  ];
}

export function replicasSuffix({ replicas }: Estimates): string {
  return replicas === undefined ? '' : ` with ${counted(replicas, 'replica')}`;
}

export function unmeasuredLines(row: StudyRow): string[] {
  const bounds = uptimeBounds(row);
  return bounds === null ? [] : [`  ${numberText(bounds.unmeasured)} % unmeasured`];
}

type SliceMetric = StudyMetric & NonNullable<StudyMetric['slice']>;

/** Returns a table for each way in which the metrics divide the requests, such as by their kind or by site. */
export function sliceTables(
  metrics: readonly StudyMetric[],
  ofAllLoads: readonly StudyRow[],
  cellOf: CellFormat,
): StudyTable[] {
  const { rows, note: loadNote } = atHighestLoad(ofAllLoads);
  const sliced = metrics.flatMap((metric) => (metric.slice === undefined ? [] : { ...metric, ...metric.slice }));
  const byLeader = sliced.filter(({ by }) => by === 'leader');
  // A site has one slice for each site of the leader. With only one, its latency does not mix different cases.
  const leaderSites = (row: StudyRow, { by, name }: SliceMetric): number =>
    by === 'site'
      ? byLeader.filter((part) => part.name.startsWith(`${name} with `) && row.estimates[part.name]).length
      : 0;
  return [...Map.groupBy(sliced, ({ by }) => by)].flatMap(([by, ofKind]) => {
    const quantities = new Set(
      ofKind.filter(({ name, metric }) => !isFlawless(rows, name, metric)).map(({ metric }) => metric),
    );
    const own = ofKind.filter(({ metric }) => quantities.has(metric));
    const saysMore = (row: StudyRow): boolean =>
      by === 'request'
        ? slicesDiffer(row, own)
        : own.some((metric) => row.estimates[metric.name] && leaderSites(row, metric) === 0);
    const shown = rows.filter(saysMore);
    if (shown.length === 0) return [];
    const slices = [...Map.groupBy(own, ({ label }) => label)];
    const columnFor = (metric: SliceMetric): Column => {
      const alike = own.filter((other) => other.metric === metric.metric);
      const means = shown.flatMap(({ estimates }) => alike.flatMap(({ name }) => estimates[name]?.mean ?? []));
      return { ...metric, shown: columnUnit(metric, means) };
    };
    const columnsBy = new Map(own.map((metric) => [metric, columnFor(metric)]));
    const all = shown.flatMap((row) =>
      slices
        .filter(([, columns]) => columns.some(({ name }) => row.estimates[name]))
        .map(([label, columns], i) => ({
          label: i === 0 ? [...labelOf(row), ...unmeasuredLines(row)] : [''],
          cells: [
            [label],
            ...columns.map((metric) =>
              leaderSites(row, metric) > 1 ? ['by leader'] : cellOf(row, columnsBy.get(metric)!),
            ),
          ],
        })),
    );
    const legend = [
      (by === 'leader' || quantities.has('uptime')) && SLICE_LEGENDS[by],
      loadNote.trim(),
      by === 'request' && shown.length < rows.length && 'Configurations whose kinds hardly differ are left out.',
      all.length > SLICE_ROWS_MAX && `table.csv has all ${all.length} rows' values.`,
    ];
    return {
      title: SLICE_TITLES[by],
      columns: ['service', ...new Set(own.map(({ metric }) => metric))],
      rows: all.slice(0, SLICE_ROWS_MAX),
      legend: legend.filter(Boolean).join(' '),
    };
  });
}

function slicesDiffer({ estimates }: StudyRow, metrics: readonly SliceMetric[]): boolean {
  return [...Map.groupBy(metrics, ({ metric }) => metric)].some(([quantity, slices]) => {
    const values = slices.flatMap(({ name }) => estimates[name] ?? []);
    const means = values.map(({ mean }) => (quantity === 'uptime' ? 100 - mean : mean));
    const overlap = values.every(({ low }) => values.every(({ high }) => low <= high));
    // A few slow requests decide a tail, so its random variation is large.
    if (overlap && quantity === 'p99') return false;
    return Math.max(...means) > DIFFERENCE_RATIO[overlap ? 'overlapping' : 'apart'] * Math.min(...means);
  });
}

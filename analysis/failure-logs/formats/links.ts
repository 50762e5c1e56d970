import { nodeColumns } from '../columns/headings.js';
import { IntervalTimes } from '../columns/interval-times.js';
import { MixedSeries } from '../columns/mixed-series.js';
import { NodeNames } from '../columns/node-names.js';
import { LinkLog } from '../links/link-log.js';
import { hasLoss, isMeasured, linkRoles, type LinkRoles } from '../links/link-roles.js';
import { ProbeCells } from '../links/probe-cells.js';
import type { Cells } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import type { Interpretation, Preview, RowParser, Table } from '../table/table.js';
import { isTimeOfDay } from '../time/dates.js';
import { isTime } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hostOf, type TraceFormat } from './format.js';

/** The first rows of a table are only a part of it if they have this many cells. */
const PARTIAL_SAMPLE_CELLS = 5_000;

function linkFormat(name: 'links' | 'uplink', isStated: boolean): TraceFormat {
  return {
    name,
    description: name === 'links' ? 'probes or intervals of links between sites' : "probes of each prober's own link",
    isGeneral: true,
    match(preview) {
      const roles = linkRoles(preview, isStated);
      if (roles === null || (name === 'links' && roles.to.length === 0)) return null;
      if (!isStated && !isClearlyLinks(roles, preview)) return null;
      const column = [...roles.time, ...roles.start].at(-1)!;
      const holdsTime = (cells: Cells): boolean => isTime(cells[column]) || isTimeOfDay(cells[column] ?? '');
      const [first = [], ...rest] = preview.rows;
      const hasHeader = preview.syntax === 'json' || !holdsTime(first);
      // A title line may contain the words of a header.
      if (preview.syntax !== 'json' && hasHeader && !rest.slice(0, 3).some(holdsTime)) return null;
      return { roles, hasHeader, open: (table, into) => new LinkRows(table, roles, into, name === 'uplink') };
    },
  };
}

/** A table with a source, a target, and either intervals or the results of probes. */
export const linkTable = linkFormat('links', false);

/** The formats of a table that is known to describe links. */
export const STATED_LINK_TABLES: readonly TraceFormat[] = [linkFormat('links', true), linkFormat('uplink', true)];

/** With one source and a state, the targets may be machines. Without repeated pairs, the rows may be a table of latencies. */
function isClearlyLinks(roles: LinkRoles, { rows: [header = [], ...rows], named }: Preview): boolean {
  const { from, to, start, state, latency } = roles;
  if (from.length === 0) return false;
  const distinct = (columns: readonly number[]): number =>
    new Set(rows.map((cells) => columns.map((column) => cells[column]).join('\n'))).size;
  if (start.length > 0 && state.length === 0) return true;
  if (state.length > 0) return 'from' in named || distinct(from) > 1 || !nodeColumns(header).includes(to[0]!);
  if (!isMeasured(roles)) return false;
  const mayRepeatLater = hasLoss(roles) && rows.length * header.length >= PARTIAL_SAMPLE_CELLS;
  return latency.length === 0 || mayRepeatLater || 2 * distinct([...from, ...to]) <= rows.length;
}

class LinkRows implements RowParser {
  private readonly links: LinkLog;
  private readonly times: IntervalTimes;
  private readonly cells: ProbeCells;
  private readonly sources: NodeNames;
  private readonly targets: NodeNames;
  private readonly series: MixedSeries;
  private readonly isInterval: boolean;
  /** True if each row is a cut, because no column says more about it. */
  private readonly listsCuts: boolean;

  constructor(
    table: Table,
    private readonly roles: LinkRoles,
    private readonly into: TraceBuilder,
    isUplink: boolean,
  ) {
    const { log, options } = into;
    this.listsCuts = !isMeasured(roles) && roles.state.length === 0;
    this.isInterval = roles.start.length > 0 || this.listsCuts;
    if (this.listsCuts && roles.start.length === 0 && options.lastsSeconds === undefined)
      log.fail(
        null,
        `the table has no end, duration, state, loss or latency (its columns are ${table.headings.slice(0, 30).join(', ')})`,
        'name that column, as in --columns loss=COLUMN; if each row is a cut, pass --lasts 1min',
      );
    if (roles.received.length > 0 && roles.sent.length === 0)
      log.fail(null, 'a number of received packets needs the number that were sent', 'add --columns sent=COLUMN');
    this.times = new IntervalTimes(table, { ...roles, start: [...roles.time, ...roles.start] }, into);
    // In a table of latencies, --unit is their unit.
    const tableUnit = this.times.hasDates && roles.latency.length > 0 ? options.unit : undefined;
    if (tableUnit !== undefined) log.applicable.add('unit');
    this.cells = new ProbeCells(table, roles, into, options.latencyUnit ?? tableUnit);
    this.sources = new NodeNames(table, roles.from, hostOf(log.file), log);
    this.targets = new NodeNames(table, roles.to, '', log);
    this.links = into.shared(LinkLog);
    this.links.isUplink = isUplink;
    this.links.hasProbes ||= isMeasured(roles) && !this.isInterval;
    this.links.readsRoundTrips = this.cells.isRoundTrip;
    const used = Object.values(roles).flat();
    this.series = new MixedSeries(table, this.isInterval ? null : used, into);
    if (roles.from.length === 0)
      log.note('no column names a source, so each file is one prober; otherwise, pass --columns from=COLUMN');
  }

  get watchedColumns(): readonly number[] {
    return this.series.columns;
  }

  read(row: Row, line: number): void {
    const { into } = this;
    const start = this.times.startOf(row, line);
    const end = this.isInterval ? this.endOf(row, start, line) : undefined;
    const result = this.listsCuts ? { loss: 1, latencyMs: NaN, packets: NaN } : this.cells.at(row, line);
    const hasResult = !Number.isNaN(result.loss) || !Number.isNaN(result.latencyMs);
    // RIPE Atlas omits both addresses if it could not look up the target.
    const lacksName = [this.roles.from, this.roles.to].some((end) => end.length > 0 && row.joined(end, '') === '');
    const rows =
      lacksName && !hasResult ? null : this.links.rowsOf(this.sources.at(row, line), this.targets.at(row, line), line);
    const isAmbiguous = !this.isInterval && this.times.areLocal;
    const from = isAmbiguous ? into.repeatedHour.timeOf(rows, start, line) : start;
    const to = end ?? from;
    into.seen(from);
    if (to < Infinity) into.seen(to);
    if (rows !== null) this.series.add(rows, from, row);
    if (hasResult && this.isInterval) rows?.intervals.push({ from, to, ...result });
    else if (hasResult) rows?.probes.add(from, result);
    else if (this.roles.state.length === 0) into.log.remark('no result; omitted', line, ROWS);
  }

  private endOf(row: Row, from: number, line: number): number {
    const { log, options } = this.into;
    const to = this.times.endOf(row, from, line);
    if (to !== null) return to;
    log.applicable.add('lastsSeconds');
    if (options.lastsSeconds === undefined) log.remark('no end; counted until the log ends (see --lasts)', line, ROWS);
    return from + (options.lastsSeconds ?? Infinity);
  }

  end(): Interpretation {
    this.series.check();
    const times = this.times.describe();
    return { ...times, timeUnit: times.timeUnit + this.cells.description };
  }
}

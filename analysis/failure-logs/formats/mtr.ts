import { getOrInsert } from '../../../base/maps.js';
import { directionText } from '../latency/latency-builder.js';
import { IP_ADDRESS, type LinkRoles } from '../links/link-roles.js';
import { LinkLog } from '../links/link-log.js';
import { ProbeCells, type ProbeResult } from '../links/probe-cells.js';
import { copyOf, quoted } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import { columnOf, userNamedColumns, type Roles, type RowParser, type Table } from '../table/table.js';
import type { TraceBuilder } from '../trace-builder.js';
import { hostOf, toolFormats } from './format.js';

type MtrRoles = Roles<'time' | 'to' | 'hop' | 'address' | 'loss' | 'sent' | 'latency'>;

/** The default columns, for a file whose headers were filtered out. */
const HEADINGS = 'Mtr_Version,Start_Time,Status,Host,Hop,Ip,Loss%,Snt,Drop,Last,Avg,Best,Wrst,StDev'.split(',');

/** The output of `mtr --csv`: one report after another, each with one row per hop. */
export const [mtr, ...STATED_MTR] = toolFormats({ name: 'mtr', description: 'reports of mtr' }, (preview, isUplink) => {
  const [first = []] = preview.rows;
  const hasHeader = first[0] === HEADINGS[0];
  const isRow = /^MTR\.\d/.test(first[0] ?? '') && first.length === HEADINGS.length;
  if (userNamedColumns(preview) || !(hasHeader || isRow)) return null;
  const headings = hasHeader ? first : HEADINGS;
  const roles = {
    time: columnOf(headings, 'start time'),
    to: columnOf(headings, 'host'),
    hop: columnOf(headings, 'hop'),
    address: columnOf(headings, 'ip'),
    loss: columnOf(headings, 'loss%'),
    sent: columnOf(headings, 'snt'),
    latency: columnOf(headings, 'avg'),
  };
  if ([roles.time, roles.to, roles.hop, roles.loss].some(({ length }) => length === 0)) return null;
  return { roles, hasHeader, headings, open: (table, into) => new MtrRows(table, roles, into, isUplink) };
});

interface Hop {
  readonly number: number;
  /** The name or the address that has answered. */
  readonly address: string;
  readonly result: ProbeResult;
  readonly line: number;
}

interface Report {
  readonly time: number;
  readonly target: string;
  last: Hop;
  /** The addresses of all hops. */
  readonly addresses: string[];
}

/** mtr's name for a hop that has not answered. */
const SILENT = '???';
/** mtr prints an error in place of the address that has reported it, as in `(no route to host)`. */
const ERROR = /^\(.+\)$/;

/**
 * Returns a test for the addresses that are not the target of these reports. A router's error "unreachable" counts as a reply
 * and ends the report, so it looks like a nearer target. mtr prints names by default, so a router is also known by forwarding
 * the probes of another report.
 */
function routerTest(target: string, reports: readonly Report[]): (address: string) => boolean {
  const forwarders = new Set(
    reports.flatMap(({ last, addresses }) =>
      last.address === SILENT ? [] : addresses.filter((address) => address !== last.address),
    ),
  );
  const isShownAsGiven = reports.some(({ last }) => last.address === target);
  return (address) => {
    if (address === target || address === SILENT || address === '') return false;
    if (ERROR.test(address)) return true;
    return forwarders.has(address) || (IP_ADDRESS.test(target) && (isShownAsGiven || IP_ADDRESS.test(address)));
  };
}

/** Reads the last hop of each report. Routers limit their own replies, so the loss at other hops says nothing. */
class MtrRows implements RowParser {
  private readonly cells: ProbeCells;
  private readonly reports = new Map<string, Report>();
  /** One copy of each address. */
  private readonly addresses = new Map<string, string>();

  constructor(
    table: Table,
    private readonly roles: MtrRoles,
    private readonly into: TraceBuilder,
    private readonly isUplink: boolean,
  ) {
    const { time, to, loss, latency } = roles;
    const none = { from: [], start: [], end: [], duration: [], state: [], delivery: [], sent: [], received: [] };
    this.cells = new ProbeCells(table, { ...none, time, to, loss, latency } satisfies LinkRoles, into, 'ms');
  }

  read(row: Row, line: number): void {
    const { roles } = this;
    const time = this.numberAt(row, roles.time, 'a Unix time in Start_Time', line);
    const number = this.numberAt(row, roles.hop, 'a number in Hop', line);
    const result = { ...this.cells.at(row, line), packets: row.number(roles.sent[0] ?? -1) ?? NaN };
    const target = row.joined(roles.to, '');
    if (target === '') this.into.log.badRow(line, 'a name in Host', quoted(target));
    const shown = row.joined(roles.address, '');
    const address = getOrInsert(this.addresses, copyOf(shown), () => copyOf(shown));
    const hop = { number, address, result, line };
    const key = copyOf(`${time} ${target}`);
    const report = getOrInsert(this.reports, key, () => ({ time, target: copyOf(target), last: hop, addresses: [] }));
    report.addresses.push(address);
    if (number >= report.last.number) report.last = hop;
  }

  private numberAt(row: Row, [column = -1]: readonly number[], expected: string, line: number): number {
    const number = row.number(column) ?? NaN;
    return Number.isSafeInteger(number) && number >= 0
      ? number
      : this.into.log.badRow(line, expected, quoted(row.cell(column)));
  }

  end(): ReturnType<RowParser['end']> {
    const { into } = this;
    const links = into.shared(LinkLog);
    links.isUplink = this.isUplink;
    links.hasProbes = true;
    links.readsRoundTrips = true;
    for (const [target, reports] of Map.groupBy(this.reports.values(), (report) => report.target)) {
      const isRouter = routerTest(target, reports);
      for (const { time, last } of reports) {
        const { address, result, line } = last;
        into.seen(time);
        if (isRouter(address))
          into.log.remark('the report ends at another address than its target; treated as lost', line, ROWS);
        const probe = isRouter(address) ? { ...result, loss: 1, latencyMs: NaN } : result;
        links.rowsOf(hostOf(into.log.file), target, line)?.probes.add(time, probe);
      }
    }
    into.log.note('only the last hop of each report is read, because routers limit their own replies');
    return { timeUnit: `Unix time in seconds; ${directionText(into.options.roundTrip ?? true)}`, timeZone: null };
  }
}

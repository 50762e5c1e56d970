import { ENDS, matchingColumns, nodeColumns, TIMES, WEAK_ENDS } from '../columns/headings.js';
import { NodeNames } from '../columns/node-names.js';
import type { OutageDetails } from '../outages.js';
import { copyOf, quoted } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import {
  columnOf,
  columnText,
  headingOf,
  isMostly,
  valuesIn,
  withNamed,
  type Roles,
  type RowParser,
  type Table,
} from '../table/table.js';
import { isTime, TimeColumns } from '../time/time-columns.js';
import type { SharedState, TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

type FaultRoles = Roles<'time' | 'node' | 'state' | 'cause' | 'fault'>;

const EVENT = /^(?:(?:fault|failure|outage|incident)[ _-]?)?(start|begin|firing|end|resolved)$/i;

/** One kind of fault on one node. */
interface Fault {
  readonly node: number;
  readonly details: OutageDetails | null;
}

interface FaultEvent {
  readonly fault: Fault;
  readonly time: number;
  readonly isStart: boolean;
  /** True if an end closes all open starts of its fault. An alert that is firing is reported repeatedly. */
  readonly endsAll: boolean;
  readonly line: number;
}

/**
 * A log with one event for the start of each fault and one for its end, such as the GPU cluster trace of InfiniteHBD
 * (github.com/stepfun-ai/InfiniteHBD-Trace), or a log of alerts that are firing and resolved. A node can have several
 * faults at once, and is down until the last ends.
 */
export const faultEvents: TraceFormat = {
  name: 'faults',
  description: 'start and end events of faults, as in InfiniteHBD’s GPU cluster trace',
  match(preview) {
    const [header = [], ...rows] = preview.rows;
    const isEvents = (column: number): boolean => {
      const values = valuesIn(rows, column);
      return isMostly(values, (cell) => EVENT.test(cell)) && values.some((cell) => !/(end|resolved)$/i.test(cell));
    };
    const state = ['event type', 'event', 'type', 'status', 'state']
      .flatMap((name) => columnOf(header, name))
      .filter(isEvents)
      .slice(0, 1);
    if (state.length === 0 || [ENDS, WEAK_ENDS].some((words) => matchingColumns(header, words).length > 0)) return null;
    const detected = {
      time: matchingColumns(header, TIMES)
        .filter((column) => isMostly(valuesIn(rows, column), isTime))
        .slice(0, 1),
      node: nodeColumns(header).slice(0, 1),
      state,
      cause: columnOf(header, 'fault type class', 'fault type', 'class', 'cause', 'alert name', 'alert'),
      fault: [...header.keys()].filter((column) =>
        /^(fault (type|id)|(level|class|desc|cause|alert ?(name)?)$)/.test(headingOf(header[column]!)),
      ),
    };
    const roles = withNamed(preview, detected, ['time', 'node', 'state']);
    return roles && { roles, hasHeader: true, open: (table, into) => faultRows(table, roles, into) };
  },
};

function faultRows(table: Table, roles: FaultRoles, into: TraceBuilder): RowParser {
  // InfiniteHBD counts days from the start of the trace. Other logs with the same fields may use Unix time.
  const heading = table.headings[roles.time[0]!]!;
  const isDays =
    headingOf(heading) === 'event time' &&
    valuesIn(table.sample, roles.time[0]).every((cell) => !(Number(cell) > 10_000));
  const times = new TimeColumns(table, [roles.time], into.calendar, isDays ? 'd' : undefined);
  const nodes = new NodeNames(table, roles.node, '', into.log);
  const [type] = roles.state as [number];
  const faults = into.shared(Faults);
  return {
    read(row, line) {
      const time = times.at(row, roles.time, line);
      const event = EVENT.exec(row.cell(type))?.[1]?.toLowerCase();
      if (event === undefined)
        into.log.badRow(line, `fault_start or fault_end in ${columnText(table, type)}`, quoted(row.cell(type)));
      const node = into.node(nodes.at(row, line));
      const fault = faults.named(node, row.joined(roles.fault, ' '), row.joined(roles.cause, ' '));
      faults.events.push({
        fault,
        time,
        isStart: event !== 'end' && event !== 'resolved',
        endsAll: event === 'resolved',
        line,
      });
      into.seen(time);
    },
    end: () => times.describe(),
  };
}

/** The events of all files. A fault may start in one file and end in another. */
class Faults implements SharedState {
  readonly events: FaultEvent[] = [];
  private readonly faults = new Map<string, Fault>();

  constructor(private readonly into: TraceBuilder) {}

  named(node: number, description: string, cause: string): Fault {
    const key = `${node} ${description}`;
    if (!this.faults.has(key))
      this.faults.set(copyOf(key), { node, details: cause === '' ? null : { cause: copyOf(cause) } });
    return this.faults.get(key)!;
  }

  /** Pairs each end with the oldest open start of the same fault, or else of any fault on the same node. */
  finish(): void {
    const { into } = this;
    // Starts sort first, because a fault can start and end at the same time.
    this.events.sort((a, b) => a.time - b.time || Number(b.isStart) - Number(a.isStart));
    const open = new Map<number, FaultEvent[]>();
    for (const event of this.events) {
      const { fault, time, line } = event;
      const starts = open.get(fault.node) ?? [];
      open.set(fault.node, starts);
      if (event.isStart) {
        starts.push(event);
        continue;
      }
      const start = starts.find((one) => one.fault === fault) ?? (event.endsAll ? undefined : starts[0]);
      if (start === undefined) into.log.remark('end of a fault whose start is not in the file; omitted', line, ROWS);
      else into.outage(fault.node, start.time, time, start.line, start.fault.details);
      const isClosed = (one: FaultEvent): boolean => (event.endsAll ? one.fault === fault : one === start);
      open.set(
        fault.node,
        starts.filter((one) => !isClosed(one)),
      );
    }
    for (const { fault, time, line } of [...open.values()].flat())
      into.openOutage(fault.node, time, line, fault.details);
    into.log.note('nodes that never failed are not in the file, so the uptime is that of the nodes that did');
  }
}

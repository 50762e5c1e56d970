import { DOWN, UP } from '../observation/sampled-states.js';
import { numberIn, quoted, type Cells } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import {
  columnOf,
  columnText,
  userNamedColumns,
  isMostly,
  type Roles,
  type RowParser,
  type Table,
} from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

/** The event types by their number, which differs between the two traces. */
const EVENTS_2011 = ['add', 'remove', 'update'];
const EVENTS_2019 = ['unknown', 'add', 'remove', 'update'];
/** Times count from 600 s before the trace. The time 0 means before the trace, and 2^63 − 1 µs means after it. */
const START_SECONDS = 600;
const AFTER_SECONDS = 9e12;

type EventRoles = Roles<'time' | 'node' | 'state'>;

/**
 * The `machine_events` table of Google's cluster traces of 2011 and 2019 (github.com/google/cluster-data). A machine is
 * down from a REMOVE event until its next ADD event.
 */
export const google: TraceFormat = {
  name: 'google',
  description: 'machine events from Google’s cluster traces',
  match(preview) {
    if (userNamedColumns(preview)) return null;
    const [header = [], ...rows] = preview.rows;
    const named: EventRoles = {
      time: columnOf(header, 'time', 'timestamp'),
      node: columnOf(header, 'machine id'),
      state: columnOf(header, 'event type', 'type'),
    };
    const hasOwnColumn = columnOf(header, 'platform id', 'switch id', 'capacity cpus', 'cpus').length > 0;
    const isEvent = (cells: Cells): boolean => /^([0-3]|add|remove|update)$/i.test(cells[named.state[0]!] ?? '');
    const isBare = header.length === 3 && /^type$/i.test(header[named.state[0]!] ?? '');
    const hasHeader =
      Object.values(named).every((columns) => columns.length > 0) &&
      (hasOwnColumn || isBare) &&
      isMostly(rows, isEvent);
    // Under another header, rows of the same shape may mean something else.
    if (!hasHeader && (preview.hasHeaderAbove || !isRowOf2011(header) || !isMostly(preview.rows, isRowOf2011)))
      return null;
    const roles = hasHeader ? named : { time: [0], node: [1], state: [2] };
    const events = hasHeader && columnOf(header, 'event type').length === 0 ? EVENTS_2019 : EVENTS_2011;
    return { roles, hasHeader, open: (table, into) => eventRows(table, roles, events, into) };
  },
};

/** The columns are time, machine ID, event type, platform ID (an opaque string), CPUs and memory. */
function isRowOf2011(cells: Cells): boolean {
  const [time = '', machine = '', type = '', platform = '', ...capacities] = cells;
  const isCapacity = (cell: string): boolean => cell === '' || (numberIn(cell) ?? Infinity) <= 1;
  const isEvent = numberIn(time) !== null && /^\d+$/.test(machine) && /^[012]$/.test(type);
  return isEvent && numberIn(platform) === null && capacities.length === 2 && capacities.every(isCapacity);
}

function eventRows(table: Table, roles: EventRoles, events: readonly string[], into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [roles.time], into.calendar, 'us');
  const [[machine], [type]] = [roles.node as [number], roles.state as [number]];
  const codes = `${events.indexOf('add')} (ADD), ${events.indexOf('remove')} (REMOVE) or ${events.indexOf('update')} (UPDATE)`;
  into.states.listsArrivals = true;
  return {
    read(row, line) {
      const time = times.at(row, roles.time, line);
      const event = events[row.number(type) ?? -1] ?? row.cell(type).toLowerCase();
      if (!events.includes(event))
        into.log.badRow(line, `${codes} in ${columnText(table, type)}`, quoted(row.cell(type)));
      if (row.cell(machine) === '') into.log.badRow(line, `a machine ID in ${columnText(table, machine)}`, '""');
      const node = into.node(row.cell(machine));
      if (time >= AFTER_SECONDS) return into.log.remark('event after the end of the trace; omitted', line, ROWS);
      const at = time === 0 ? START_SECONDS : time;
      if (event === 'add' || event === 'remove') into.state(node, at, event === 'add' ? UP : DOWN, line);
      else into.seen(at);
    },
    end() {
      into.log.note(`event types were read as ${codes}; REMOVE covers both failures and maintenance`);
      return times.describe();
    },
  };
}

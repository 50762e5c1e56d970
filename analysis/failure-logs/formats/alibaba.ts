import { NodeNames } from '../columns/node-names.js';
import { DOWN, UP } from '../observation/sampled-states.js';
import { numberIn, quoted } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import { columnText, userNamedColumns, type Roles, type RowParser, type Table } from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

type EventRoles = Roles<'time' | 'node' | 'state'>;

const EVENT = /^(add|softerror|harderror)$/i;
/** 2017, `server_event.csv`: time, machine, event type, event detail, CPUs, memory, disk. */
const SERVER_EVENT: EventRoles = { time: [0], node: [1], state: [2] };
/** 2018, `machine_meta.csv`: machine, time, two failure domains, CPUs, memory, status. */
const MACHINE_META: EventRoles = { time: [1], node: [0], state: [6] };

/** The machine events of Alibaba's cluster traces (github.com/alibaba/clusterdata). Times are in seconds. */
export const alibaba: TraceFormat = {
  name: 'alibaba',
  description: 'machine events from Alibaba’s cluster traces',
  match(preview) {
    const first = preview.rows[0]!;
    if (userNamedColumns(preview) || first.length !== 7) return null;
    if (numberIn(first[0]) !== null && EVENT.test(first[2]!))
      return { roles: SERVER_EVENT, hasHeader: false, open: serverEvents };
    if (/^m_\d+$/.test(first[0]!) && numberIn(first[1]) !== null && /^[a-z_]+$/i.test(first[6]!))
      return { roles: MACHINE_META, hasHeader: false, open: machineStatuses };
    return null;
  },
};

/** The trace has no event for a recovery, so an error lasts until the machine is added again, or for `--lasts`. */
function serverEvents(table: Table, into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [SERVER_EVENT.time], into.calendar, 's');
  const nodes = new NodeNames(table, SERVER_EVENT.node, '', into.log);
  const { lastsSeconds } = into.options;
  return {
    read(row, line) {
      // A negative time means before the trace.
      const time = Math.max(0, times.at(row, SERVER_EVENT.time, line));
      const event = row.cell(2).toLowerCase();
      if (!EVENT.test(event))
        into.log.badRow(line, `add, softerror or harderror in ${columnText(table, 2)}`, quoted(event));
      const node = into.node(nodes.at(row, line));
      if (event !== 'add' && lastsSeconds !== undefined) return into.failure(node, time, lastsSeconds, line, null);
      if (event !== 'add')
        into.log.remark('no recovery is recorded; the machine is down until it is added again (see --lasts)', line, [
          'error',
          'errors',
        ]);
      into.state(node, time, event === 'add' ? UP : DOWN, line);
    },
    end: () => times.describe(),
  };
}

/** The statuses are not documented. Nearly all rows of the published file have USING. */
function machineStatuses(table: Table, into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [MACHINE_META.time], into.calendar, 's');
  const nodes = new NodeNames(table, MACHINE_META.node, '', into.log);
  return {
    read(row, line) {
      const time = times.at(row, MACHINE_META.time, line);
      const status = row.cell(6).toUpperCase();
      if (status === '') into.log.badRow(line, `a status in ${columnText(table, 6)}`, '""');
      const node = into.node(nodes.at(row, line));
      if (status !== 'USING') into.log.remark('a status other than USING; treated as down', line, ROWS);
      into.state(node, time, status === 'USING' ? UP : DOWN, line);
    },
    end: () => times.describe(),
  };
}

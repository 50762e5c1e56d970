import { DOWN, UP, type NodeState } from '../observation/sampled-states.js';
import { ROWS } from '../table/input-log.js';
import { columnOf, userNamedColumns, type Roles, type RowParser, type Table } from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

type EventRoles = Roles<'time' | 'node' | 'kind' | 'state'>;

const STATES: ReadonlyMap<string, NodeState> = new Map([
  ['NodeReady', UP],
  ['NodeNotReady', DOWN],
]);

/** The output of `kubectl get events -o json`. A node is down from NodeNotReady to NodeReady. */
export const kubernetes: TraceFormat = {
  name: 'kubernetes',
  description: 'events of Kubernetes',
  match(preview) {
    const [header = []] = preview.rows;
    const roles = {
      time: columnOf(header, 'last timestamp'),
      node: columnOf(header, 'involved object name'),
      kind: columnOf(header, 'involved object kind'),
      state: columnOf(header, 'reason'),
    };
    if (userNamedColumns(preview) || Object.values(roles).some(({ length }) => length === 0)) return null;
    const first = columnOf(header, 'first timestamp');
    const layout = { roles: { ...roles, 'first time': first }, hasHeader: true };
    return { ...layout, open: (table, into) => eventRows(table, roles, first, into) };
  },
};

/** @param first the column with the first time of an event that has occurred several times */
function eventRows(table: Table, roles: EventRoles, first: readonly number[], into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [roles.time], into.calendar);
  return {
    read(row, line) {
      // The pods of a failed node get the event NodeNotReady too.
      const state = row.joined(roles.kind, '') === 'Node' ? STATES.get(row.joined(roles.state, '')) : undefined;
      if (state === undefined) return into.log.remark('not a change of the readiness of a node; omitted', line, ROWS);
      const last = times.at(row, roles.time, line);
      const earliest = row.joined(first, '') === '' ? last : times.at(row, first, line);
      const node = into.node(row.joined(roles.node, ''));
      if (earliest < last) {
        into.log.remark('a repeated event, of which only the first and the last time are known', line, ROWS);
        into.state(node, earliest, state, line);
      }
      into.state(node, last, state, line);
    },
    end: () => times.describe(),
  };
}

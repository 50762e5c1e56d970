import { numberIn, quoted } from '../table/cells.js';
import { columnOf, columnText, userNamedColumns, type Roles, type RowParser, type Table } from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

type ArchiveRoles = Roles<'node' | 'name' | 'state' | 'start' | 'end'>;

/** The columns are event, component, node, platform, name, type (0: down, 1: up), start, end and reason. */
const DEFAULT_ROLES: ArchiveRoles = { node: [2, 3], name: [4], state: [5], start: [6], end: [7] };

/** The Failure Trace Archive's `event_trace.tab`, with or without a header. */
export const archive: TraceFormat = {
  name: 'fta',
  description: 'the Failure Trace Archive’s event_trace.tab',
  match(preview) {
    if (userNamedColumns(preview)) return null;
    const first = preview.rows[0]!;
    const found: ArchiveRoles = {
      node: columnOf(first, 'node id').flatMap((id) => [id, ...columnOf(first, 'platform id')]),
      name: columnOf(first, 'node name'),
      state: columnOf(first, 'event type'),
      start: columnOf(first, 'event start time'),
      end: columnOf(first, 'event stop time', 'event end time'),
    };
    const isNamed = [found.node, found.state, found.start, found.end].every((columns) => columns.length > 0);
    const hasHeader = isNamed || (columnOf(first, 'event id')[0] === 0 && columnOf(first, 'component id')[0] === 1);
    // Require an end time greater than 1, so that an availability matrix, which contains only ones and zeros, is not
    // mistaken for this format.
    const isData = (cells: readonly string[]): boolean =>
      /^[01](\.0)?$/.test(cells[5] ?? '') &&
      (cells.length === 9 || cells.length === 8 || cells[9] === '') &&
      cells.slice(0, 4).every((cell) => /^(\d+(\.0)?|NULL)$/.test(cell)) &&
      (numberIn(cells[7]) ?? 0) > 1;
    // Aligned files have extra tabs in some rows. They are matched when the text is split at all whitespace.
    const isAligned =
      preview.syntax === 'delimited' && preview.rows.some((cells) => cells.length > 9 && cells[6] === '');
    if (isAligned || (!hasHeader && (preview.hasHeaderAbove || !isData(first)))) return null;
    const roles = isNamed ? found : DEFAULT_ROLES;
    return { roles, hasHeader, open: (table, into) => eventRows(table, roles, into) };
  },
};

function eventRows(table: Table, roles: ArchiveRoles, into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [roles.start, roles.end], into.calendar, 's');
  const [type] = roles.state as [number];
  let [lastIdentity, node] = [null as string | null, 0];
  return {
    read(row, line) {
      const from = times.at(row, roles.start, line);
      const to = into.checkedEnd(from, times.at(row, roles.end, line), line);
      const state = row.number(type);
      if (state !== 0 && state !== 1)
        into.log.badRow(
          line,
          `the event type 0 (down) or 1 (up) in ${columnText(table, type)}`,
          quoted(row.cell(type)),
        );
      const identity = row.joined(roles.node, ' ');
      if (identity !== lastIdentity) {
        // Names are not unique: 10.1 and 10.100 are the same number, so some files give both nodes one name.
        const [id, name] = [row.cell(roles.node[0]!), row.joined(roles.name, '')];
        node = into.distinctNode(identity, name === '' || name === 'NULL' ? `node ${id}` : name, id);
        lastIdentity = identity;
      }
      into.observed.add(node, from, to);
      if (state === 0) return into.outage(node, from, to, line);
      into.seen(from);
      into.seen(to);
    },
    end: () => times.describe(),
  };
}

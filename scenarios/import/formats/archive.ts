import { numberIn } from '../cells.js';
import { columnOf, type RecordFormat } from './format.js';

/** The default index and the possible headings of each column. */
const COLUMNS = [
  [2, 'node id'],
  [4, 'node name'],
  [5, 'event type'],
  [6, 'event start time'],
  [7, 'event stop time', 'event end time'],
] as const;

/**
 * The Failure Trace Archive's `event_trace.tab`, with or without a header. Its columns are event, component, node,
 * platform, name, type (0: down, 1: up), start, end and reason.
 */
export const archive: RecordFormat = {
  name: 'fta',
  says: 'the Failure Trace Archive’s event_trace.tab',
  begin(first, into) {
    const headings = first.map((cell) => cell.replace(/^#\s*/, ''));
    const found = COLUMNS.map(([, ...names]) => columnOf(headings, ...names));
    const isHeading = /^event.id$/i.test(headings[0] ?? '') || !found.includes(-1);
    // Require an end time greater than 1, so that an availability matrix, which contains only ones and zeros, is not
    // mistaken for this format.
    const isData = /^[01]$/.test(first[5] ?? '') && first.length <= 10 && (numberIn(first[7]) ?? 0) > 1;
    if (!isHeading && !isData) return null;
    const columns = found.includes(-1) ? COLUMNS.map(([usual]) => usual) : found;
    const [id, name, type, start, end] = columns as [number, number, number, number, number];
    const ended: number[] = [];
    return {
      isHeading,
      read(row, line) {
        const named = row.cell(name);
        const node = into.node(named === '' || named === 'NULL' ? `node ${row.cell(id)}` : named);
        const [from, to] = [into.time(row, start, line), into.time(row, end, line)];
        if (from > (ended[node] ?? Infinity))
          into.remark('no data between two events of a node; treated as uptime', line, ['gap', 'gaps']);
        ended[node] = Math.max(to, ended[node] ?? to);
        const state = row.number(type);
        if (state === 0) return into.outage(node, from, to, line);
        if (state !== 1) {
          const given = JSON.stringify(row.cell(type));
          into.fail(line, `expected the event type 0 (down) or 1 (up), got ${given}`);
        }
        into.seen(from);
        into.seen(to);
      },
    };
  },
};

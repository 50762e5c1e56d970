import type { TraceBuilder } from '../trace-builder.js';
import type { Row } from '../row.js';
import { checkWidth, columnOf, type RecordFormat } from './format.js';

/**
 * Service outages: `start_time, end_time, status, service`, where `status` is the fraction of the service that was
 * down.
 */
export const outageList: RecordFormat = {
  name: 'outages',
  says: 'a list of outages',
  begin(first, into) {
    const [start, end] = [columnOf(first, 'start time'), columnOf(first, 'end time')];
    if (start < 0 || end < 0) return null;
    const status = columnOf(first, 'status');
    const service = columnOf(first, 'service', 'node');
    return {
      isHeading: true,
      read(row, line) {
        checkWidth(row, first, into, line);
        const node = service < 0 ? into.node('all') : into.nodeIn(row, service, line);
        const [from, to] = [into.time(row, start, line), into.time(row, end, line)];
        const share = status < 0 ? 1 : shareIn(row, status, into, line);
        into.outage(node, from, to, line, share === 1 ? null : { share });
      },
    };
  },
};

/** Parses `0.25` or `25 %`. An empty cell means a complete outage. */
function shareIn(row: Row, column: number, into: TraceBuilder, line: number): number {
  const cell = row.cell(column);
  if (cell === '') return 1;
  const percent = /^(\d+(?:[.,]\d+)?)\s*%$/.exec(cell)?.[1];
  const share = percent === undefined ? row.number(column) : Number(percent.replace(',', '.')) / 100;
  if (share !== null && share >= 0 && share <= 1) return share;
  return into.fail(
    line,
    `expected the fraction that was down (0 to 1) in column ${column + 1}, got ${JSON.stringify(cell)}`,
  );
}

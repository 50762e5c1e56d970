import { dateIn, numberIn, type Cells } from '../cells.js';
import { columnOf, type RecordFormat } from './format.js';

/**
 * One state change per line: `time node up` or `time node down`. This covers the `.evt` files in Godfrey's Repository
 * of Availability Traces, which can have additional columns.
 */
export const changes: RecordFormat = {
  name: 'changes',
  says: 'state changes: time, node, up or down',
  begin(first, into) {
    const headings = [columnOf(first, 'time'), columnOf(first, 'node'), columnOf(first, 'state')] as const;
    const isHeading = !headings.includes(-1);
    if (!isHeading && !isChange(first)) return null;
    const [time, node, state] = isHeading ? headings : [0, 1, 2];
    return {
      isHeading,
      read(row, line) {
        const says = row.cell(state);
        const isUp = says === 'up' || (says !== 'down' && /^up$/i.test(says));
        if (!isUp && says !== 'down' && !/^down$/i.test(says)) {
          const found = JSON.stringify(row.cells().join(' '));
          into.fail(line, `expected a time, a node, and up or down, got ${found}`);
        }
        into.state(into.nodeIn(row, node, line), into.time(row, time, line), isUp, line);
      },
    };
  },
};

/**
 * True if the cells look like a state change. A line with more than three cells must start with a time, so that a title
 * such as “All were down …” does not match.
 */
function isChange([time, , state = '', ...more]: Cells): boolean {
  return /^(up|down)$/i.test(state) && (more.length === 0 || numberIn(time) !== null || dateIn(time) !== null);
}

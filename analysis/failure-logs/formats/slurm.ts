import { IntervalRows } from '../columns/interval-rows.js';
import { ROWS } from '../table/input-log.js';
import { columnOf, withNamed } from '../table/table.js';
import type { TraceFormat } from './format.js';

/** The output of Slurm's `sacctmgr -P show event`, with one row for each period in which a node was down or drained. */
export const slurm: TraceFormat = {
  name: 'outages',
  description: 'node events of Slurm',
  match(preview) {
    const [header = []] = preview.rows;
    const detected = {
      node: columnOf(header, 'node name'),
      start: columnOf(header, 'time start'),
      end: columnOf(header, 'time end'),
      cause: columnOf(header, 'reason'),
    };
    const roles =
      columnOf(header, 'cluster').length > 0 ? withNamed(preview, detected, ['node', 'start', 'end']) : null;
    if (roles === null) return null;
    return {
      roles,
      hasHeader: true,
      open(table, into) {
        if (table.syntax === 'whitespace')
          into.log.fail(
            null,
            'the columns are aligned with spaces, which hides empty cells and truncates names',
            'export the events with `sacctmgr -P show event`',
          );
        const rows = new IntervalRows(table, roles, into);
        return {
          read(row, line) {
            if (row.joined(roles.node, '') !== '') rows.read(row, line);
            else into.log.remark('an event of the cluster, which names no node; omitted', line, ROWS);
          },
          end: () => rows.end(),
        };
      },
    };
  },
};

import { quantile } from '../../../harness/statistics.js';
import { numberIn, quoted, type Cells } from '../table/cells.js';
import { NODES } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import {
  userNamedColumns,
  isMostly,
  REMAINING,
  type Interpretation,
  type RowParser,
  type Table,
} from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

/** The probe interval is estimated from the first outages, if there are enough of them. */
const LENGTHS_MIN = 100;
const LENGTHS_MAX = 10_000;

/**
 * The `.avt` files in Godfrey's Repository of Availability Traces. Each line has a node's name, its number of sessions
 * (periods in which it was up), and the start and end of each session.
 */
export const sessions: TraceFormat = {
  name: 'avt',
  description: 'sessions of nodes, as in Godfrey’s .avt files',
  isWide: true,
  match(preview) {
    const { rows, hasHeaderAbove, syntax } = preview;
    if (userNamedColumns(preview) || (hasHeaderAbove && syntax !== 'whitespace') || !isSessionLine(rows[0]!))
      return null;
    // Require at least one time greater than 1, so that an availability matrix, which contains only ones and zeros, is
    // not mistaken for this format.
    const first = rows.slice(0, 20);
    if (!first.some((cells) => isSessionLine(cells) && numberIn(cells.at(-1))! > 1)) return null;
    if (first.length > 2 && !isMostly(first, isSessionLine)) return null;
    const roles = { node: [0], count: [1], sessions: [REMAINING] };
    return { roles, hasHeader: false, open: (table, into) => new SessionRows(table, into) };
  },
};

function isSessionLine([, count, ...times]: Cells): boolean {
  return times.length === 2 * (numberIn(count) ?? NaN) && times.every((cell) => numberIn(cell) !== null);
}

class SessionRows implements RowParser {
  private readonly times: TimeColumns;
  /** The start of each node's first session and the end of its last. */
  private readonly spans = new Map<number, { readonly from: number; readonly to: number; readonly line: number }>();
  private readonly lengths: number[] = [];
  private readonly row: number[] = [];

  constructor(
    table: Table,
    private readonly into: TraceBuilder,
  ) {
    this.times = new TimeColumns(table, [[2]], into.calendar, 's');
  }

  read(row: Row, line: number): void {
    const { into } = this;
    const times = this.timesIn(row, line);
    if (times.length === 0) return into.log.remark('never up; omitted', line, NODES);
    const node = into.node(row.cell(0));
    if (this.spans.has(node)) return into.log.remark('listed more than once; the first line is used', line, NODES);
    this.spans.set(node, { from: times[0]!, to: times.at(-1)!, line });
    into.seen(times[0]!);
    into.seen(times.at(-1)!);
    for (let index = 2; index < times.length; index += 2) {
      if (times[index] === times[index - 1]) continue;
      into.outage(node, times[index - 1]!, times[index]!, line);
      if (this.lengths.length < LENGTHS_MAX) this.lengths.push(times[index]! - times[index - 1]!);
    }
  }

  private timesIn(row: Row, line: number): readonly number[] {
    const { log } = this.into;
    if (row.length !== 2 + 2 * (row.number(1) ?? NaN))
      log.badRow(
        line,
        'a start and an end time for each session',
        `${row.length - 2} times for ${row.cell(1)} sessions`,
      );
    const times = this.row;
    times.length = 0;
    for (let index = 2; index < row.length; index++) {
      const time = this.times.numberAt(row, index) ?? log.badRow(line, 'a time', quoted(row.cell(index)));
      if (index > 2 && time < times[index - 3]!)
        log.badRow(line, 'times that do not decrease', `${time} after ${times[index - 3]}`);
      times.push(time);
    }
    return times;
  }

  /**
   * Adds the time after each node's last session as an outage. Every session ends when the measurement does, and the
   * nodes may be probed one after another. A node is therefore down only if it misses more than one probe interval.
   */
  end(): Interpretation {
    const { into, lengths } = this;
    const interval = lengths.length < LENGTHS_MIN ? 0 : quantile(Float64Array.from(lengths).sort(), 0.1);
    const { from: first, to: last } = into;
    for (const [node, { from, to, line }] of this.spans) {
      if (from > first + interval) into.observed.add(node, from, Infinity);
      if (to === last || last - to < interval) continue;
      into.log.remark('last session ends before the trace does; treated as down from then on', line, NODES);
      into.outage(node, to, last, line);
    }
    return this.times.describe();
  }
}

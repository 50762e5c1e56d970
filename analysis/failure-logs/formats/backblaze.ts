import { NodeNames } from '../columns/node-names.js';
import { quoted } from '../table/cells.js';
import { columnOf, columnText, withNamed, type Roles, type RowParser, type Table } from '../table/table.js';
import { TimeColumns } from '../time/time-columns.js';
import type { SharedState, TraceBuilder } from '../trace-builder.js';
import type { TraceFormat } from './format.js';

const DAY_SECONDS = 86_400;

/**
 * Backblaze's drive stats: one row per drive and day, in one file per day. `failure` is 1 on the last day on which a
 * drive worked. A failed drive is replaced rather than repaired, so the data has no repair times.
 */
export const backblaze: TraceFormat = {
  name: 'backblaze',
  description: 'Backblaze drive stats',
  match(preview) {
    const header = preview.rows[0]!;
    const detected = {
      time: columnOf(header, 'date'),
      node: columnOf(header, 'serial number'),
      state: columnOf(header, 'failure'),
    };
    if (Object.values(detected).some((columns) => columns.length === 0)) return null;
    const roles = withNamed(preview, detected, ['time', 'node', 'state']);
    return roles && { roles, hasHeader: true, open: (table, into) => driveRows(table, roles, into) };
  },
};

/** The measure that Backblaze reports: failures per year of drive operation. */
class FailureRate implements SharedState {
  driveDays = 0;
  failures = 0;

  constructor(private readonly into: TraceBuilder) {}

  finish(): void {
    const { driveDays, failures } = this;
    const rate = ((100 * 365 * failures) / driveDays).toFixed(2);
    this.into.log.note(`annualized failure rate ${rate} % (failures: ${failures}, drive days: ${driveDays})`);
  }
}

function driveRows(table: Table, roles: Roles<'time' | 'node' | 'state'>, into: TraceBuilder): RowParser {
  const times = new TimeColumns(table, [roles.time], into.calendar);
  const nodes = new NodeNames(table, roles.node, '', into.log);
  const [failure] = roles.state as [number];
  const total = into.shared(FailureRate);
  return {
    read(row, line) {
      const day = times.at(row, roles.time, line);
      const failed = row.number(failure);
      if (failed !== 0 && failed !== 1)
        into.log.badRow(line, `0 or 1 in ${columnText(table, failure)}`, quoted(row.cell(failure)));
      const node = into.node(nodes.at(row, line));
      into.seen(day);
      into.seen(day + DAY_SECONDS);
      into.observed.add(node, day, day + DAY_SECONDS);
      total.driveDays++;
      total.failures += failed;
      if (failed === 1) into.failure(node, day, DAY_SECONDS, line, null);
    },
    end: () => times.describe(),
  };
}

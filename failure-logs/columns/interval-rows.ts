import { isMissing, numberIn, quoted } from '../table/cells.js';
import { ROWS } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import { isTotalLabel } from '../table/summary-labels.js';
import { columnText, valuesIn, type Interpretation, type Roles, type RowParser, type Table } from '../table/table.js';
import {
  fieldsInHeading,
  fieldsOfUnit,
  lengthInFields,
  unitOfLengths,
  type ClockFields,
} from '../time/clock-fields.js';
import { TimeColumns } from '../time/time-columns.js';
import { lengthIn, lengthInSeconds, unitText, type Unit } from '../time/units.js';
import type { TraceBuilder } from '../trace-builder.js';
import type { ColumnRole } from './guess-roles.js';
import { NodeNames } from './node-names.js';
import { SeverityColumn } from './shares.js';
import { StateColumn } from './states.js';

/** The assumed length of a failure whose end is not recorded. */
const DEFAULT_LASTS_SECONDS = 3_600;
/** Words and placeholder dates that mean that an outage has not ended. */
const ONGOING = /^(ongoing|open|now|present|current|unresolved|active)$|^(000[01]|9999)-/i;

/** Reads a table in which each row is an outage, with a start and an end, a duration or neither. */
export class IntervalRows implements RowParser {
  readonly nodes: NodeNames;
  private readonly roles: Roles<Exclude<ColumnRole, 'time'>>;
  private readonly times: TimeColumns;
  private readonly durationUnit: Unit | undefined;
  /** The known forms of a duration such as `1:30`. The first that fits a cell applies. */
  private readonly clockForms: readonly ClockFields[];
  /** True if the duration is headed "downtime", as in daily reports, so that zero means no outage. */
  private readonly isDowntime: boolean;
  private readonly severity: SeverityColumn | undefined;
  private readonly state: StateColumn | undefined;
  /** The columns in which `Total` marks a summary. As a severity or a cause, it describes an outage. */
  private readonly labelColumns: readonly number[];

  /**
   * @param documented the unit of numeric times, if the format specifies one
   * @throws UsageError if a unit is ambiguous
   */
  constructor(
    private readonly table: Table,
    roles: Roles<'node' | 'start'> & Partial<Roles<ColumnRole>>,
    private readonly into: TraceBuilder,
    documented?: Unit,
  ) {
    const { log, options } = into;
    const { start, end, node, severity, state } = (this.roles = {
      end: [],
      duration: [],
      severity: [],
      state: [],
      cause: [],
      ...roles,
    });
    this.times = new TimeColumns(table, [start, end], into.calendar, documented);
    this.nodes = new NodeNames(table, node, 'all', log);
    const isFirstUsed = Object.values(this.roles).some((columns) => columns.includes(0));
    this.labelColumns = isFirstUsed ? node : [0, ...node];
    this.durationUnit = this.unitOfDurations();
    const heading = table.headings[this.roles.duration[0] ?? -1] ?? '';
    this.clockForms = clockFormsOf(heading, options.durationUnit);
    this.isDowntime = /down/i.test(heading);
    if (severity.length > 0) this.severity = new SeverityColumn(table, severity[0]!, options.severities, log);
    if (state.length > 0) this.state = new StateColumn(table, state[0]!, options.down, log);
  }

  private unitOfDurations(): Unit | undefined {
    const { table, times } = this;
    const [column] = this.roles.duration;
    if (column === undefined) return undefined;
    this.into.log.applicable.add('durationUnit');
    const { durationUnit, unit } = this.into.options;
    const heading = table.headings[column] ?? '';
    const stated = durationUnit ?? unitOfLengths(heading);
    if (stated !== undefined) return stated;
    const number = valuesIn(table.sample, column).find((cell) => numberIn(cell) !== null);
    if (number === undefined) return undefined;
    this.into.log.applicable.add('unit');
    if (times.unit === 's' || unit !== undefined) return unit ?? 's';
    const message = `the durations in ${columnText(table, column)}, such as ${quoted(number)}, have no unit`;
    return this.into.log.fail(null, message, 'pass --duration-unit with ms, s, min, h or d');
  }

  read(row: Row, line: number): void {
    const { roles } = this;
    for (const column of this.labelColumns)
      if (isTotalLabel(row.cell(column))) this.into.log.badRow(line, 'an outage', 'a total');
    const from = this.times.at(row, roles.start, line);
    const to = this.endOf(row, from, line);
    const isUp = (this.state?.at(row, line) ?? false) || (this.isDowntime && to === from);
    if (isUp) this.into.log.remark('the node was up, so the row is not an outage', line, ROWS);
    if (this.table.syntax === 'json')
      for (const name of this.nodes.allAt(row, line)) this.add(name, from, to, isUp, row, line);
    else this.add(this.nodes.at(row, line), from, to, isUp, row, line);
  }

  private add(name: string, from: number, to: number | null, isUp: boolean, row: Row, line: number): void {
    const { into } = this;
    const share = isUp ? null : this.severity === undefined ? 1 : this.severity.at(row, line);
    const node = into.node(name);
    if (share === null) {
      into.seen(from);
      return into.seen(to ?? from);
    }
    let cause = '';
    for (const column of this.roles.cause) cause ||= row.cell(column);
    const details = share === 1 && cause === '' ? null : { share, cause: cause === '' ? undefined : cause };
    if (to !== null) into.outage(node, from, to, line, details);
    else if (this.roles.end.length + this.roles.duration.length > 0) into.outageWithoutEnd(node, from, line, details);
    else into.failure(node, from, DEFAULT_LASTS_SECONDS, line, details);
  }

  /** Returns the end time, or null if the row has none. */
  private endOf(row: Row, from: number, line: number): number | null {
    const { start, end, duration } = this.roles;
    const column = end.at(-1) ?? duration[0];
    if (column === undefined) return null;
    if (row.length <= column) this.into.log.badRow(line, `at least ${column + 1} columns`, row.length);
    if ((this.times.hasDates || !row.startsWithDigit(column)) && isAbsent(row.cell(column))) {
      const [other] = end.length > 0 ? duration : [];
      return other === undefined || isAbsent(row.cell(other)) ? null : from + this.lengthAt(row, other, line);
    }
    if (end.length === 0) return from + this.lengthAt(row, column, line);
    const to = this.times.at(row, end, line);
    // If the start and the end share a date column, an earlier time of day belongs to the next day.
    if (to < from && end.length > 1 && end[0] === start[0]) return to + 86_400;
    return this.into.checkedEnd(from, to, line);
  }

  private lengthAt(row: Row, column: number, line: number): number {
    const [number, unit] = [row.number(column), this.durationUnit];
    const seconds =
      number === null ? this.writtenLength(row.cell(column), line) : unit && lengthInSeconds(number, unit);
    if (typeof seconds === 'number' && seconds >= 0) return seconds;
    return this.into.log.badRow(line, `a duration in ${columnText(this.table, column)}`, quoted(row.cell(column)));
  }

  private writtenLength(cell: string, line: number): number | null {
    for (const fields of this.clockForms) {
      const seconds = lengthInFields(cell, fields);
      if (seconds !== null) return seconds;
    }
    if (/^\d+:\d\d$/.test(cell))
      this.into.log.remark('duration read as hours:minutes; for minutes:seconds, pass --duration-unit min', line);
    return lengthIn(cell);
  }

  end(): Interpretation {
    const times = this.times.describe();
    if (this.durationUnit === undefined) return times;
    const unit = unitText(this.durationUnit === 'days' ? 'd' : this.durationUnit);
    return { ...times, timeUnit: `${times.timeUnit}; durations in ${unit}` };
  }
}

/** @param given the unit that the user has stated, which overrides the heading */
function clockFormsOf(heading: string, given: Unit | undefined): ClockFields[] {
  const stated = fieldsInHeading(heading);
  // Under `h:mm:ss`, some programs write 90 seconds as `1:30` and others 90 minutes, so that cell gets a note.
  const ofUnit = fieldsOfUnit(given ?? (stated.length === 0 ? unitOfLengths(heading) : undefined));
  return ofUnit === undefined ? stated : [ofUnit, ...stated];
}

function isAbsent(cell: string): boolean {
  return ONGOING.test(cell) || isMissing(cell);
}

import { isMissing, numberIn, quoted } from '../table/cells.js';
import type { Row } from '../table/row.js';
import { columnText, valuesIn, type Interpretation, type Roles, type Table } from '../table/table.js';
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

/** Words and placeholder dates that mean that an outage has not ended. */
const ONGOING = /^(ongoing|open|now|present|current|unresolved|active)$|^(000[01]|9999)-/i;

/** Reads the start of each row of a table, and its end or its duration if it has one. */
export class IntervalTimes {
  private readonly times: TimeColumns;
  private readonly durationUnit: Unit | undefined;
  /** The known forms of a duration such as `1:30`. The first that fits a cell applies. */
  private readonly clockForms: readonly ClockFields[];

  /**
   * @param documented the unit of numeric times, if the format specifies one
   * @throws UsageError if a unit is ambiguous
   */
  constructor(
    private readonly table: Table,
    private readonly roles: Roles<'start' | 'end' | 'duration'>,
    private readonly into: TraceBuilder,
    documented?: Unit,
  ) {
    this.times = new TimeColumns(table, [roles.start, roles.end], into.calendar, documented);
    this.durationUnit = this.unitOfDurations();
    this.clockForms = clockFormsOf(table.headings[roles.duration[0] ?? -1] ?? '', into.options.durationUnit);
  }

  get hasDates(): boolean {
    return this.times.hasDates;
  }

  get areLocal(): boolean {
    return this.times.areLocal;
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

  startOf(row: Row, line: number): number {
    return this.times.at(row, this.roles.start, line);
  }

  /** Returns the end time, or null if the row has none. */
  endOf(row: Row, from: number, line: number): number | null {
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

  describe(): Interpretation {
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

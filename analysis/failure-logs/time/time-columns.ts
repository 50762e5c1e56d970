import { numberIn, quoted, type Cells } from '../table/cells.js';
import { ROWS, type InputLog } from '../table/input-log.js';
import type { Row } from '../table/row.js';
import { columnOf, columnText, headingOf, isMostly, type Interpretation, type Table } from '../table/table.js';
import { DateOrder } from './date-order.js';
import { dateIn } from './dates.js';
import { inferUnit, isSpreadsheetDate, unixUnitOf, type InferredUnit } from './infer-unit.js';
import { TimeZone } from './time-zone.js';
import { timeInSeconds, unitText, type Unit } from './units.js';
import { zoneChoices, type StatedZone } from './zone-abbreviations.js';

/** Options for parsing the times in a failure trace. */
export interface TimeOptions {
  /** The unit of numeric times. Default: inferred from the format, the heading or the values, or else seconds. */
  readonly unit?: Unit;
  /** Whether dates such as 01/02/2024 start with the day. Default: inferred from the dates, or else false. */
  readonly dayFirst?: boolean;
  /** The time zone of dates that have no UTC offset, or an ambiguous one such as CST, as in `Europe/Berlin`. Default: UTC. */
  readonly timeZone?: string;
  /**
   * A zone whose clocks went back when those of the log did.
   *
   * @internal
   */
  readonly guessedTimeZone?: string;
  /**
   * True if the rows are known to begin with the newest.
   *
   * @internal
   */
  readonly isNewestFirst?: boolean;
}

/** Times outside the years 1900 to 2500 are placeholders, or are in another unit than the rest of the file. */
const EARLIEST = -2.3e9;
const LATEST = 1.7e10;

/** The settings for times that all files of a trace share. */
export class Calendar {
  readonly order: DateOrder;
  readonly zone: TimeZone | null;

  constructor(
    readonly options: TimeOptions,
    readonly log: InputLog,
  ) {
    this.order = new DateOrder(options.dayFirst, log);
    const name = options.timeZone ?? options.guessedTimeZone;
    this.zone = name === undefined ? null : new TimeZone(name);
  }

  /**
   * Adds a note if a date's zone is ambiguous, and was given its usual meaning.
   *
   * @throws UsageError if it has no usual meaning
   */
  checkZone({ ambiguous: zone, isNamed }: StatedZone, cell: string, line: number): void {
    if (zone === undefined) return;
    if (isNamed === true) return void this.log.applicable.add('timeZone');
    const { abbreviation, usual } = zone;
    if (usual === undefined)
      this.log.fail(line, `${abbreviation} in ${quoted(cell)} stands for several time zones`, zoneChoices(zone));
    this.log.note(`${abbreviation} was read as in ${usual}; for its other meaning, ${zoneChoices(zone)}`);
  }
}

/** True if the cell is a number, or a date in either order. */
export function isTime(cell: string | undefined): boolean {
  return numberIn(cell) !== null || isDate(cell);
}

export function isDate(cell: string | undefined): boolean {
  return numberIn(cell) === null && (dateIn(cell) ?? dateIn(cell, true)) !== null;
}

/**
 * Reads the times in one table. A time may be spread over two columns, one for the date and one for the time of day.
 */
export class TimeColumns {
  /** True if most times are dates rather than numbers. */
  readonly hasDates: boolean;
  /** The unit of numeric times. */
  readonly unit: Unit | 'dates';
  private readonly description: string;
  private readonly earliest: number;
  private readonly latest: number;
  /** True if the heading says that the dates are in UTC. */
  private readonly isUtc: boolean;
  private readonly counts = { local: 0, withOffset: 0 };
  /** Consecutive rows often have the same time, and parsing a date is slow. */
  private lastCell = '';
  private lastTime = NaN;

  /**
   * @param times the columns of each time in a row, such as its start and its end
   * @param documented the unit that the format's documentation specifies
   * @throws UsageError if the unit is ambiguous
   */
  constructor(
    private readonly table: Table,
    times: readonly (readonly number[])[],
    private readonly calendar: Calendar,
    documented?: Unit,
  ) {
    const present = times.filter((columns) => columns.length > 0);
    const textOf = (cells: Cells, columns: readonly number[]): string =>
      columns.map((column) => cells[column]).join(' ');
    const cells = table.sample.flatMap((row) => present.map((columns) => textOf(row, columns)));
    calendar.order.examine(cells);
    const { unit, description, isUnix = false } = this.unitOf(cells, present.flat(), documented);
    this.unit = unit;
    this.description = description;
    this.hasDates = unit === 'dates';
    this.earliest = isUnix ? 1e8 : EARLIEST;
    this.latest = documented === undefined && calendar.options.unit === undefined ? LATEST : Infinity;
    const zone = columnOf(table.headings, 'time zone', 'tz')[0];
    if (zone !== undefined && calendar.zone === null)
      calendar.log.note(
        `${columnText(table, zone)} is not applied; select one zone with --where, and name it with --time-zone`,
      );
    this.isUtc = /\b(utc|gmt)\b/.test(headingOf(table.headings[present[0]?.at(-1) ?? -1] ?? ''));
  }

  /** True if the times so far are dates without an offset, which a change of the clocks can make ambiguous. */
  get areLocal(): boolean {
    return this.counts.local > 0 && this.counts.withOffset === 0 && !this.isUtc;
  }

  private unitOf(cells: readonly string[], columns: readonly number[], documented: Unit | undefined): InferredUnit {
    if (isMostly(cells.slice(0, 200).filter(isTime), isDate)) return { unit: 'dates', description: 'dates' };
    this.calendar.log.applicable.add('unit');
    const { unit } = this.calendar.options;
    if (unit !== undefined) return { unit, description: `${unitText(unit)} (--unit)` };
    if (documented !== undefined) return { unit: documented, description: unitText(documented) };
    return inferUnit(this.table, columns, this.calendar.log);
  }

  /**
   * Returns the time in seconds.
   *
   * @throws BadRow if the cell is not a time
   */
  at(row: Row, columns: readonly number[], line: number): number {
    const number = this.hasDates || columns.length > 1 ? null : this.numberAt(row, columns[0]!);
    const time = number ?? this.dateAt(row, columns, line);
    if (time >= this.earliest && time <= this.latest) return time;
    const { log, order } = this.calendar;
    const [cell, where] = [row.joined(columns, ' '), columnText(this.table, columns.at(-1)!)];
    if (!Number.isNaN(time))
      return log.badRow(line, `a time in the same era and unit as the others in ${where}`, quoted(cell));
    const spelling = cell.includes(':') ? 'write dates with a year, as in 2024-03-01 10:00' : undefined;
    return log.badRow(
      line,
      `${this.hasDates ? 'a date' : 'a time'} in ${where}`,
      quoted(cell),
      order.hint(cell) ?? spelling,
    );
  }

  /** Returns NaN if the cells are not a date. */
  private dateAt(row: Row, columns: readonly number[], line: number): number {
    const cell = row.joined(columns, ' ');
    if (cell !== this.lastCell) [this.lastCell, this.lastTime] = [cell, this.parse(cell, line) ?? NaN];
    return this.lastTime;
  }

  /** Returns the numeric time in a column in seconds, or null. */
  numberAt(row: Row, column: number): number | null {
    const number = row.number(column);
    if (number === null || this.unit === 's') return number;
    return this.inSeconds(number, this.unit === 'dates' ? 's' : this.unit);
  }

  private inSeconds(number: number, unit: Unit): number {
    return unit === 'days' ? this.fromLocal(timeInSeconds(number, unit)) : timeInSeconds(number, unit);
  }

  private parse(cell: string, line: number): number | null {
    const date = this.calendar.order.parse(cell, line, this.calendar.options.timeZone);
    if (date !== null) {
      if (!this.hasDates) this.calendar.log.remark('a date among numeric times; converted to Unix time', line, ROWS);
      if (date.zone === undefined) return this.fromLocal(date.seconds);
      this.calendar.checkZone(date.zone, cell, line);
      this.counts.withOffset++;
      return date.seconds;
    }
    // A number among dates is accepted only if it is a date in another notation.
    const number = numberIn(cell);
    if (number === null) return null;
    this.calendar.log.applicable.add('unit');
    const unit = this.calendar.options.unit ?? (isSpreadsheetDate(number) ? 'days' : unixUnitOf(number));
    return unit === undefined ? null : this.inSeconds(number, unit);
  }

  private fromLocal(shown: number): number {
    if (this.counts.local++ === 0 && !this.isUtc) this.calendar.log.applicable.add('timeZone');
    return this.calendar.zone === null || this.isUtc ? shown : this.calendar.zone.instant(shown);
  }

  describe(): Interpretation {
    const { local, withOffset } = this.counts;
    const { order, options } = this.calendar;
    const given = this.isUtc ? 'UTC (from the heading)' : options.timeZone;
    const assumed = options.guessedTimeZone ? `${options.guessedTimeZone}, whose clocks repeat the same hour` : 'UTC';
    const zone = given ?? `not stated; read as ${assumed} (see --time-zone)`;
    const zones = [...(withOffset > 0 ? ['as stated in each date'] : []), ...(local > 0 ? [zone] : [])];
    return {
      timeUnit: this.hasDates ? order.describe() : this.description,
      timeZone: zones.length === 0 ? null : zones.join('; for the other dates, '),
    };
  }
}

import { SecondPass } from '../second-pass.js';
import { quoted } from '../table/cells.js';
import type { InputLog } from '../table/input-log.js';
import { dateIn, type ParsedDate } from './dates.js';

/** One order is preferred if the other would spread the same dates at least this many times further apart. */
const SPREAD_RATIO = 5;

/**
 * Decides whether dates such as 01/02/2024 start with the day or the month. All files of a trace share the decision.
 */
export class DateOrder {
  isDayFirst: boolean;
  /** The evidence that settles the order; null while there is none. */
  private proof: string | null;
  /** The first line with a date that would be different in the other order. */
  private ambiguousLine: number | null = null;
  private isUsed = false;

  constructor(
    dayFirst: boolean | undefined,
    private readonly log: InputLog,
  ) {
    this.isDayFirst = dayFirst ?? false;
    this.proof = dayFirst === undefined ? null : '';
  }

  /** Chooses the order from the first dates of a file, given in the order in which they appear. */
  examine(cells: readonly string[]): void {
    if (this.proof !== null || this.isUsed) return;
    const readings = cells
      .filter((cell) => /\d[-/]\d\d?[-/]\d/.test(cell) && !/^\d{4}/.test(cell))
      .map((cell) => ({ cell, month: dateIn(cell, false)?.seconds, day: dateIn(cell, true)?.seconds }));
    const onlyDay = readings.filter(({ month, day }) => month === undefined && day !== undefined);
    const onlyMonth = readings.filter(({ month, day }) => month !== undefined && day === undefined);
    if (onlyDay.length + onlyMonth.length > 0) {
      this.isDayFirst = onlyDay.length > onlyMonth.length;
      this.proof = (this.isDayFirst ? onlyDay : onlyMonth)[0]!.cell;
      return;
    }
    // Read with the month first, 01/03, 02/03 and 03/03 lie a month apart, which is unusual for failure logs. Dates
    // with AM or PM are usually American, and dates without a time could be monthly.
    const valid = readings.filter(({ day }) => day !== undefined);
    const isPlausible = valid.every(({ cell }) => !/[ap]m\b/i.test(cell) && !/^\d+[-/]0?1[-/]\d+$/.test(cell));
    this.isDayFirst =
      isPlausible && SPREAD_RATIO * spread(valid.map(({ day }) => day!)) < spread(valid.map(({ month }) => month!));
  }

  /**
   * Parses a date. Returns null if it is invalid.
   *
   * @throws SecondPass if the date shows that the earlier ones were read in the wrong order
   */
  parse(cell: string, line: number, timeZone: string | undefined): ParsedDate | null {
    const date = dateIn(cell, this.isDayFirst, timeZone);
    if (date?.hasOrder === false) return date;
    this.isUsed ||= date !== null;
    if (this.proof !== null) return date;
    const swapped = dateIn(cell, !this.isDayFirst, timeZone);
    if (date === null && swapped !== null) {
      const message = `${this.log.locate(line)}: ${quoted(cell)} shows that the dates do not start with the ${this.first}`;
      throw new SecondPass(message, `pass ${this.otherFlag}`, { dayFirst: !this.isDayFirst });
    }
    if (date !== null && swapped === null) this.proof = cell;
    else if (date?.seconds !== swapped?.seconds) this.ambiguousLine ??= line;
    return date;
  }

  /** Returns a hint for a date that is invalid, if it would be valid in the other order. */
  hint(cell: string): string | undefined {
    if (dateIn(cell, !this.isDayFirst) === null || dateIn(cell, this.isDayFirst) !== null) return undefined;
    const evidence = this.proof ? `${quoted(this.proof)} starts with the ${this.first}; ` : '';
    return `${evidence}to read all dates in the other order, pass ${this.otherFlag}`;
  }

  /** Describes the dates for the summary. */
  describe(): string {
    return this.isUsed ? `dates, ${this.first} first` : 'dates';
  }

  /** Adds a note if the dates could also have been read in the other order. */
  finish(): void {
    if (this.isUsed) this.log.applicable.add('dayFirst');
    if (this.proof !== null || this.ambiguousLine === null) return;
    const other = this.isDayFirst ? 'month' : 'day';
    this.log.note(
      `dates are ambiguous and were read with the ${this.first} first (${this.log.locate(this.ambiguousLine)}); if the ${other} comes first, pass ${this.otherFlag}`,
    );
  }

  private get first(): string {
    return this.isDayFirst ? 'day' : 'month';
  }

  private get otherFlag(): string {
    return this.isDayFirst ? '--month-first' : '--day-first';
  }
}

/** The sum of the distances between consecutive times. */
function spread(times: readonly number[]): number {
  return times.reduce((sum, time, index) => sum + Math.abs(time - (times[index - 1] ?? time)), 0);
}

export type Cells = readonly string[];

/** Candidate separators, least ambiguous first. */
const SEPARATORS = ['\t', ';', ',', '|'] as const;

/** Detects a table's separator from its first lines. Returns null for whitespace. */
export function separatorOf(lines: readonly string[]): string | null {
  const counts = SEPARATORS.map((separator) => lines.map((line) => cellsOf(line, separator).length));
  // Prefer the separator that gives the same column count on the most lines. Not all lines need to agree, because there
  // may be a title above the table.
  const score = (perLine: readonly number[]): number => {
    const usual = Math.max(...perLine);
    return usual === 1 ? 0 : perLine.filter((count) => count === usual).length;
  };
  const best = counts.reduce((a, b) => (score(b) > score(a) ? b : a));
  return score(best) === 0 ? null : SEPARATORS[counts.indexOf(best)]!;
}

/** Splits a line into cells. As in CSV, a cell that contains the separator must be quoted. */
export function cellsOf(line: string, separator: string | null): Cells {
  if (separator === null) return line.trim().split(/\s+/);
  if (!line.includes('"')) {
    const cells = line.split(separator);
    return line.includes(' ') ? cells.map((cell) => cell.trim()) : cells;
  }
  const cells: string[] = [];
  let cell = '';
  let isQuoted = false;
  for (let at = 0; at < line.length; at++) {
    const letter = line[at]!;
    if (letter === '"' && isQuoted && line[at + 1] === '"') cell += line[++at]!;
    else if (letter === '"') isQuoted = !isQuoted;
    else if (letter === separator && !isQuoted) {
      cells.push(cell.trim());
      cell = '';
    } else cell += letter;
  }
  return [...cells, cell.trim()];
}

const NUMBER = /^[+-]?\d+(?:[.,]\d+)?(?:e[+-]?\d+)?$/i;

/** Parses a number with a decimal point or a decimal comma. */
export function numberIn(cell: string | undefined): number | null {
  return cell !== undefined && NUMBER.test(cell) ? Number(cell.replace(',', '.')) : null;
}

/** The number of days from the spreadsheet epoch, 1899-12-30, to 1970-01-01. */
const EXCEL_EPOCH_DAYS = 25_569;
const ISO = /^(\d{4})-(\d\d?)-(\d\d?)(?:[T ](\d\d?):(\d\d)(?::(\d\d)(?:[.,]\d+)?)?)?\s*(Z|[+-]\d\d:?\d\d)?$/i;
const SHORT = /^(\d\d?)([/.])(\d\d?)\2(\d{4}|\d\d)(?:[, ]+(\d\d?):(\d\d)(?::(\d\d))?\s*(am|pm)?)?$/i;

/**
 * Parses a date and time into seconds since 1970. A time without an offset is treated as UTC. Dates with slashes start
 * with the month, as in the United States, and dates with dots start with the day.
 *
 * @param dayFirst if true, dates with slashes also start with the day
 * @returns null if the cell is not a valid date
 */
export function dateIn(cell: string | undefined, dayFirst = false): number | null {
  if (cell === undefined) return null;
  const iso = cell[4] === '-' ? ISO.exec(cell) : null;
  if (iso !== null) {
    const time = instantOf(iso[1]!, iso[2]!, iso[3]!, iso[4], iso[5], iso[6]);
    return time === null ? null : time - offsetOf(iso[7]);
  }
  const short = SHORT.exec(cell);
  if (short === null) return null;
  const year = short[4]!;
  const whole = year.length === 4 ? year : String(Number(year) + (Number(year) < 70 ? 2_000 : 1_900));
  const half = short[8];
  const hour = half === undefined ? short[5] : String((Number(short[5]) % 12) + (/^p/i.test(half) ? 12 : 0));
  return short[2] === '/' && !dayFirst
    ? instantOf(whole, short[1]!, short[3]!, hour, short[6], short[7])
    : instantOf(whole, short[3]!, short[1]!, hour, short[6], short[7]);
}

/**
 * Converts a spreadsheet date (days since 1899-12-30) to seconds since 1970. Such dates are indistinguishable from
 * ordinary numbers, so the caller must know that the column contains dates.
 */
export function serialDate(days: number): number {
  return Math.round((days - EXCEL_EPOCH_DAYS) * 86_400);
}

function offsetOf(zone: string | undefined): number {
  if (zone === undefined || /^z$/i.test(zone)) return 0;
  const [, sign, hours, minutes] = /([+-])(\d\d):?(\d\d)/.exec(zone)!;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 3_600 + Number(minutes) * 60);
}

/** Returns seconds since 1970, or null if a field is out of range. */
function instantOf(
  yearText: string,
  monthText: string,
  dayText: string,
  hoursText = '0',
  minutesText = '0',
  secondsText = '0',
): number | null {
  const [year, month, day] = [Number(yearText), Number(monthText), Number(dayText)];
  const [hours, minutes, seconds] = [Number(hoursText), Number(minutesText), Number(secondsText)];
  if (month < 1 || month > 12 || day < 1 || day > daysIn(year, month) || hours > 24 || minutes > 59 || seconds > 60)
    return null;
  return ((daysSince1970(year, month, day) * 24 + hours) * 60 + minutes) * 60 + seconds;
}

function daysIn(year: number, month: number): number {
  const isLeap = (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0;
  return month === 2 ? (isLeap ? 29 : 28) : [4, 6, 9, 11].includes(month) ? 30 : 31;
}

/**
 * Returns the number of days since 1970-01-01 in the Gregorian calendar. The calculation treats March as the first
 * month, so that the leap day falls at the end of the year.
 */
function daysSince1970(year: number, month: number, day: number): number {
  const shifted = month > 2 ? year : year - 1;
  const sinceMarch = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const days = 365 * shifted + Math.floor(shifted / 4) - Math.floor(shifted / 100) + Math.floor(shifted / 400);
  return days + sinceMarch - 719_468;
}

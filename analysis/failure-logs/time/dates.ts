import { FixedOffsetZone } from 'luxon';
import { calendarDayIn } from './calendar-day.js';
import { abbreviatedZone, type StatedZone } from './zone-abbreviations.js';

/** A date and time, as parsed from text. */
export interface ParsedDate {
  /** Seconds since 1970. A time without a UTC offset is treated as UTC. */
  readonly seconds: number;
  /** The UTC offset or the time zone, if the text gave one. */
  readonly zone: StatedZone | undefined;
  /** True if the result depends on `dayFirst`, as for 01/02/2024 or 25/02/2024. */
  readonly hasOrder: boolean;
}

const ZERO = 48;
const PLAIN_ISO = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d)?$/;
/** The basic format of ISO 8601, as in 20240301T100000Z. */
const COMPACT = /^((?:19|20)\d{6})[T _-]?(\d\d)(\d\d)(\d\d)?(Z|[+-]\d{4})?$/i;
const CLOCK = /(?:^|[T\s,:_@])(\d\d?):(\d\d)(?::(\d\d(?:[.,]\d+)?))?(?:\s*([ap])\.?m\b\.?)?|\s(\d\d?)\s*([ap])m\b/i;
/** A time of day after a date, with dots as in Oracle's `05-Mar-24 10.00.00 AM`. */
const DOTTED_CLOCK = /(\d\d \d\d?)\.(\d\d)\.(\d\d)(?!\d)/;
/** A numeric offset or a zone name, or both as in `+0000 UTC` and `GMT+0100 (CET)`. */
const ZONE =
  /^\s*(?:(?:UTC|GMT)?\s*([+-]\d\d??):?(\d\d)?(?!\d)(?:\s+[A-Z]{3,5}\b|\s*\(.*\)|\[.*\])?|\(?(Z|[A-Z]{3,4})\b\)?)/i;
const DATE_CHARS_MAX = 100;

/**
 * Parses a date with an optional time of day and zone. It accepts ISO 8601, numeric dates with slashes, dashes or dots,
 * and English month names in any order. The time of day is cut out first, so that Luxon sees each day only once.
 *
 * @param dayFirst if true, dates such as 01/02/2024 and 01-02-2024 start with the day
 * @param timeZone the IANA zone that says what an abbreviation such as CST means
 * @returns null if the text is not a valid date
 */
export function dateIn(text: string | undefined, dayFirst = false, timeZone?: string): ParsedDate | null {
  if (text === undefined || text.length < 6 || text.length > DATE_CHARS_MAX) return null;
  if (PLAIN_ISO.test(text)) return plainIsoDate(text);
  const clock = CLOCK.exec(text);
  if (clock === null) {
    const usual = withColons(text);
    return usual === text ? dateOf(text, 0, undefined, dayFirst) : dateIn(usual, dayFirst, timeZone);
  }
  const before = text.slice(0, clock.index);
  const after = text.slice(clock.index + clock[0].length);
  const { zone, rest } = zoneAtStart(after, timeZone);
  return dateOf(rest === '' ? before : `${before} ${rest}`, clockSeconds(clock), zone, dayFirst);
}

/** A fast path for the most common form, `2024-03-01 10:00:00` with an optional `T` and zone. */
function plainIsoDate(text: string): ParsedDate | null {
  const pair = (at: number): number => 10 * text.charCodeAt(at) + text.charCodeAt(at + 1) - 11 * ZERO;
  const { zone } = zoneAtStart(text.slice(19), undefined);
  return dateOf(text.slice(0, 10), secondsOfDay(pair(11), pair(14), pair(17)), zone, false);
}

/** True if the text is a time of day without a date, such as `14:30` or `2:30 PM`. */
export function isTimeOfDay(text: string): boolean {
  return /^\d\d?:\d\d/.test(text) && dateIn(`2000-01-01 ${text}`) !== null;
}

/** Respells a time of day that has dots, or no separators at all. */
function withColons(text: string): string {
  const [, day, hours, minutes, seconds = '00', zone = ''] = COMPACT.exec(text) ?? [];
  return day === undefined ? text.replace(DOTTED_CLOCK, '$1:$2:$3') : `${day} ${hours}:${minutes}:${seconds}${zone}`;
}

/** Returns NaN if a field is out of range. */
function clockSeconds(clock: RegExpExecArray): number {
  const shown = Number(clock[1] ?? clock[5]);
  const minutes = Number(clock[2] ?? 0);
  const seconds = Number(clock[3]?.includes(',') === true ? clock[3].replace(',', '.') : (clock[3] ?? 0));
  const meridiem = (clock[4] ?? clock[6])?.toLowerCase();
  if (meridiem === undefined) return secondsOfDay(shown, minutes, seconds);
  return shown > 12 ? NaN : secondsOfDay((shown % 12) + (meridiem === 'p' ? 12 : 0), minutes, seconds);
}

/** Returns NaN if a field is out of range. */
function secondsOfDay(hours: number, minutes: number, seconds: number): number {
  return hours > 24 || minutes > 59 || seconds >= 61 ? NaN : (hours * 60 + minutes) * 60 + seconds;
}

/** The text after a time of day: a zone, if it starts with one, and the rest, such as a year. */
interface ZoneAndRest {
  readonly text: string;
  readonly timeZone: string | undefined;
  readonly zone: StatedZone | undefined;
  readonly rest: string;
}

/** Most dates of a log have the same zone as the one before. */
let latest: ZoneAndRest | undefined;

function zoneAtStart(text: string, timeZone: string | undefined): ZoneAndRest {
  if (latest?.text === text && latest.timeZone === timeZone) return latest;
  const [whole = '', hours, minutes = '00', word = ''] = ZONE.exec(text) ?? [];
  const zone =
    hours === undefined
      ? abbreviatedZone(word, timeZone)
      : { offsetSeconds: 60 * FixedOffsetZone.parseSpecifier(`UTC${hours}:${minutes}`).offset(0) };
  return (latest = { text, timeZone, zone, rest: zone === undefined ? text : text.slice(whole.length) });
}

function dateOf(date: string, time: number, zone: StatedZone | undefined, dayFirst: boolean): ParsedDate | null {
  const day = calendarDayIn(date, dayFirst);
  if (day === null || Number.isNaN(time)) return null;
  const seconds = day.seconds + time - (zone?.offsetSeconds ?? 0);
  return { seconds, zone, hasOrder: day.hasOrder };
}

import { DateTime, Settings, type TokenParser } from 'luxon';
import { getOrInsert } from '../../../base/maps.js';
import { copyOf } from '../table/cells.js';

/** A day, as parsed from text. */
export interface CalendarDay {
  /** The day's start in seconds since 1970, as if it were in UTC. */
  readonly seconds: number;
  /** True if the result depends on `dayFirst`, as for 01/02/2024 or 25/02/2024. */
  readonly hasOrder: boolean;
}

// The package has its own copy of Luxon. Otherwise it would load `Intl` to find the machine's locale, which is slow.
Settings.defaultLocale = 'en-US';

/** Luxon's formats with a month's name, in which a space stands for any punctuation. The token `yy` also takes 2024. */
const NAMED_FORMATS = ['MMM', 'MMMM'].flatMap((month) => [`d ${month} yy`, `${month} d yy`, `yyyy ${month} d`]);
const parsers = new Map<string, TokenParser>();

const YEAR_FIRST = /^(\d{4})\s?[-/.年]\s?(\d\d?)\s?[-/.月]\s?(\d\d?)[.日]?$/;
const COMPACT = /^((?:19|20)\d\d)(\d\d)(\d\d)$/;
const YEAR_LAST = /^(\d\d?)([-/.]) ?(\d\d?)\2 ?(\d{4}|\d\d)$/;
const NAMED = /^(?=.*[a-z]{3})\D*(?:\d\d?|\d{4})\D+(?:\d\d?|\d{4})\D*$/i;
/** The words around a date that say nothing more: a weekday, the suffix of `26th`, and the `at` before a time. */
const DECORATION = /^\s*(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\b[.,]*|(?<=\d)(?:st|nd|rd|th)\b|(?:\bat|[\s,@–-])+$/gi;

/** Luxon takes microseconds for a date, and a log has many rows for each day. */
const known = { dayFirst: new Map<string, CalendarDay | null>(), monthFirst: new Map<string, CalendarDay | null>() };
const KNOWN_MAX = 20_000;
let latest: { text: string; dayFirst: boolean; day: CalendarDay | null } = { text: '', dayFirst: false, day: null };

/**
 * Parses a date without a time of day. Dates such as 01.02.2024 always start with the day.
 *
 * @param dayFirst if true, dates such as 01/02/2024 and 01-02-2024 start with the day
 * @returns null if the text is not a valid date
 */
export function calendarDayIn(text: string, dayFirst: boolean): CalendarDay | null {
  if (text === latest.text && dayFirst === latest.dayFirst) return latest.day;
  const days = dayFirst ? known.dayFirst : known.monthFirst;
  let day = days.get(text);
  if (day === undefined) {
    if (days.size >= KNOWN_MAX) days.clear();
    day = parse(text.replaceAll(DECORATION, '').trim(), dayFirst);
    days.set(copyOf(text), day);
  }
  latest = { text, dayFirst, day };
  return day;
}

function parse(date: string, dayFirst: boolean): CalendarDay | null {
  const yearFirst = YEAR_FIRST.exec(date) ?? COMPACT.exec(date);
  if (yearFirst !== null) return dayOf(numeric(yearFirst[1]!, yearFirst[2]!, yearFirst[3]!), false);
  const [, first = '', separator, second = '', year] = YEAR_LAST.exec(date) ?? [];
  if (year === undefined) return NAMED.test(date) ? withMonthName(date) : null;
  // In 24-03-01, either end could be the year.
  if (separator === '-' && year.length === 2) return null;
  const hasOrder = separator !== '.';
  return dayOf(dayFirst || !hasOrder ? numeric(year, second, first) : numeric(year, first, second), hasOrder);
}

/** This is faster than a format. A year with two digits follows the rule of Luxon's formats. */
function numeric(year: string, month: string, day: string): DateTime {
  const century = Number(year) > Settings.twoDigitCutoffYear ? 1_900 : 2_000;
  return DateTime.utc(Number(year) + (year.length === 2 ? century : 0), Number(month), Number(day));
}

function withMonthName(date: string): CalendarDay | null {
  const words = (date.replace(/\bsept\b/i, 'Sep').match(/\d+|[^\d\s,./-]+/g) ?? []).join(' ');
  for (const format of NAMED_FORMATS) {
    const parser = getOrInsert(parsers, format, () => DateTime.buildFormatParser(format));
    const day = dayOf(DateTime.fromFormatParser(words, parser, { zone: 'utc' }), false);
    if (day !== null) return day;
  }
  return null;
}

function dayOf(day: DateTime, hasOrder: boolean): CalendarDay | null {
  return day.isValid ? { seconds: day.toSeconds(), hasOrder } : null;
}

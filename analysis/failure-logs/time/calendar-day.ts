import { DateTime, type TokenParser } from 'luxon';
import { getOrInsert } from '../../../base/maps.js';
import { copyOf } from '../table/cells.js';

/** A day, as parsed from text. */
export interface CalendarDay {
  /** The day's start in seconds since 1970, as if it were in UTC. */
  readonly seconds: number;
  /** True if the result depends on `dayFirst`, as for 01/02/2024 or 25/02/2024. */
  readonly hasOrder: boolean;
}

/** An explicit locale keeps results independent of the machine, and saves the 20 ms that loading `Intl` takes. */
const OPTIONS = { zone: 'utc', locale: 'en-US' };

/** Luxon's formats for each spelling, in which a space stands for any punctuation. The token `yy` also takes 2024. */
const FORMATS = {
  yearFirst: ['yyyy M d', 'yyyyMMdd'],
  dayFirst: ['d M yy'],
  monthFirst: ['M d yy'],
  named: ['MMM', 'MMMM'].flatMap((month) => [`d ${month} yy`, `${month} d yy`, `yyyy ${month} d`]),
};
const parsers = new Map<string, TokenParser>();

const YEAR_FIRST = /^\d{4}(?:\s?[-/.年]\s?\d\d?\s?[-/.月]\s?\d\d?[.日]?)$|^(?:19|20)\d{6}$/;
/** With dashes, the year needs four digits: in 24-03-01, either end could be the year. */
const YEAR_LAST = /^\d\d?(?:([/.]) ?\d\d?\1 ?(?:\d\d){1,2}|- ?\d\d?- ?\d{4})$/;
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
  const hasOrder = YEAR_LAST.test(date) && !date.includes('.');
  const words = (date.replace(/\bsept\b/i, 'Sep').match(/\d+|[^\d\s,./年月日-]+/g) ?? []).join(' ');
  for (const format of formatsOf(date, dayFirst || !hasOrder)) {
    const parser = getOrInsert(parsers, format, () => DateTime.buildFormatParser(format, OPTIONS));
    const day = DateTime.fromFormatParser(words, parser, OPTIONS);
    if (day.isValid) return { seconds: day.toSeconds(), hasOrder };
  }
  return null;
}

function formatsOf(date: string, dayFirst: boolean): readonly string[] {
  if (YEAR_FIRST.test(date)) return FORMATS.yearFirst;
  if (YEAR_LAST.test(date)) return dayFirst ? FORMATS.dayFirst : FORMATS.monthFirst;
  return NAMED.test(date) ? FORMATS.named : [];
}

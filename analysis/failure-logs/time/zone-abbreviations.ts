/** UTC offsets in hours. Luxon reads no abbreviations, since they have no standard. */
const HOURS: Readonly<Record<string, number>> = {
  Z: 0,
  UTC: 0,
  GMT: 0,
  WET: 0,
  WEST: 1,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
  MSK: 3,
  EST: -5,
  EDT: -4,
  MST: -7,
  MDT: -6,
  PDT: -7,
  SGT: 8,
  HKT: 8,
  JST: 9,
  KST: 9,
  AEST: 10,
  AEDT: 11,
  NZST: 12,
  NZDT: 13,
};

/** An abbreviation with several meanings. */
export interface AmbiguousZone {
  readonly abbreviation: string;
  /** The offset in hours for each zone that uses the abbreviation. */
  readonly hours: Readonly<Record<string, number>>;
  /** The zone that is nearly always meant, if there is one. */
  readonly usual?: string;
}

const AMBIGUOUS: readonly AmbiguousZone[] = [
  { abbreviation: 'CST', hours: { 'America/Chicago': -6, 'Asia/Shanghai': 8, 'Asia/Taipei': 8, 'America/Havana': -5 } },
  { abbreviation: 'IST', hours: { 'Asia/Kolkata': 5.5, 'Europe/Dublin': 1, 'Asia/Jerusalem': 2 } },
  { abbreviation: 'CDT', hours: { 'America/Chicago': -5, 'America/Havana': -4 }, usual: 'America/Chicago' },
  { abbreviation: 'PST', hours: { 'America/Los_Angeles': -8, 'Asia/Manila': 8 }, usual: 'America/Los_Angeles' },
  { abbreviation: 'BST', hours: { 'Europe/London': 1, 'Asia/Dhaka': 6 }, usual: 'Europe/London' },
];

/** The meaning of a zone in a date. */
export interface StatedZone {
  readonly offsetSeconds: number;
  /** Present if the abbreviation has several meanings. The offset is then a guess, unless the user has named one. */
  readonly ambiguous?: AmbiguousZone;
  readonly isNamed?: boolean;
}

/**
 * Returns undefined if the word is no known abbreviation.
 *
 * @param timeZone the IANA zone that the user has named, which can select one of several meanings
 */
export function abbreviatedZone(word: string, timeZone: string | undefined): StatedZone | undefined {
  const name = word.toUpperCase();
  if (Object.hasOwn(HOURS, name)) return { offsetSeconds: HOURS[name]! * 3_600 };
  const ambiguous = AMBIGUOUS.find(({ abbreviation }) => abbreviation === name);
  if (ambiguous === undefined) return undefined;
  const named = Object.keys(ambiguous.hours).find((zone) => zone.toLowerCase() === timeZone?.toLowerCase());
  if (named !== undefined) return { offsetSeconds: ambiguous.hours[named]! * 3_600, ambiguous, isNamed: true };
  return { offsetSeconds: Object.values(ambiguous.hours)[0]! * 3_600, ambiguous };
}

/** Lists the flags that would select a meaning. */
export function zoneChoices({ hours, usual }: AmbiguousZone): string {
  const others = Object.keys(hours).filter((zone) => zone !== usual);
  return `pass --time-zone ${others.join(' or ')}`;
}

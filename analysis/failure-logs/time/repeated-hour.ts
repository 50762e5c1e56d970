import { SecondPass } from '../second-pass.js';
import type { Calendar } from './time-columns.js';
import { TimeZone } from './time-zone.js';

const HOUR = 3_600;
/** Rows whose times are this close may be in any order. */
const DISORDER_SECONDS = 60;
/** If the first step goes back by less than this, the newest rows come first. */
const FIRST_STEP_SECONDS = 600;
/** One zone for each of the common local times at which daylight saving time ends. */
const TYPICAL_ZONES: readonly string[] = [
  'Europe/Berlin',
  'Europe/London',
  'Europe/Helsinki',
  'America/New_York',
  'Australia/Sydney',
];

/** The order of some rows in time. */
class RowOrder {
  /** A time close to that of the latest row. */
  anchor = NaN;
  private hasRisen = false;

  /** @param hasFallen true if the newest rows are known to come first */
  constructor(private hasFallen: boolean) {}

  /** Is 1 while the rows are in order, −1 while the newest come first, and otherwise 0. */
  get direction(): number {
    return this.hasFallen ? -Number(!this.hasRisen) : 1;
  }

  /** True if a row with this time would break the order, by up to an hour. */
  isBrokenBy(time: number): boolean {
    const step = this.direction * (time - this.anchor);
    const isOrderKnown = this.hasRisen || this.hasFallen;
    return step < -(isOrderKnown ? DISORDER_SECONDS : FIRST_STEP_SECONDS) && step >= -HOUR - DISORDER_SECONDS;
  }

  add(time: number): void {
    if (Math.abs(time - this.anchor) <= DISORDER_SECONDS) return;
    this.hasRisen ||= time > this.anchor;
    this.hasFallen ||= time < this.anchor;
    this.anchor = time;
  }
}

/**
 * Tells apart the two occurrences of the local hour at the end of daylight saving time, by the order of the rows. For
 * example, 02:10 after 02:50 is the second 02:10.
 */
export class RepeatedHour {
  private readonly ofFile: RowOrder;
  private readonly bySeries = new Map<unknown, RowOrder>();
  private typicalZones: (readonly [name: string, zone: TimeZone])[] | undefined;

  constructor(private readonly calendar: Calendar) {
    this.ofFile = this.newOrder();
  }

  private newOrder(): RowOrder {
    return new RowOrder(this.calendar.options.isNewestFirst === true);
  }

  /**
   * Returns the true time of a row.
   *
   * @param series identifies the row's node or link
   * @param first the row's time, if it belongs to the first occurrence of its hour
   * @throws SecondPass if no time zone is known, and the series repeats an hour in which the clocks of some zone did
   */
  timeOf(series: unknown, first: number, line: number): number {
    let own = this.bySeries.get(series);
    if (own === undefined) this.bySeries.set(series, (own = this.newOrder()));
    const { zone } = this.calendar;
    if (zone === null && own.isBrokenBy(first)) this.guessZone(first, line);
    const time = zone === null ? first : occurrenceOf(first, this.ofFile.direction === 0 ? own : this.ofFile, zone);
    if (own.direction < 0 && own.isBrokenBy(time) && zone !== null && zone.again(first) !== null)
      this.rereadNewestFirst(line);
    own.add(time);
    this.ofFile.add(time);
    return time;
  }

  /** A log that ends in the repeated hour, and begins with its newest row, does not show its order in time. */
  private rereadNewestFirst(line: number): void {
    const { options, log } = this.calendar;
    if (options.isNewestFirst === true) return;
    const message = `${log.locate(line)}: the newest rows come first, and are in an hour that occurred twice`;
    throw new SecondPass(message, 'save the input to a file, or reverse its rows', { isNewestFirst: true });
  }

  private guessZone(shown: number, line: number): void {
    this.typicalZones ??= TYPICAL_ZONES.map((name) => [name, new TimeZone(name)]);
    const [name] = this.typicalZones.find(([, zone]) => zone.again(zone.instant(shown)) !== null) ?? [];
    if (name === undefined) return;
    const message = `${this.calendar.log.locate(line)}: the times repeat an hour, as the clocks did in ${name}`;
    throw new SecondPass(message, `name the log's zone, as in --time-zone ${name}`, { guessedTimeZone: name });
  }
}

function occurrenceOf(first: number, order: RowOrder, zone: TimeZone): number {
  if (order.direction >= 0) return order.isBrokenBy(first) ? (zone.again(first) ?? first) : first;
  const second = zone.again(first);
  return second === null || second > order.anchor + DISORDER_SECONDS ? first : second;
}

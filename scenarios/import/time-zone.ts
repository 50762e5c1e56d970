import { UsageError } from '../../engine/index.js';

/** Clocks are changed at quarters of an hour. */
const QUARTER = 900;
const DAY = 86_400;

/** A part of the world in which clocks show the same, and are changed on the same days. All times are in seconds. */
export class TimeZone {
  private readonly format: Intl.DateTimeFormat;
  private readonly offsets = new Map<number, number>();

  /** @throws UsageError for a name that is not known */
  constructor(name: string) {
    try {
      this.format = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
    } catch {
      throw new UsageError('option', `there is no time zone ${JSON.stringify(name)}`, 'such as Europe/Berlin');
    }
  }

  /** The instant, since 1970 in UTC, at which clocks showed this date and time; the first one where they showed it twice. */
  instant(shown: number): number {
    const [before, after] = [this.offsetAt(shown - DAY), this.offsetAt(shown + DAY)];
    const first = shown - before;
    return before === after || this.offsetAt(first) === before ? first : shown - after;
  }

  /** The second instant at which clocks showed the same as at this one: in autumn, when they were put back. */
  again(instant: number): number | null {
    const offset = this.offsetAt(instant);
    const later = instant + offset - this.offsetAt(instant + DAY);
    return later > instant && this.offsetAt(later) < offset ? later : null;
  }

  /** So many seconds clocks are ahead of UTC. */
  private offsetAt(instant: number): number {
    const quarter = Math.floor(instant / QUARTER);
    const known = this.offsets.get(quarter);
    if (known !== undefined) return known;
    const [, sign, hours = '0', minutes = '0'] =
      /GMT([+-])(\d\d):(\d\d)/.exec(this.format.format(quarter * QUARTER * 1_000)) ?? [];
    const offset = (sign === '-' ? -1 : 1) * (Number(hours) * 3_600 + Number(minutes) * 60);
    this.offsets.set(quarter, offset);
    return offset;
  }
}

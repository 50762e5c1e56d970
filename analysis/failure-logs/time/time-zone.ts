import { IANAZone } from 'luxon';
import { getOrInsert } from '../../../base/maps.js';
import { UsageError } from '../../../engine/index.js';

/** UTC offsets change only on a quarter-hour boundary. */
const QUARTER = 900;
const DAY = 86_400;

/** An IANA time zone, used to convert local times to UTC. All times are in seconds. */
export class TimeZone {
  private readonly zone: IANAZone;
  private readonly offsets = new Map<number, number>();

  /** @throws UsageError if the name is unknown */
  constructor(name: string) {
    this.zone = IANAZone.create(name);
    if (!this.zone.isValid)
      throw new UsageError(
        'option',
        `unknown time zone ${JSON.stringify(name)}`,
        'use an IANA name such as Europe/Berlin',
      );
  }

  /**
   * Converts a local time to seconds since 1970 UTC. If the local time occurred twice, returns the first occurrence.
   */
  instant(shown: number): number {
    const [before, after] = [this.offsetAt(shown - DAY), this.offsetAt(shown + DAY)];
    const first = shown - before;
    return before === after || this.offsetAt(first) === before ? first : shown - after;
  }

  /**
   * When daylight saving time ends, an hour of local time occurs twice. Given an instant in the first occurrence,
   * returns the matching instant in the second. Returns null for any other instant.
   */
  again(instant: number): number | null {
    const offset = this.offsetAt(instant);
    const later = instant + offset - this.offsetAt(instant + DAY);
    return later > instant && this.offsetAt(later) < offset ? later : null;
  }

  /** Returns the offset from UTC in seconds. Looking one up is slow, and most days have only one. */
  private offsetAt(instant: number): number {
    const midnight = Math.floor(instant / DAY) * DAY;
    const offset = this.lookUp(midnight);
    return offset === this.lookUp(midnight + DAY) ? offset : this.lookUp(Math.floor(instant / QUARTER) * QUARTER);
  }

  private lookUp(instant: number): number {
    return getOrInsert(this.offsets, instant / QUARTER, () => Math.round(60 * this.zone.offset(instant * 1_000)));
  }
}

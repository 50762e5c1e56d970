import { numberIn, type Cells } from '../table/cells.js';
import { Row } from '../table/row.js';
import type { Interpretation } from '../table/table.js';
import { dateIn } from '../time/dates.js';
import { isDate, TimeColumns } from '../time/time-columns.js';
import type { TraceBuilder } from '../trace-builder.js';

const DAY_SECONDS = 86_400;
/** A short number without brackets is the size of a reply or a count of packets. */
const UNIX_TIME = /^(?:\[\d{1,11}|\d{9,11})\b/;
/** The brackets and separators that people put around a date. */
const DECORATION = /^[[(]|[\])]?[\s|:,;>-]*$/g;

/** A stamp that lacks a part of its date, and so repeats. */
interface PartialStamp {
  readonly complete: (stamp: string) => string;
  readonly periodSeconds: number;
  readonly description: string;
}

/** The stamps of `ping --apple-time` and of `ts`. */
const PARTIAL_STAMPS: readonly PartialStamp[] = [
  {
    complete: (stamp) => `2001-01-01 ${stamp}`,
    periodSeconds: DAY_SECONDS,
    description: 'times of day, without dates',
  },
  { complete: (stamp) => `${stamp} 2001`, periodSeconds: 365 * DAY_SECONDS, description: 'dates without a year' },
];

/** Returns the time in the first words of a line, without its decoration, or undefined if they are no time. */
export function stampIn(words: Cells): string | undefined {
  const text = words.join(' ');
  const stamp = text.replaceAll(DECORATION, '');
  const isTime =
    (UNIX_TIME.test(text) && numberIn(stamp) !== null) || isDate(stamp) || partialFormOf(stamp) !== undefined;
  return isTime ? stamp : undefined;
}

function partialFormOf(stamp: string): PartialStamp | undefined {
  return stamp.includes(':') ? PARTIAL_STAMPS.find(({ complete }) => dateIn(complete(stamp)) !== null) : undefined;
}

/** Reads the times before the lines of ping: the Unix time of `-D`, or any date. */
export class PingStamps {
  /** Absent unless the stamps are complete dates. */
  private readonly dates: TimeColumns | undefined;
  private readonly partial: PartialStamp | undefined;
  private readonly row = new Row(null);
  private latest = -Infinity;
  /** The length of the days or years that have passed since the first partial stamp. */
  private passedSeconds = 0;

  /** @param sample the stamps of the first lines */
  constructor(
    sample: readonly string[],
    private readonly into: TraceBuilder,
  ) {
    const [first = ''] = sample;
    const table = { headings: [], sample: sample.map((stamp) => [stamp]), syntax: 'whitespace' } as const;
    if (isDate(first)) this.dates = new TimeColumns(table, [[0]], into.calendar);
    else this.partial = partialFormOf(first);
  }

  /** Returns NaN if the stamp is of another kind than the first. */
  timeOf(stamp: string, line: number): number {
    const { dates, partial, row } = this;
    if (dates !== undefined) {
      row.takeCells([stamp]);
      const time = dates.at(row, [0], line);
      return dates.areLocal ? this.into.repeatedHour.timeOf(this, time, line) : time;
    }
    if (partial === undefined) return Number(stamp.replace(',', '.'));
    const time = dateIn(partial.complete(stamp))?.seconds ?? NaN;
    if (time < this.latest - partial.periodSeconds / 2) this.passedSeconds += partial.periodSeconds;
    this.latest = time;
    return time + this.passedSeconds;
  }

  describe(): Interpretation {
    return this.dates?.describe() ?? { timeUnit: this.partial?.description ?? 'Unix time in seconds', timeZone: null };
  }
}

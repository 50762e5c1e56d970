import { median, quantile } from '../../../harness/statistics.js';

/** A longer distance between two samples means that one is missing. */
export const SILENCE_INTERVALS = 1.5;
/** One missing sample is not yet a gap. */
export const GAP_INTERVALS = 2.5;
/** The usual interval is estimated from this many distances on each side. */
export const WINDOW = 12;
/** Fewer distances have no meaningful quartile. */
const DISTANCES_MIN = 5;
/** The upper quartile of a window is at least as long as the shortest of this many of its distances. */
const QUARTILE_WITNESSES = 4;

/**
 * The usual interval between the samples of one machine or link, at each point of its log.
 *
 * The distance after a sample is judged by the slower of its two sides. For example, if probes come every 60 s and then every
 * 10 s, the last distance of 60 s is no gap. Each side uses its upper quartile, which allows for short bursts of probes.
 */
export class Cadence {
  /**
   * @param times in ascending order
   * @param fallback the interval of a series that is too short to show its own
   * @param stated the interval that the user has given, which applies throughout
   */
  constructor(
    private readonly times: ArrayLike<number>,
    private readonly fallback: number,
    private readonly stated?: number,
  ) {}

  /** Returns the interval by which the distance after a sample is judged. The index −1 stands for the time before the first. */
  intervalAt(index: number): number {
    return this.stated ?? (Math.max(this.before(index), this.after(index)) || this.fallback);
  }

  /** Returns the time for which a sample holds if a gap follows. */
  holdOf(index: number): number {
    return this.stated ?? (this.before(index) || this.intervalAt(index));
  }

  /** True if the time from a sample until `next` is longer than this many intervals. */
  exceeds(index: number, next: number, intervals: number): boolean {
    const { times } = this;
    const limit = (next - times[index]!) / intervals;
    if (this.stated !== undefined) return limit > this.stated;
    // In a regular log, the last few distances settle this without any sorting.
    let witnesses = 0;
    while (witnesses < QUARTILE_WITNESSES && times[index - witnesses]! - times[index - witnesses - 1]! >= limit)
      witnesses++;
    return witnesses < QUARTILE_WITNESSES && limit > this.intervalAt(index);
  }

  private before(index: number): number {
    return usualDistance(this.times, index - WINDOW, index);
  }

  private after(index: number): number {
    return usualDistance(this.times, index + 1, index + 1 + WINDOW);
  }
}

/** Returns the usual distance among the samples from one index to another, or 0 if there are fewer than two. */
function usualDistance(times: ArrayLike<number>, first: number, last: number): number {
  const begin = Math.max(0, first);
  const distances = new Float64Array(Math.max(0, Math.min(times.length - 1, last) - begin));
  for (let index = 0; index < distances.length; index++)
    distances[index] = times[begin + index + 1]! - times[begin + index]!;
  if (distances.length === 0) return 0;
  return quantile(distances.sort(), distances.length < DISTANCES_MIN ? 0 : 0.75);
}

/** Returns the typical interval at the start of some series, or 0 if none has two samples. */
export function commonInterval(series: readonly ArrayLike<number>[]): number {
  const intervals = series.map((times) => usualDistance(times, 0, WINDOW)).filter((interval) => interval > 0);
  return intervals.length === 0 ? 0 : median(intervals);
}

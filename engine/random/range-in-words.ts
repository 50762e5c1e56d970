import { formatDuration, type Micros } from '../time.js';
import type { Distribution } from './distribution.js';

/** Describes the range of a distribution, as in `1 ms to 10 ms`. Returns undefined if it is unbounded. */
export function rangeInWords(durations: Distribution): string | undefined {
  const range = rangeOf(durations);
  return range === null ? undefined : [...new Set(range)].map((end) => formatDuration(end)).join(' to ');
}

function rangeOf(durations: Distribution): readonly [Micros, Micros] | null {
  if ('constant' in durations) return [durations.constant, durations.constant];
  if ('uniform' in durations) return durations.uniform;
  if (!('mixture' in durations)) return null;
  const ends = durations.mixture.flatMap(({ of }) => rangeOf(of) ?? [Number.NaN]);
  return ends.some(Number.isNaN) ? null : [Math.min(...ends), Math.max(...ends)];
}

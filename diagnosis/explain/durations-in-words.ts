import type { Distribution, Micros } from '../../engine/index.js';
import { meanOf } from '../../engine/random/distribution-mean.js';
import { formatDuration } from '../../engine/time.js';

/** Describes a distribution by its range (`1 ms to 10 ms`), or by its mean if it is unbounded. */
export function durationsInWords(durations: Distribution): string {
  const range = rangeOf(durations);
  if (range !== null) return [...new Set(range)].map((end) => formatDuration(end)).join(' to ');
  const mean = meanOf(durations);
  return mean === null ? 'a random time' : `${formatDuration(Math.round(mean))} on average`;
}

function rangeOf(durations: Distribution): readonly [Micros, Micros] | null {
  if ('constant' in durations) return [durations.constant, durations.constant];
  if ('uniform' in durations) return durations.uniform;
  if (!('mixture' in durations)) return null;
  const ends = durations.mixture.flatMap(({ of }) => rangeOf(of) ?? [Number.NaN]);
  return ends.some(Number.isNaN) ? null : [Math.min(...ends), Math.max(...ends)];
}

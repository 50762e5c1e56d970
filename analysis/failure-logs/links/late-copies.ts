import type { Probes } from './probes.js';

/** A copy follows its original within this fraction of the time that the three rows on either side take. */
const COPY_FRACTION = 0.03;
/** A probe may have this many copies. */
const COPIES_MAX = 3;
/** If more of the close probes than this fraction differ, they are a burst of separate probes. */
const DIFFERING_FRACTION_MAX = 0.001;

/**
 * Drops the rows that a second collector has written a moment later. One lost ping would otherwise count as two in a row.
 * The pings of a burst are as close, but their results sometimes differ.
 */
export function withoutCopies(probes: Probes): Probes {
  const { times, losses, latenciesMs, packets } = probes;
  const isCopy = new Uint8Array(times.length);
  let close = 0;
  let differing = 0;
  for (let index = 1; index < times.length; index++) {
    if (!followsClosely(times, index)) continue;
    close++;
    if (losses[index] === losses[index - 1] && Object.is(latenciesMs[index], latenciesMs[index - 1])) isCopy[index] = 1;
    else differing++;
  }
  if (close === 0 || differing > DIFFERING_FRACTION_MAX * close) return probes;
  const isOriginal = (_: number, index: number): boolean => isCopy[index] === 0;
  return {
    ...probes,
    times: times.filter(isOriginal),
    losses: losses.filter(isOriginal),
    latenciesMs: latenciesMs.filter(isOriginal),
    packets: packets.filter(isOriginal),
  };
}

/** Both sides count, because the probes next to a gap are close by comparison with that side. */
function followsClosely(times: Float64Array, index: number): boolean {
  const before = times[index - 1]! - (times[index - 1 - COPIES_MAX] ?? -Infinity);
  const after = (times[index + COPIES_MAX] ?? Infinity) - times[index]!;
  const around = Math.min(before, after);
  return around < Infinity && times[index]! - times[index - 1]! < COPY_FRACTION * around;
}

import type { Micros } from '../engine/time.js';

/** Formats a point in time as `1.204 s`. */
export function formatSeconds(us: Micros): string {
  return `${(us / 1_000_000).toFixed(3)} s`;
}

/** Formats a duration as `12.500 ms`. */
export function formatMillis(us: Micros): string {
  return `${(us / 1_000).toFixed(3)} ms`;
}

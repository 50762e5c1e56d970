import type { Micros, Start } from '../../engine/index.js';

/*
 * A reboot resets the monotonic clock, so a reading alone cannot tell a new request from one that was sent before the
 * crash. For example, a cache numbers its leases from the clock. It issues lease 1, reboots, issues lease 1 again, and
 * then accepts a stale value under the old lease. Counting reboots on disk gives a clock that never goes back.
 */

/** The parts of a node that the clock uses. */
export interface RebootClockNode {
  readonly durable: RebootCount;
  monotonic(): Micros;
}

interface RebootCount {
  /** The number of restarts that have reset the monotonic clock. Absent until the first one. */
  reboots?: number;
}

/** The longest supported time between reboots, about 11 days. Readings stay exact integers for 9,000 reboots. */
const UPTIME_MAX: Micros = 1e12;

/**
 * Returns true if this start has reset the monotonic clock. A simulated node runs `onStart` at the instant at which it
 * boots, so the clock then reads 0. A real process would compare the operating system's boot ID with a stored one.
 */
function hasRebooted(node: Pick<RebootClockNode, 'monotonic'>, { reason }: Start): boolean {
  return reason === 'restart' && node.monotonic() === 0;
}

/** Counts a reboot. Call it first in `onStart`, so that the count is synced before any reading is sent. */
export function countReboot(node: RebootClockNode, start: Start): void {
  if (hasRebooted(node, start)) node.durable.reboots = (node.durable.reboots ?? 0) + 1;
}

/** Reads a clock that runs at the rate of the monotonic clock, and jumps forward at each reboot. */
export function monotonicAcrossReboots(node: RebootClockNode): Micros {
  return (node.durable.reboots ?? 0) * UPTIME_MAX + node.monotonic();
}

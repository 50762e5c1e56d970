import { readFileSync } from 'node:fs';

/** Measures the CPU time of one thread, in nanoseconds. */
export interface CpuClock {
  readonly source: 'schedstat' | 'cpuUsage';
  nowNs(): number;
}

const SCHEDSTAT = '/proc/thread-self/schedstat';
const nap = new Int32Array(new SharedArrayBuffer(4));

/**
 * The kernel updates a thread's CPU time at scheduler ticks (up to 4 ms apart) and whenever the thread is descheduled.
 * Sleeping for a millisecond before reading makes the value exact.
 */
function readSchedstat(): number {
  Atomics.wait(nap, 0, 0, 1);
  return Number(readFileSync(SCHEDSTAT, 'utf8').split(' ', 1)[0]);
}

function schedstatCounts(): boolean {
  try {
    // Kernels without CONFIG_SCHED_INFO, and some sandboxes, provide the file but report zeros.
    return readSchedstat() > 0;
  } catch {
    return false;
  }
}

/** The CPU time of the whole process, including helper threads (garbage collection, compilation). */
export function processCpuNs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) * 1_000;
}

/** Returns a clock for the calling thread, or for the whole process if the system has no per-thread clock. */
export function cpuClock(): CpuClock {
  if (schedstatCounts()) return { source: 'schedstat', nowNs: readSchedstat };
  return { source: 'cpuUsage', nowNs: processCpuNs };
}

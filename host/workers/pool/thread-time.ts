import { readFileSync, readlinkSync } from 'node:fs';

/** A thread's CPU usage since it started. */
export interface ThreadUsage {
  /** CPU time, which on a busy machine is much less than elapsed time. */
  readonly cpuMs: number;
  /** True if the thread is blocked, rather than waiting to be scheduled. */
  readonly asleep: boolean;
}

/** Linux reports thread times in hundredths of a second, regardless of the kernel's tick rate (proc(5), USER_HZ). */
const TICK_MS = 10;

/** Returns the operating system's id for the calling thread, or 0 on systems other than Linux. */
export function threadId(): number {
  try {
    return Number(/\/task\/(\d+)$/.exec(readlinkSync('/proc/thread-self'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/**
 * Returns another thread's CPU usage, or null if it is unavailable. Unlike `worker.cpuUsage()`, this is
 * synchronous, and tells whether the thread is blocked.
 *
 * @param thread the result of `threadId` in that thread
 */
export function threadUsage(thread: number): ThreadUsage | null {
  if (thread === 0) return null;
  try {
    // The thread's name is in parentheses and may contain any character, so parse from the last `)`. In the remaining
    // fields, the state is at index 0, and the user and system times are at indices 11 and 12.
    const stat = readFileSync(`/proc/self/task/${thread}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { cpuMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS, asleep: fields[0] === 'S' };
  } catch {
    return null;
  }
}

const nap = new Int32Array(new SharedArrayBuffer(4));

/**
 * Returns the calling thread's CPU time in nanoseconds. Call it only if `hasThreadClock` is true.
 *
 * The kernel updates a thread's CPU time at scheduler ticks (up to 4 ms apart) and whenever the thread is descheduled.
 * Sleeping for a millisecond before reading makes the value exact.
 */
export function threadCpuNs(): number {
  Atomics.wait(nap, 0, 0, 1);
  return Number(readFileSync('/proc/thread-self/schedstat', 'utf8').split(' ', 1)[0]);
}

export function hasThreadClock(): boolean {
  try {
    // Kernels without CONFIG_SCHED_INFO, and some sandboxes, provide the file but report zeros.
    return threadCpuNs() > 0;
  } catch {
    return false;
  }
}

/**
 * A fallback for `threadUsage` that estimates a thread's CPU usage as a fraction of the usage of the whole process. The
 * estimate is deliberately low, because garbage collection and compiler threads also use CPU time.
 */
export class ShareOfProcess {
  private before = process.cpuUsage();
  private cpuMs = 0;

  /**
   * @param busy the number of threads that are running a job
   * @param sinceMs the time since the previous call
   */
  use(busy: number, sinceMs: number): ThreadUsage {
    const { user, system } = process.cpuUsage(this.before);
    this.before = process.cpuUsage();
    const usedMs = (user + system) / 1_000;
    this.cpuMs += usedMs / (busy + 1);
    return { cpuMs: this.cpuMs, asleep: usedMs < sinceMs / 100 };
  }
}

/** The kind of hang: `loops` if the step is spinning on the CPU, or `waits` if it is blocked. */
export type Hang = 'loops' | 'waits';

/**
 * Detects a hung step by sampling its thread. Only the thread's own CPU time and blocked time count, so a busy machine
 * or a suspended process (Ctrl-Z) does not cause a false alarm.
 */
export class StepWatch {
  private step = 0;
  private cpuMsBefore = 0;
  private asleepMs = 0;

  /** @param limitMs the most CPU time, or blocked time, allowed for one step */
  constructor(private readonly limitMs: number) {}

  /**
   * @param step the number of the current step, or 0 if there is none
   * @param observedMs the time observed since the previous sample
   */
  look(step: number, { cpuMs, asleep }: ThreadUsage, observedMs: number): Hang | null {
    if (step === 0 || step !== this.step) {
      this.step = step;
      this.cpuMsBefore = cpuMs;
      this.asleepMs = 0;
      return null;
    }
    this.asleepMs = asleep ? this.asleepMs + observedMs : 0;
    if (cpuMs - this.cpuMsBefore > this.limitMs) return 'loops';
    return this.asleepMs > this.limitMs ? 'waits' : null;
  }
}

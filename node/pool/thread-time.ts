import { readFileSync, readlinkSync } from 'node:fs';

/** What a thread has done since it began. */
export interface ThreadUse {
  /** How long a processor worked for it: on a busy machine much less than has gone by. */
  readonly cpuMs: number;
  /** Is it asleep, and not merely waiting for its turn on a processor? */
  readonly asleep: boolean;
}

/** Linux counts the time of threads in hundredths of a second, whatever its own clock does (proc(5), USER_HZ). */
const TICK_MS = 10;

/** The system's number of the thread that asks; 0 where only Linux would tell it. */
export function threadNumber(): number {
  try {
    return Number(/\/task\/(\d+)$/.exec(readlinkSync('/proc/thread-self'))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/**
 * Another thread's use of the processors; null where the system does not tell. `worker.cpuUsage()` would, and came with Node 24.6.
 *
 * @param thread what `threadNumber` gave there
 */
export function useOfThread(thread: number): ThreadUse | null {
  if (thread === 0) return null;
  try {
    // Behind the name, which stands in brackets and may hold anything: the state first, 11 and 12 fields later the two times.
    const stat = readFileSync(`/proc/self/task/${thread}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { cpuMs: (Number(fields[11]) + Number(fields[12])) * TICK_MS, asleep: fields[0] === 'S' };
  } catch {
    return null;
  }
}

/**
 * Stands in for `useOfThread`: a share of what the whole process has used since it was last asked. The share is rather too small: there are
 * threads that collect garbage and compile, too.
 */
export class ShareOfProcess {
  private before = process.cpuUsage();
  private cpuMs = 0;

  /** @param busy how many threads run a job @param sinceMs how long ago it was last asked */
  use(busy: number, sinceMs: number): ThreadUse {
    const { user, system } = process.cpuUsage(this.before);
    this.before = process.cpuUsage();
    const usedMs = (user + system) / 1_000;
    this.cpuMs += usedMs / (busy + 1);
    return { cpuMs: this.cpuMs, asleep: usedMs < sinceMs / 100 };
  }
}

/** Why a step is taken to be lost: it keeps a processor busy without end, or sleeps until something comes that never does. */
export type Lost = 'loops' | 'waits';

/**
 * Tells whether a step ever ends, from looks at its thread. What counts is the thread's own time: that a machine is busy, or that the
 * command was stopped for a while (Ctrl-Z), says nothing about a handler.
 */
export class StepWatch {
  private step = 0;
  private cpuMsBefore = 0;
  private asleepMs = 0;

  /** @param limitMs so much time of a processor, or so much sleep, is too much for one step */
  constructor(private readonly limitMs: number) {}

  /**
   * @param step the number of the step that goes on; 0 for none
   * @param lookedMs for how long it was looked on since the last time
   */
  look(step: number, { cpuMs, asleep }: ThreadUse, lookedMs: number): Lost | null {
    if (step === 0 || step !== this.step) {
      this.step = step;
      this.cpuMsBefore = cpuMs;
      this.asleepMs = 0;
      return null;
    }
    this.asleepMs = asleep ? this.asleepMs + lookedMs : 0;
    if (cpuMs - this.cpuMsBefore > this.limitMs) return 'loops';
    return this.asleepMs > this.limitMs ? 'waits' : null;
  }
}

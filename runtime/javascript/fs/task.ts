import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { nodeError } from '../globals/node-error.js';
import { captureScope } from '../process/timers.js';
import { fileTracker, trackCode } from '../process/code-tracker.js';
import { running, type SimulatedProcess } from '../process/simulated-process.js';
import { noteLimit } from '../process/limits.js';
import { callSite } from '../process/call-site.js';

/** The time of a system call on the thread pool, and of a sync unless the scenario or a fault sets one. */
const CALL_TIME = { min: 50, spread: 200 };
const SYNC_TIME = { min: US_PER_MS, spread: 4 * US_PER_MS };

/** The system call that a task waits for. A call on a `device`, such as standard output, takes no time. */
export type Wait = 'open' | 'read' | 'write' | 'fsync' | 'other' | 'device';

/**
 * An operation of `node:fs`, written once for its synchronous, callback and promise forms. It checks its arguments, and
 * then yields before each system call. In the asynchronous forms, other code runs and the process may crash there.
 * It may also yield the promise that one of the program's callbacks has returned.
 */
export type Task<T = void> = Generator<Wait | Promise<unknown>, T, void>;

/** Notes that a sync takes no time although the scenario says otherwise. A built-in service has no call site. */
export function noteInstantSync(process: SimulatedProcess): void {
  if (!process.host.machine.hasSyncTime()) return;
  if (process.local(isInProgram)) noteLimit(process, 'blocking syncs');
}

const isInProgram = (): boolean => callSite() !== undefined;

export function runNow<T>(task: Task<T>, onSync?: () => void): T {
  for (let next = task.next(); ; next = task.next()) {
    if (next.done === true) return next.value;
    if (next.value !== 'device' && running.process !== null) trackCode(running.process, 'file');
    if (next.value === 'fsync') onSync?.();
    if (typeof next.value !== 'string')
      throw nodeError(TypeError, 'ERR_INVALID_RETURN_VALUE', 'Expected a synchronous callback, but got a promise');
  }
}

/**
 * Runs a task in virtual time. An invalid argument is thrown at once, as in Node.
 * @param describe names each system call for explanations
 */
export function runLater<T>(
  process: SimulatedProcess,
  task: Task<T>,
  describe: (wait: Wait) => string,
  succeed: (result: T) => void,
  fail: (error: unknown) => void,
): void {
  const trackFile = fileTracker(process);
  const schedule = (wait: Wait | Promise<unknown>): void => {
    if (typeof wait !== 'string') return void wait.then(resume, fail);
    if (wait !== 'device') return void process.after(durationOf(process, wait), call, describe(wait));
    const scope = captureScope();
    process.soon(() => scope.runInAsyncScope(resume));
  };
  const call = (): void => {
    trackFile?.();
    resume();
  };
  const resume = (): void => {
    let next: ReturnType<Task<T>['next']>;
    try {
      next = task.next();
    } catch (error) {
      return process.end === null ? fail(error) : undefined;
    }
    if (process.end !== null) return;
    if (next.done === true) succeed(next.value);
    else schedule(next.value);
  };
  schedule(task.next().value as Wait);
}

/** With default choices all calls take equally long, so they complete in the order in which they were started. */
export function durationOf({ host: { machine } }: SimulatedProcess, wait: Wait): Micros {
  const draw = (label: string, { min, spread }: typeof CALL_TIME): Micros =>
    min + Math.floor(machine.draw(label) * spread);
  return wait === 'fsync' ? (machine.syncTime() ?? draw('fs.sync-time', SYNC_TIME)) : draw('fs.call-time', CALL_TIME);
}

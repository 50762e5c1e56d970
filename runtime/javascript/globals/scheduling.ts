import realProcess from 'node:process';
import { US_PER_MS } from '../../../engine/time.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { Timeout, type Callback } from '../process/timers.js';
import { requireFunction } from './node-error.js';
import { patchFunction, type Patch } from './patch.js';
import { processObject, toWarning } from './process-globals.js';

/** Node sets a longer delay to 1 ms. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** Node emits these once per thread, so only the first run would see them. */
const ONE_TIME_WARNINGS = ['DeprecationWarning', 'ExperimentalWarning'];

// Captured here, because fake timers can replace it.
const { nextTick: realNextTick } = realProcess;

/** Ticks, microtasks, and the errors and warnings that Node reports to the real process. */
export function schedulingPatches(): Patch[] {
  return [
    patchFunction(realProcess, 'nextTick', ({ process }, callback: unknown, ...args: unknown[]) => {
      realNextTick(runGuarded, process, requireFunction(callback), args);
    }),
    patchFunction(globalThis, 'queueMicrotask', ({ process }, callback: unknown) => {
      const microtask = requireFunction(callback);
      void Promise.resolve().then(() => runGuarded(process, microtask, []));
    }),
    // Node reports an unhandled rejection at the end of a drain, while the process that caused it is still running.
    patchFunction(realProcess, 'emit', ({ process }, name: string, reason: unknown) => {
      if (name === 'unhandledRejection' || name === 'uncaughtException') process.uncaught(reason, name);
      // The listeners of the real process must not see any of a program's events.
      return true;
    }),
    patchFunction(realProcess, 'emitWarning', ({ process }, ...args: Parameters<typeof toWarning>) => {
      const warning = toWarning(...args);
      if (!ONE_TIME_WARNINGS.includes(warning.name)) process.local(processObject).emitWarning(warning);
    }),
  ];
}

export function startTimer(
  process: SimulatedProcess,
  name: 'setTimeout' | 'setInterval',
  callback: unknown,
  ms: unknown,
  args?: readonly unknown[],
): Timeout {
  const delayMs = Number(ms) >= 1 && Number(ms) <= DELAY_MS_MAX ? Math.trunc(Number(ms)) : 1;
  return new Timeout(process.timers, name, delayMs * US_PER_MS, requireFunction(callback), args);
}

/** An exception that escaped from a tick or a microtask would end the real process. */
function runGuarded(process: SimulatedProcess, callback: Callback, args: unknown[]): void {
  if (process.end !== null) return;
  try {
    callback(...(args as never[]));
  } catch (error) {
    process.uncaught(error);
  }
}

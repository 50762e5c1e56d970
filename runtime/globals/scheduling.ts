import realProcess from 'node:process';
import { US_PER_MS } from '../../engine/time.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { Immediate, Timeout, type Callback } from '../process/timers.js';
import { patchFunction, type Patch, type PatchedCall } from './patch.js';

/** Node sets a longer delay to 1 ms. */
const DELAY_MS_MAX = 2 ** 31 - 1;

type Call = PatchedCall<unknown>;

/** Timers, immediates, ticks, microtasks and unhandled rejections. */
export function schedulingPatches(): Patch[] {
  return [
    ...(['setTimeout', 'setInterval'] as const).map((name) =>
      patchFunction(globalThis, name, ({ process }, callback: unknown, ms: unknown, ...args: unknown[]) => {
        const delayMs = Number(ms) >= 1 && Number(ms) <= DELAY_MS_MAX ? Math.trunc(Number(ms)) : 1;
        return new Timeout(process.timers, name, delayMs * US_PER_MS, checked(callback), args);
      }),
    ),
    patchFunction(globalThis, 'clearTimeout', clearTimer),
    patchFunction(globalThis, 'clearInterval', clearTimer),
    patchFunction(globalThis, 'setImmediate', ({ process }, callback: unknown, ...args: unknown[]) =>
      process.setImmediate(checked(callback), args),
    ),
    patchFunction(globalThis, 'clearImmediate', ({ original }, immediate: unknown) => {
      if (immediate instanceof Immediate) immediate._destroyed = true;
      else original(immediate);
    }),
    patchFunction(realProcess, 'nextTick', ({ process, original }, callback: unknown, ...args: unknown[]) => {
      original(runGuarded, process, checked(callback), args);
    }),
    patchFunction(globalThis, 'queueMicrotask', ({ process }, callback: unknown) => {
      const microtask = checked(callback);
      void Promise.resolve().then(() => runGuarded(process, microtask, []));
    }),
    patchFunction(realProcess, 'emit', emitProcessEvent),
  ];
}

function checked(callback: unknown): Callback {
  if (typeof callback === 'function') return callback as Callback;
  const error = new TypeError(`The "callback" argument must be of type function. Received ${typeof callback}`);
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

function clearTimer({ process }: Call, timer: unknown): void {
  if (typeof timer === 'number' || typeof timer === 'string') process.timers.find(Number(timer))?.close();
  else (timer as Partial<Timeout> | null | undefined)?.close?.();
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

/** Node reports an unhandled rejection at the end of a drain, while the process that caused it is still running. */
function emitProcessEvent({ process }: Call, name: string, reason: unknown): boolean {
  if (name === 'unhandledRejection') process.uncaught(reason, name);
  // The listeners of the real process must not see any of a program's events.
  return true;
}

import { addAbortListener } from 'node:events';
import { promisify } from 'node:util';
import { abortError, requireFunction } from '../globals/node-error.js';
import { startTimer } from '../globals/scheduling.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { Immediate, type Referenced, type Timeout } from '../process/timers.js';
import { moduleCopy } from './module-copy.js';

type Options = { readonly signal?: AbortSignal | undefined; readonly ref?: boolean } | undefined;

export function timersModule(process: SimulatedProcess): object {
  return moduleCopy('timers', {
    ...process.local(timerFunctions),
    promises: process.local(timerPromisesModule),
  });
}

/** The functions that are both globals and members of `node:timers`. */
export function timerFunctions(process: SimulatedProcess): object {
  const promises = process.local(timerPromisesModule);
  const starter =
    (name: 'setTimeout' | 'setInterval') =>
    (callback: unknown, ms?: unknown, ...args: unknown[]) =>
      startTimer(process, name, callback, ms, args);
  const setImmediate = (callback: unknown, ...args: unknown[]) => process.setImmediate(requireFunction(callback), args);
  const clear = (timer: number | string | Partial<Timeout> | null | undefined): void => {
    if (typeof timer === 'number' || typeof timer === 'string') process.timers.find(Number(timer))?.close();
    else timer?.close?.();
  };
  const clearImmediate = (immediate: unknown): void =>
    immediate instanceof Immediate ? immediate[Symbol.dispose]() : undefined;
  return {
    setTimeout: Object.assign(starter('setTimeout'), { [promisify.custom]: promises.setTimeout }),
    setImmediate: Object.assign(setImmediate, { [promisify.custom]: promises.setImmediate }),
    setInterval: starter('setInterval'),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate,
  };
}

export function timerPromisesModule(process: SimulatedProcess) {
  const setTimeout = (ms?: number, value?: unknown, options?: Options): Promise<unknown> =>
    abortable(options, (resolve) => withRef(startTimer(process, 'setTimeout', resolve, ms, [value]), options));
  const setImmediate = (value?: unknown, options?: Options): Promise<unknown> =>
    abortable(options, (resolve) => withRef(process.setImmediate(resolve, [value]), options));
  async function* setInterval(ms?: number, value?: unknown, options?: Options): AsyncGenerator<unknown> {
    let due = 0;
    let wake = (): void => {};
    const interval = withRef(
      startTimer(process, 'setInterval', () => (due++, wake()), ms),
      options,
    );
    try {
      for (; ; due--) {
        if (due === 0) await abortable(options, (resolve) => ((wake = resolve), interval));
        yield value;
      }
    } finally {
      interval.close();
    }
  }
  const scheduler = {
    wait: (ms: number, options?: Options) => setTimeout(ms, undefined, options),
    yield: () => setImmediate(),
  };
  return { setTimeout, setImmediate, setInterval, scheduler };
}

function withRef<T extends Referenced>(timer: T, options: Options): T {
  return options?.ref === false ? timer.unref() : timer;
}

/** Starts a timer that resolves the promise, unless the signal aborts first. */
function abortable(options: Options, start: (resolve: (value?: unknown) => void) => Disposable): Promise<unknown> {
  const signal = options?.signal;
  return new Promise((resolve, reject) => {
    if (signal === undefined) return void start(resolve);
    if (signal.aborted) return reject(abortError(signal));
    const timer = start((value) => (listener[Symbol.dispose](), resolve(value)));
    const listener = addAbortListener(signal, () => (timer[Symbol.dispose](), reject(abortError(signal))));
  });
}

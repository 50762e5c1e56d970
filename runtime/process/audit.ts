import { createHook, type AsyncHook } from 'node:async_hooks';
import * as asyncHooks from 'node:async_hooks';
import { clearTimeout as realClearTimeout } from 'node:timers';
import { US_PER_MS } from '../../engine/time.js';
import { running, type SimulatedProcess } from './simulated-process.js';
import { Timeout } from './timers.js';

/** The fields of Node's own `Timeout` and `Immediate` that are needed to take one over. */
interface RealTimeout extends NodeJS.Timeout {
  readonly _timerArgs?: unknown[];
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
}
interface RealImmediate {
  _onImmediate: (...args: unknown[]) => void;
  readonly _argv?: unknown[];
  readonly _destroyed: boolean;
}

/** Native resources that never call back from the real event loop. */
const HARMLESS = ['PROMISE', 'HTTPINCOMINGMESSAGE', 'HTTPCLIENTREQUEST'];

/**
 * Creates the hook that watches what a step hands to the real event loop. Node's own modules start real timers, which
 * become simulated ones. Anything else would complete outside the simulation, and is refused.
 */
export function createAudit(): AsyncHook {
  const { asyncWrapProviders } = asyncHooks as unknown as { readonly asyncWrapProviders: object };
  const native = new Set(Object.keys(asyncWrapProviders).filter((type) => !HARMLESS.includes(type)));
  return createHook({
    init(_id, type, _trigger, resource) {
      const { process } = running;
      if (process === null || type === 'PROMISE') return;
      if (type === 'Timeout') adoptTimeout(process, resource as RealTimeout);
      else if (type === 'Immediate') adoptImmediate(process, resource as RealImmediate);
      else if (native.has(type)) process.refuse(`a real ${type} handle`, 'replace this call in simulations');
    },
  });
}

function adoptTimeout(process: SimulatedProcess, real: RealTimeout): void {
  const callback = real._onTimeout;
  const name = real._repeat === null ? 'setTimeout' : 'setInterval';
  const delay = Math.trunc(real._idleTimeout) * US_PER_MS;
  const timer = new Timeout(process.timers, name, delay, () => callback.apply(real, real._timerArgs ?? []));
  // Node 24 reuses the cleared timer of a socket for its next timeout, but only if this field is null.
  Object.assign(real, { _repeat: real._repeat ?? 0 });
  let isUnlisting = false;
  // Node clears a timer by setting its callback to null.
  Object.defineProperty(real, '_onTimeout', {
    get: () => (timer._destroyed ? null : callback),
    set: () => isUnlisting || timer.close(),
  });
  real.refresh = () => (timer.refresh(), real);
  // Node adds the timer to its own lists only after this hook has returned.
  const unlist = (): void => {
    isUnlisting = true;
    realClearTimeout(real);
    isUnlisting = false;
    cancel();
  };
  const cancel = process.onDispose(unlist);
  process.soon(unlist);
}

function adoptImmediate(process: SimulatedProcess, real: RealImmediate): void {
  const callback = real._onImmediate;
  real._onImmediate = () => {};
  process.setImmediate(() => real._destroyed || callback.apply(real, real._argv ?? []));
}

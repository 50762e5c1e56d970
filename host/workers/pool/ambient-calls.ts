import { UsageError } from '../../../base/errors.js';
import { REAL_TIMERS, realTimerFault } from '../../../base/poison-globals.js';
import { formatFrame, framesOf } from '../../../base/stack-frames.js';
import { locateFrame } from '../../input/loading/user-sources.js';
import { PROGRAM_KEYS, SHARED } from './jobs.js';
import { isSessionRunning } from './own-code-watch.js';

const CLOCK_ADVICE = 'use node.wall() or node.monotonic()';

/**
 * Detects protocol code that uses real timers, the real clock or `Math.random`. Other code is unaffected, including
 * programs, for which these functions are simulated. A step that calls none of them costs nothing extra.
 *
 * A real timer is a violation, because its callback can never run inside the simulation. Reading the clock or
 * `Math.random` gives a warning, because the value may only be logged. `compareModules` notices if it changes a run.
 * A client's session may use none of them, because it must repeat its course whenever it is run again.
 *
 * @param progress the memory in which the engine records which protocol code is running
 * @param warn called at most once for each function
 * @returns a function that restores the globals
 */
export function watchAmbientCalls(progress: Int32Array, warn: (text: string) => void): () => void {
  const restores: (() => void)[] = [];
  const isWatched = (): boolean => progress[SHARED.handler]! > 0 && progress[SHARED.handler]! < PROGRAM_KEYS;
  const watch = (owner: object, key: string, onCall: (trap: Trap, given: readonly unknown[]) => void): void => {
    const original = Reflect.get(owner, key) as Trap;
    const apply = (target: Trap, self: unknown, given: unknown[]): unknown => {
      if (isWatched()) onCall(apply as Trap, []);
      return Reflect.apply(target, self, given);
    };
    const construct = (target: Trap, given: unknown[], subclass: Trap): object => {
      if (isWatched()) onCall(construct as Trap, given);
      return Reflect.construct(target, given, subclass) as object;
    };
    Reflect.set(owner, key, new Proxy(original, { apply, construct }));
    restores.push(() => Reflect.set(owner, key, original));
  };
  const warned = new Set<string>();
  const warnOnce = (name: string, advice: string, trap: Trap): void => {
    refuseInSession(name, trap);
    if (warned.has(name)) return;
    warned.add(name);
    warn(`protocol code calls ${name}${callSite(trap)}, so the same seed may not give the same run; ${advice}`);
  };

  for (const name of REAL_TIMERS) watch(globalThis, name, (trap) => rejectTimer(name, trap));
  watch(Math, 'random', (trap) => warnOnce('Math.random', 'use node.random', trap));
  watch(performance, 'now', (trap) => warnOnce('performance.now', CLOCK_ADVICE, trap));
  watch(Date, 'now', (trap) => warnOnce('Date.now', CLOCK_ADVICE, trap));
  // With arguments, the constructor does not read the clock.
  watch(globalThis, 'Date', (trap, given) => given.length === 0 && warnOnce('new Date()', CLOCK_ADVICE, trap));
  return () => restores.forEach((restore) => restore());
}

/** The proxy trap that intercepted a call. Stack traces start at its caller. */
type Trap = (...given: never[]) => unknown;

function refuseInSession(name: string, trap: Trap): void {
  if (!isSessionRunning()) return;
  throw new UsageError(
    'session',
    `a client's session calls ${name}${callSite(trap)}, so it could not be run again`,
    name === 'Math.random' ? 'use client.random' : 'a session has no clock; to wait, use yield* client.sleep(…)',
  );
}

function rejectTimer(name: string, trap: Trap): never {
  refuseInSession(name, trap);
  const fault = realTimerFault(name);
  Error.captureStackTrace(fault, trap);
  throw fault;
}

function callSite(trap: Trap): string {
  const holder = {};
  Error.captureStackTrace(holder, trap);
  const [frame] = framesOf(holder);
  return frame === undefined ? '' : ` ${formatFrame(locateFrame(frame))}`;
}

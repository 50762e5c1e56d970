import realProcess from 'node:process';
import { runInThisContext } from 'node:vm';
import { UsageError } from '../errors.js';

// A step must run every tick and microtask that follows from its callback. The only way to do that synchronously is
// `process._tickCallback`, which is deprecated but works on Node 26. No other file refers to it.

const { _tickCallback: tickCallback } = realProcess as { _tickCallback?: () => void };
// Captured from the main realm, so that fake timers and splitbrain's own patches do not affect this file.
const { queueMicrotask: realQueueMicrotask, setImmediate: realSetImmediate } = runInThisContext(
  'globalThis',
) as typeof globalThis;

/** Runs ticks and microtasks until both queues are empty. */
export function drain(): void {
  tickCallback!();
}

/**
 * Drains the queues of the host program, and checks that draining works. V8 silently does nothing if it is asked to run
 * microtasks from within a microtask, which includes all code after an `await` and the top level of an ES module.
 *
 * @throws UsageError if microtasks cannot be drained here
 */
export function requireMacrotask(): void {
  if (tickCallback === undefined) {
    throw new UsageError(
      'node-version',
      `programs cannot be simulated on Node ${realProcess.version}, which lacks process._tickCallback`,
      'use Node 26',
    );
  }
  let isDrained = false;
  realQueueMicrotask(() => (isDrained = true));
  tickCallback();
  if (isDrained) return;
  throw new UsageError(
    'needs-macrotask',
    'programs cannot be simulated from within a promise callback, after an await, or at the top level of an ES module',
    "use inMacrotask from 'splitbrain/runtime', as in: await inMacrotask(() => runScenario(scenario, { seed: '1' }))",
  );
}

/**
 * Calls a synchronous function in a macrotask of its own, which is the only place where programs can be simulated. It
 * turns any function that runs a scenario, such as `runScenario` or `fuzzSeed`, into its asynchronous variant.
 */
export function inMacrotask<T>(body: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    realSetImmediate(() => {
      try {
        resolve(body());
      } catch (error) {
        reject(error as Error);
      }
    });
  });
}

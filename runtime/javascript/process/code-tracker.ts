import { createHook, type AsyncHook } from 'node:async_hooks';
import { ownFrame } from './call-site.js';
import { running, type SimulatedProcess } from './simulated-process.js';

/** Reports the position in the program's own code, if the run is being explained and such code is on the stack. */
export function trackCode({ host }: SimulatedProcess): void {
  const report = host.cluster.codeReporter();
  const frame = report && ownFrame();
  if (frame !== undefined) report!(frame);
}

/**
 * Creates the hook that finds out which lines of a program run in each step. Asynchronous code cannot have an effect
 * without creating or resolving a promise, a tick or a timer, so the hook samples the stack at those moments.
 */
export function createCodeTracker(): AsyncHook {
  const sample = (): void => void (running.process !== null && trackCode(running.process));
  return createHook({ init: sample, promiseResolve: sample });
}

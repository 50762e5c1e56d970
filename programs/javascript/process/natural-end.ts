import { US_PER_MS } from '../../../engine/time.js';
import { processObject } from '../globals/process-globals.js';
import { endProcess, termination } from '../globals/process-exit.js';
import type { SimulatedProcess } from './simulated-process.js';

/** Node's exit status if the event loop empties while the main module is waiting in a top-level `await`. */
const UNSETTLED_STATUS = 13;

/**
 * Ends a node's process, or a worker thread, as Node does once nothing keeps its event loop alive: it emits `beforeExit`, and then `exit`
 * unless a listener has started more work. A process that would exit with status 0, and has no code left that could
 * run, stays up instead, so that its exposed state remains visible to invariants, until it is shut down.
 */
export function endIfIdle(process: SimulatedProcess): void {
  if (!process.isIdle()) return;
  const self = process.local(processObject);
  if (self.listenerCount('beforeExit') > 0) {
    process.step(() => {
      process.turn(() => self.emit('beforeExit', Number(self.exitCode ?? 0)));
      // Node emits the event again after any new work, even work that would be done within this step.
      if (!process.isIdle()) process.after(US_PER_MS, () => {}, 'the work of a beforeExit listener');
    });
    if (!process.isIdle()) return;
  }
  // As in Node, an `exitCode` of 0 does not hide the unsettled `await`.
  const status = process.isLoading && Number(self.exitCode ?? 0) === 0 ? UNSETTLED_STATUS : self.exitCode;
  const hasListeners = self.listenerCount('beforeExit') + self.listenerCount('exit') > 0;
  const mustEnd = process.root !== process || process.local(termination).isRequested;
  if (Number(status ?? 0) !== 0 || hasListeners || process.hasCallbacks() || mustEnd)
    process.step(() => endProcess(process, self, status));
}

import { asProtocolFault } from '../../engine/errors.js';

/**
 * Errors from asynchronous code that a handler started without returning its promise, as in `void later()`. A run never
 * yields to the event loop, so such code resumes only after the run has ended.
 */
const late: unknown[] = [];

/**
 * Collects unhandled errors in the worker. splitbrain awaits all of its own promises, so any such error must come from
 * a protocol handler.
 */
export function listenForLateHandlers(): void {
  process.on('unhandledRejection', (error) => late.push(error));
  process.on('uncaughtException', (error) => late.push(error));
}

/** Thrown when code started by a handler fails after the run has ended. */
export class LateHandler extends Error {
  override readonly name = 'LateHandler';
}

/**
 * Lets leftover asynchronous code run. Await this after every run.
 *
 * @throws LateHandler if that code throws
 */
export async function awaitLateHandlers(): Promise<void> {
  await new Promise(setImmediate);
  const [error] = late.splice(0);
  if (error === undefined) return;
  const fault = asProtocolFault(error, 'code that kept running after its handler had returned');
  throw new LateHandler(fault instanceof Error ? fault.message : String(fault));
}

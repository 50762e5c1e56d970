import { setImmediate } from 'node:timers/promises';
import { asProtocolFault, ProtocolFault, RUNTIME_ADVICE } from '../../../base/errors.js';

/**
 * Errors from asynchronous code that a handler started without returning its promise, as in `void later()`. A run never
 * yields to the event loop, so such code resumes only after the run has ended.
 */
const late: unknown[] = [];

/**
 * Collects unhandled errors in the worker. splitbrain awaits all of its own promises, so any such error must come from
 * a protocol handler.
 *
 * @returns a function that stops listening
 */
export function listenForLateHandlers(): () => void {
  const collect = (error: unknown): void => void late.push(error);
  process.on('unhandledRejection', collect).on('uncaughtException', collect);
  return () => void process.off('unhandledRejection', collect).off('uncaughtException', collect);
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
  await setImmediate();
  const [error] = late.splice(0);
  if (error === undefined) return;
  const fault = asProtocolFault(error, 'code that kept running after its handler had returned');
  const message = fault instanceof Error ? fault.message : String(fault);
  // The engine's own errors have the advice already.
  throw new LateHandler(error instanceof ProtocolFault ? message : `${message}; ${RUNTIME_ADVICE}`);
}

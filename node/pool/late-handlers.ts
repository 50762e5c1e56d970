import { asProtocolFault } from '../../engine/errors.js';

/**
 * Errors of code that went on after its handler had returned. A handler that starts a promise and does not return it (`void later()`) looks
 * as if it had ended. Its code goes on when the run is over, because a run never gives the thread away.
 */
const late: unknown[] = [];

/** The command awaits all promises of its own, so an unhandled error in a thread of runs comes from a handler. */
export function listenForLateHandlers(): void {
  process.on('unhandledRejection', (error) => late.push(error));
  process.on('uncaughtException', (error) => late.push(error));
}

/** Code of a handler went on when the run was over. */
export class LateHandler extends Error {
  override readonly name = 'LateHandler';
}

/** To be awaited after every run: lets such code go on. @throws LateHandler if it throws */
export async function awaitLateHandlers(): Promise<void> {
  await new Promise(setImmediate);
  const [error] = late.splice(0);
  if (error === undefined) return;
  const fault = asProtocolFault(error, 'code that went on after its handler had returned');
  throw new LateHandler(fault instanceof Error ? fault.message : String(fault));
}

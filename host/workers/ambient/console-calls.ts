import { format, types } from 'node:util';
import { PRINTING } from '../../../base/node/console-methods.js';
import { clone } from '../../../engine/content/clone.js';
import { outputReceiver, type OutputReceiver } from '../../../engine/trace/output-receiver.js';
import { SHARED } from '../pool/jobs.js';
import { isCheckRunning } from '../pool/own-code-watch.js';
import type { Interceptor } from './interceptor.js';

/** A step that prints more often is probably stuck in a loop. Its run will have no report, so it prints at once. */
const CALLS_PER_STEP_MAX = 5_000;

/**
 * Makes a failing `console.assert` in a handler or a session throw, and passes their output to the run's trace.
 *
 * @param progress the memory in which the engine counts steps, or undefined to leave output alone
 */
export function watchConsole(watched: Console, interceptor: Interceptor, progress: Int32Array | undefined): void {
  interceptor.replace(watched, 'assert', (call) => {
    const [holds, ...message] = call.given;
    if (Boolean(holds) || isCheckRunning()) return call.proceed();
    const error = new Error(message.length === 0 ? 'console.assert failed' : textOf(message));
    throw call.thrownAtCaller(Object.assign(error, { name: 'AssertionError' }));
  });
  if (progress === undefined) return;
  let latest: { readonly receiver: OutputReceiver; readonly step: number; calls: number } | undefined;
  for (const method of PRINTING) {
    interceptor.replace(watched, method, (call) => {
      const receiver = outputReceiver();
      if (receiver === undefined || isCheckRunning()) return call.proceed();
      const step = progress[SHARED.steps]!;
      if (latest?.receiver !== receiver || latest.step !== step) latest = { receiver, step, calls: 0 };
      if (++latest.calls > CALLS_PER_STEP_MAX) return call.proceed();
      return receiver.print?.(`${textOf(call.given)}\n`);
    });
  }
}

function textOf(values: readonly unknown[]): string {
  return format(...values.map(withoutDraft));
}

/** Node would show the internals of a copy-on-write draft. */
function withoutDraft(value: unknown): unknown {
  if (!types.isProxy(value)) return value;
  try {
    return clone(value);
  } catch {
    return value;
  }
}

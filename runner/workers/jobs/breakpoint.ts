import inspector from 'node:inspector';
import { UsageError, type HostServices } from '../../../engine/index.js';
import type { AnyHandler } from '../../../engine/protocol/runtime.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { isDebugged } from '../pool/is-debugged.js';

/** The value of `--break-at`: an event's number, or the first violation. */
export type BreakAt = number | 'violation';

/**
 * Executes a run and pauses in the debugger before the handler of one step.
 *
 * `at` may also be an event that the step caused, such as a message that it sent or a violation. The step is then known
 * only after the run, so the run is executed a second time.
 *
 * @throws UsageError if the event does not exist or does not belong to a step
 */
export function runWithBreakpoint(
  at: BreakAt,
  host: HostServices,
  execute: (host: HostServices) => ScenarioRun,
): ScenarioRun {
  const steps = new Set<number>();
  const pausingAt = (wanted: BreakAt): HostServices => ({
    ...host,
    intercept(event, handler, name) {
      steps.add(event);
      return event === wanted ? withPause(handler, `${name()} (event ${event})`) : handler;
    },
  });
  const run = execute(pausingAt(at));
  return at !== 'violation' && steps.has(at) ? run : execute(pausingAt(stepOf(at, run, steps)));
}

function stepOf(at: BreakAt, { result }: ScenarioRun, steps: ReadonlySet<number>): number {
  const refuse = (why: string, hint?: string): UsageError =>
    new UsageError('break-at', `--break-at ${at}: ${why}`, hint);
  const id = at === 'violation' ? result.violations[0]?.event : at;
  if (id === undefined) throw refuse('no handler or invariant failed in this run', 'pass the number of an event');
  if (id > result.events) throw refuse(`the run has only ${result.events} events`);
  const { kind, cause, node } = result.trace!.event(id);
  if (steps.has(cause) && result.trace!.event(cause).node === node) return cause;
  const nearest = [[...steps].findLast((step) => step < id), [...steps].find((step) => step > id)];
  const events = nearest.filter((step) => step !== undefined);
  throw refuse(
    `event ${id} (${kind}) is not part of a handler's step`,
    events.length === 0 ? undefined : `the nearest steps begin at: ${events.join(', ')}`,
  );
}

function withPause(handler: AnyHandler, step: string): AnyHandler {
  process.stderr.write(`splitbrain: pausing before ${step}\n`);
  if (!isDebugged()) waitForDebugger();
  return function beforeHandler(node, input, more) {
    // The run is paused by --break-at. Step into the next line to enter the handler. For a program, set a breakpoint in
    // its code, and continue.
    debugger;
    return handler(node, input, more);
  };
}

function waitForDebugger(): void {
  const port = process.debugPort;
  inspector.open(port, '127.0.0.1');
  const url = inspector.url();
  if (url === undefined)
    throw new UsageError(
      'break-at',
      `--break-at: cannot listen for a debugger on port ${port}`,
      'choose another port with NODE_OPTIONS=--inspect-port=PORT',
    );
  process.stderr.write(
    `splitbrain: waiting for a debugger; attach VS Code or Chrome, or run: node inspect ${new URL(url).host}\n`,
  );
  inspector.waitForDebugger();
}

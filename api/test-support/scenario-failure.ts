import { UsageError } from '../../engine/index.js';

/** A test has found a failure. The message is the screen that the command shows of one. */
export class ScenarioFailure extends Error {
  override readonly name = 'ScenarioFailure';
}

/** The lines of a stack from the caller of one of our functions on, without those of Node and of packages such as the test runner. */
export function callersOf(called: (...args: never[]) => unknown): string {
  const holder: { stack?: string } = {};
  Error.captureStackTrace(holder, called);
  const [, ...frames] = holder.stack!.split('\n');
  return frames.filter((frame) => !/node:|node_modules|\(<anonymous>\)$/.test(frame)).join('\n');
}

/** The same error, for which a test runner shows the line of the test, and nothing of ours. */
export function blamedOn(callers: string, error: unknown): unknown {
  if (error instanceof ScenarioFailure || error instanceof UsageError)
    error.stack = [`${error.name}: ${error.message}`, callers].join('\n').trimEnd();
  return error;
}

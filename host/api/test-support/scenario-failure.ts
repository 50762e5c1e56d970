import { UsageError } from '../../../engine/index.js';
import { withoutAppliedSecrets } from '../../workers/applied-secrets.js';

/** Thrown when a test finds a failure. The message is the report that the CLI would print for the same failure. */
export class ScenarioFailure extends Error {
  override readonly name = 'ScenarioFailure';

  constructor(message = '', options?: ErrorOptions) {
    super(withoutAppliedSecrets(message), options);
  }
}

/**
 * Returns the stack frames of the callers of `called`, omitting frames from Node and from packages such as the test
 * runner.
 */
export function callersOf(called: (...args: never[]) => unknown): string {
  const holder: { stack?: string } = {};
  Error.captureStackTrace(holder, called);
  const [, ...frames] = holder.stack!.split('\n');
  return frames.filter((frame) => !/node:|node_modules|\(<anonymous>\)$/.test(frame)).join('\n');
}

/** Replaces the error's stack with `callers`, so that the test runner points at the test rather than at splitbrain. */
export function withCallerStack(callers: string, error: unknown): unknown {
  if (error instanceof ScenarioFailure || error instanceof UsageError)
    error.stack = [`${error.name}: ${error.message}`, callers].join('\n').trimEnd();
  return error;
}

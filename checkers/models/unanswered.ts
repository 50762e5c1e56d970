import type { Operation } from '../history/operation.js';

/** Erases an operation's response, so that it may take effect at any time after its invocation, or never. */
export function unanswered(operation: Operation): Operation {
  return {
    ...operation,
    output: undefined,
    outcome: 'unknown',
    error: undefined,
    return: Infinity,
    returnedAt: undefined,
  };
}

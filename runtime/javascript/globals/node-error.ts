/** Creates an error with a `code`, like those of Node's own modules. */
export function nodeError(kind: ErrorConstructor, code: string, message: string): Error {
  return Object.assign(new kind(message), { code });
}

/** @throws TypeError if `value`, which is the argument `name`, is not a function */
export function requireFunction(value: unknown, name = 'callback'): (...args: unknown[]) => unknown {
  if (typeof value === 'function') return value as (...args: unknown[]) => unknown;
  const message = `The "${name}" argument must be of type function. Received ${typeof value}`;
  throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', message);
}

export function abortError({ reason }: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

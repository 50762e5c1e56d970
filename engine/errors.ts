/**
 * The user's input is wrong: a configuration, a file, a selector. The command shows the message, where it stands and the
 * hint, and never a stack.
 */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';
  constructor(
    readonly code: string,
    message: string,
    readonly hint?: string,
  ) {
    super(message);
  }
}

/** Protocol code broke a rule of the engine: a finding about the protocol, not a crash of ours. */
export class ProtocolFault extends Error {
  override readonly name = 'ProtocolFault';
  constructor(
    /** The property that it breaks, such as `plain-data` or `no-exceptions`. */
    readonly property: string,
    message: string,
  ) {
    super(message);
  }
}

/** The cause of the error that a handler gets when it uses a part of a state that an earlier step kept. */
export const OUTLIVED = 'a part of a state that an earlier step kept: copy what outlives a step, e.g. { ...entry }';

/** Thrown by a draft that is used after the end of its step. */
export class OutlivedDraft extends Error {
  constructor() {
    super(OUTLIVED);
  }
}

/** Was it thrown by a draft after the end of its step? */
export function isOutlived(error: unknown): boolean {
  return error instanceof OutlivedDraft;
}

/** Turns an error of protocol code into a finding that names the code. Our own errors stay as they are. */
export function asProtocolFault(error: unknown, what: string): unknown {
  const ours = [InternalError, UsageError, ReplayMismatch, ProtocolFault].some((kind) => error instanceof kind);
  if (ours) return error;
  if (isOutlived(error)) return new ProtocolFault('no-exceptions', `${what} used ${OUTLIVED}`);
  return new ProtocolFault('no-exceptions', `${what} threw ${textOfThrown(error)}`);
}

/** Any value may be thrown, even one that has no text: `Object.create(null)`. */
function textOfThrown(error: unknown): string {
  try {
    if (!(error instanceof Error)) return String(error);
    // Received messages are frozen with immer. Its error text depends on NODE_ENV and is minified in production.
    if (error.message.startsWith('[Immer]')) return 'TypeError: Cannot change a Map or Set that came in a message';
    return `${error.name}: ${error.message}`;
  } catch {
    return 'something that has no text';
  }
}

/** A replay met a choice that the record does not hold at this place. */
export class ReplayMismatch extends Error {
  override readonly name = 'ReplayMismatch';
  constructor(
    readonly position: number,
    readonly expected: string | null,
    readonly came: string | null,
  ) {
    super(
      came === null
        ? `the run ended after ${position} choices, but the record goes on with "${expected}"`
        : expected === null
          ? `the record ends after ${position} choices, but the run asks for "${came}"`
          : `choice ${position + 1}: the record has "${expected}", the run asks for "${came}"`,
    );
  }
}

/** A bug of ours: the only kind of error that shows a stack. */
export class InternalError extends Error {
  override readonly name = 'InternalError';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InternalError(message);
}

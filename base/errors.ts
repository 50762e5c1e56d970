import type { StackFrame } from './stack-frames.js';

/**
 * Thrown for invalid input, such as a bad configuration, file or selector. `code` is a stable identifier, and `hint`
 * suggests a fix. The command line prints the message, location and hint without a stack trace.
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

/** The code of a `UsageError` for a resource of the real machine, which may suffice if fewer jobs run at once. */
export const MACHINE_LIMIT = 'machine-limit';

/**
 * Thrown when protocol code breaks one of the engine's rules. It is reported as a violation by the protocol, not as a
 * crash.
 */
export class ProtocolFault extends Error {
  override readonly name = 'ProtocolFault';
  /** The stack of a program that is not JavaScript, innermost frame first. */
  readonly frames: readonly StackFrame[] | undefined;
  /** Becomes the violation's `details`. */
  readonly details: readonly string[] | undefined;
  /** The step in which a program's test failed, with its time in microseconds. The remaining tests ran after it. */
  readonly origin: { readonly event: number; readonly time: number } | undefined;
  constructor(
    /** The violated property, such as `plain-data` or `no-exceptions`. */
    readonly property: string,
    message: string,
    /** `cause` is the exception that protocol code threw, if the violation is that exception. */
    options?: {
      readonly cause?: unknown;
      readonly frames?: readonly StackFrame[];
      readonly details?: readonly string[];
      readonly origin?: ProtocolFault['origin'];
    },
  ) {
    super(message, options);
    this.frames = options?.frames;
    this.details = options?.details;
    this.origin = options?.origin;
  }
}

/** The error text for a draft that is used after its step, and can no longer stand for its object. */
export const OUTLIVED =
  'a second reference to a part of the state that changes; store a copy made with clone, or the key of that part';

/** Thrown when a draft is used after its step has ended. */
export class OutlivedDraft extends Error {
  constructor() {
    super(OUTLIVED);
  }
}

/** True if the error was caused by using a draft after its step ended. */
export function isOutlived(error: unknown): boolean {
  return error instanceof OutlivedDraft;
}

/**
 * Converts an exception thrown by protocol code into a violation. `what` names the code that threw. The engine's own
 * errors are returned unchanged.
 */
export function asProtocolFault(error: unknown, what: string): unknown {
  const ours = [InternalError, UsageError, ReplayMismatch, ProtocolFault].some((kind) => error instanceof kind);
  if (ours) return error;
  const happened = isOutlived(error) ? `used ${OUTLIVED}` : `threw ${textOfThrown(error)}`;
  return new ProtocolFault('no-exceptions', `${what} ${happened}`, { cause: error });
}

/**
 * Formats a thrown value. JavaScript can throw any value, including values on which `String` fails, such as
 * `Object.create(null)`.
 */
export function textOfThrown(error: unknown): string {
  try {
    if (!(error instanceof Error)) return String(error);
    return `${error.name}: ${error.message}`;
  } catch {
    return 'a value that cannot be converted to a string';
  }
}

/**
 * Thrown during a strict replay when the run's next choice differs from the recorded one. `position` is the number of
 * choices that matched. `expected` names the stream in the recording, or is null if the recording has ended. `came`
 * names the stream that the run requested, or is null if the run has ended.
 */
export class ReplayMismatch extends Error {
  override readonly name = 'ReplayMismatch';
  constructor(
    readonly position: number,
    readonly expected: string | null,
    readonly came: string | null,
  ) {
    super(
      came === null
        ? `the run ended after ${position} choices, but the recording continues with "${expected}"`
        : expected === null
          ? `the recording ends after ${position} choices, but the run requests "${came}"`
          : `choice ${position + 1}: the recording has "${expected}", but the run requests "${came}"`,
    );
  }
}

/** Thrown for a bug in splitbrain. It is the only kind of error that is shown with a stack trace. */
export class InternalError extends Error {
  override readonly name = 'InternalError';
}

/** Throws an `InternalError` unless the condition holds. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new InternalError(message);
}

/** Ends an error about code that is not allowed in a handler, but is allowed in a library. */
export const RUNTIME_ADVICE =
  'for code with classes and promises, start from `splitbrain new library`: see docs/guides/libraries.md';

/** Calls protocol code for a record. It returns undefined if that code fails: a run must not fail because it is recorded. */
export function unlessProtocolFails<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof ProtocolFault) return undefined;
    throw error;
  }
}

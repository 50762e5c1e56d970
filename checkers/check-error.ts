/**
 * Base class for errors caused by invalid input to a checker, such as a malformed history or an unknown level or model.
 * Show the message and the hint to the user; the stack trace is not useful.
 */
export abstract class CheckError extends Error {
  /** A stable identifier for the kind of error, such as `malformed-history`. */
  abstract readonly code: string;
  /** A suggestion for fixing the input. */
  abstract readonly hint: string;
}

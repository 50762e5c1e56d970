import type { StackFrame } from './stack-frames.js';

/** The services with which a host reports a user's check or session as it does a handler. */
export interface OwnCodeHost {
  /**
   * Tells a watchdog that the named code has begun.
   *
   * @returns the argument for `leave`
   */
  enter(name: string): number;
  leave(before: number): void;
  /** Maps a frame of compiled code to its source, if that can be done now. */
  locate(frame: StackFrame): StackFrame | undefined;
}

let host: OwnCodeHost | undefined;

/** Sets the host of this thread. Checkers get only a history and a model, so it cannot be an argument of theirs. */
export function setOwnCodeHost(given: OwnCodeHost | undefined): void {
  host = given;
}

export function ownCodeHost(): OwnCodeHost | undefined {
  return host;
}

/** Returns the start of a message about a line of the user's code, such as `bank.ts:12:5: `. */
export function positionPrefix(frame: StackFrame | undefined): string {
  const source = frame && host !== undefined ? host.locate(frame) : frame;
  return source === undefined ? '' : `${source.file}:${source.line}:${source.column}: `;
}

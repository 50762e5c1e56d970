import type { StackFrame } from '../../base/stack-frames.js';
import type { Micros } from '../time.js';

/** Unfinished work of a program. Idle workers, listeners and streams are not waits. */
export interface Wait {
  /** Identifies the wait for as long as it lasts, and is the same in every repetition of the run. */
  readonly id: string;
  /** A `hang` is code that has not finished. A `leak` is a group of resources whose number has only grown. */
  readonly kind: 'hang' | 'leak';
  /** The node or client that waits. */
  readonly node: string;
  /** A noun phrase, such as `the request POST /orders` or `14 connections to db:5432`. */
  readonly subject: string;
  /** The time at which the wait began. For a leak, the time at which its newest member was created. */
  readonly since: Micros;
  /** True for a client's call or a request to a server, as opposed to background work. */
  readonly isRequest?: boolean;
  /** True if the wait looks deliberate for now, as a stream does. It is watched, but prolongs no run. */
  readonly isDormant?: boolean;
  /** True if only a run with `locatedWaits` can tell whether any code still waits. */
  readonly isTentative?: boolean;
  /** A clause that explains why nothing will end the wait, if that is known. */
  readonly reason?: string | undefined;
  /** The code that waits, innermost frame first. It is absent if only a run with `locatedWaits` can find it. */
  readonly stack?: readonly StackFrame[] | undefined;
}

/** An assertion that failed in a client's function, or in a function that serves a request. */
export interface FailedAssertion {
  readonly node: string;
  readonly message: string;
  readonly stack: readonly StackFrame[];
  /** The time at which the function was called. */
  readonly calledAt: Micros;
  readonly time: Micros;
}

/** The failure of a child process or of a Go handler, which the program may survive without a word. */
export interface ChildCrash extends Omit<FailedAssertion, 'calledAt'> {
  readonly subject: string;
  /** False for a failing exit status, which a child may choose. */
  readonly isThrown: boolean;
}

/** An error with which a program has answered a request. */
export type ServedError = Omit<FailedAssertion, 'calledAt'> & { readonly request: string };

/** A commit that a database server has acknowledged, and that its successor `primary` does not have. */
export interface LostCommit {
  readonly node: string;
  readonly primary: string;
  /** The time from which the current primary lacked the commit. */
  readonly lostAt: Micros;
  readonly time: Micros;
  readonly lsn: string;
  /** The transaction's first write. */
  readonly statement: string;
}

/** A period in which an open TCP connection sends nothing, because it waits for its next retransmission. */
export interface BackOff {
  readonly node: string;
  readonly peer: string;
  readonly since: Micros;
  until: Micros;
}

/** A role that splitbrain has given to a node, or taken from it, without the node's word. */
export interface GuessedRole {
  readonly node: string;
  readonly reason: string;
  /** The first invariant that has read a role since. */
  readBy?: string;
}

/** A value that a program has handed over, and of which the simulator could copy only a part. */
export interface UnseenValue {
  readonly use: 'command' | 'state' | 'mark' | 'result';
  /** The name of the hook, the exposed field, the mark or the request. */
  readonly name: string;
  /** A noun phrase such as `the private state of an instance of Command at batch.0`. */
  readonly part: string;
  /** The line of the program that has handed the value over, if it is known. */
  readonly site: string | undefined;
}

/** The trouble that an operating system has seen in its programs. */
export interface ProgramTrouble {
  readonly waits: readonly Wait[];
  readonly assertions: readonly FailedAssertion[];
  /** True if a client's own code has loaded a library of assertions, or called `console.assert`. */
  readonly hasAssertions?: boolean;
  readonly lostCommits?: readonly LostCommit[];
  /** The long waits of connections whose peers can be reached by now. */
  readonly backOffs?: readonly BackOff[];
  readonly guessedRole?: GuessedRole | undefined;
  readonly unseenValues?: readonly UnseenValue[];
  readonly childCrashes?: readonly ChildCrash[];
  /** The errors that functions of `serve` have thrown. Their clients get only the message. */
  readonly servedErrors?: readonly ServedError[];
  /** The times at which a program met the late effect of a fault, such as a dead connection, or lost a packet. */
  readonly faultEffects: readonly Micros[];
}

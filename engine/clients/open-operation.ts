import type { ClientIndex, EventId } from '../kernel/numbers.js';
import type { Value } from '../history.js';
import type { BoundaryCall } from '../parts/boundary-history.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import type { Route } from './script-route.js';
import type { PlannedRequest } from './workload.js';
import type { ReplyVotes } from '../byzantine/reply-votes.js';
import type { SessionChoices } from '../sessions/session.js';

/** An operation that has been invoked and has not completed. */
export interface OpenOperation {
  readonly client: ClientIndex;
  readonly process: number;
  readonly operation: PlannedRequest;
  readonly args: Plain;
  /** The arguments in the form used by the history. */
  readonly value: Value;
  readonly key: Value | undefined;
  /** The client's sequence number for this operation. Together with the client name, it forms the idempotency key. */
  readonly sequence: number;
  readonly startedAt: Micros;
  readonly deadline: Micros;
  route: Route;
  /** The group of nodes that receives the operation. */
  readonly group: number;
  /** In a composed system, the operation as the receiving part's boundary records it. */
  boundaryCall: BoundaryCall | null;
  /** True if the operation was issued while the same client had another one open. */
  readonly beside: boolean;
  /** Set if the protocol has a `replyQuorum`. */
  readonly votes: ReplyVotes | null;
  attempt: number;
  /** The number of attempts with an unknown outcome. Any of them may have taken effect, or may do so later. */
  unknownAttempts: number;
  /** The number of those attempts that a handler of a message or a request has answered with that outcome. */
  declinedAttempts: number;
  /** True while the current attempt is waiting for a reply. */
  waiting: boolean;
  asked: number;
  askedAt: Micros;
  /** The event in which the operation got an unknown outcome, or 0. */
  givenUpIn: EventId;
  /** The result that the node returned, once it has replied. */
  result: Plain;
}

/** The end of an operation. */
export interface Completion {
  readonly open: OpenOperation;
  readonly type: 'ok' | 'fail' | 'info';
  readonly error: string | undefined;
  /** See `HistoryEvent.isAnswer`. */
  readonly isAnswer: boolean;
  readonly event: EventId;
}

/** An entry of the script that is due, and waits for its client. */
export interface QueuedEntry {
  readonly operation: PlannedRequest;
  readonly route: Route;
  /** The choices with which the client's session makes the request, in place of the arguments of `operation`. */
  readonly session: SessionChoices | undefined;
  /** Called when the entry is sent or skipped. A manual request has no such function. */
  readonly onSent: (() => void) | undefined;
}

/** A client's state, including its open operations and the last known leader. */
export interface Client {
  readonly name: string;
  readonly queue: QueuedEntry[];
  process: number;
  sequence: number;
  leader: number;
  /** The number of requests that programs have refused since the client's last success. */
  refusals: number;
  open: Map<number, OpenOperation>;
  /** True if the next closed-loop operation is already scheduled. */
  thinking: boolean;
}

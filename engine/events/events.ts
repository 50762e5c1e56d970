import type { Endpoint, EventId, PendingIndex } from '../kernel/numbers.js';
import type { Immutable } from '../nodes/memento.js';

/** Kinds of pending events. */
export const PENDING = {
  deliver: 0,
  timer: 1,
  /** A busy node becomes free. */
  wake: 2,
  sync: 3,
  /** An internal callback, stored in `body`, such as the next action of a client or a fault. */
  call: 4,
} as const;

/** The kinds of internal callbacks. A `call` event stores one of these values in its subject field. */
export const CALL = {
  startAll: 0,
  faultBegins: 1,
  faultEnds: 2,
  resetIsNoticed: 3,
  connectionOpens: 4,
  diskAnswers: 5,
  clientAsks: 6,
  clientAsksAgain: 7,
  clientGivesUp: 8,
  turnComes: 9,
  /** A no-op that remains in the queue after an intervention has rescheduled the original event. */
  nothing: 10,
  systemActs: 11,
  callTimesOut: 12,
  callIsRedirected: 13,
  connectionIsNoticed: 14,
} as const;

/** Descriptions of the `CALL` values, for `Simulation.pendingEvents`. */
export const CALL_DESCRIPTIONS: Readonly<Record<number, string>> = {
  [CALL.startAll]: 'all nodes start',
  [CALL.faultBegins]: 'a fault begins',
  [CALL.faultEnds]: 'a fault ends',
  [CALL.resetIsNoticed]: 'a connection reset is detected',
  [CALL.connectionOpens]: 'a connection reopens',
  [CALL.diskAnswers]: 'the disk responds',
  [CALL.clientAsks]: 'starts its next operation',
  [CALL.clientAsksAgain]: 'retries its request',
  [CALL.clientGivesUp]: 'times out',
  [CALL.turnComes]: 'handles a queued event',
  [CALL.systemActs]: 'its operating system acts',
  [CALL.callTimesOut]: 'a call times out',
  [CALL.callIsRedirected]: 'follows a redirect',
  [CALL.connectionIsNoticed]: 'notices a change of a connection',
};

const FIRST_CAPACITY = 256;
const GROWTH_BY_HALF_MAX = 1 << 16;

/** Each event takes four words: kind and subject, node, peer, and message number. */
const WORDS = 4;
const KIND_MASK = 0b0111;
/** Set in a delivery whose body nothing else in the network refers to. */
const UNSHARED = 0b1000;
const SUBJECT_SHIFT = 4;

const NO_PLACE = -1;

/** Stores pending events as a few words each in a typed array, plus a body. The queue holds their indices. */
export class PendingEvents {
  readonly body: unknown[] = [];
  private words = new Int32Array(FIRST_CAPACITY * WORDS);
  private cause: Int32Array | null;
  /**
   * The epoch of each event (see `epochOf`). The array is allocated when the first non-zero epoch is stored, which
   * never happens in a run with perfect disks and datagram links.
   */
  private epoch: Int32Array | null = null;
  /**
   * The ordinal of each message (the 1 in `Vote#1`). The array is allocated only in interactive runs, where messages
   * are referred to by name.
   */
  private ordinal: Int32Array | null = null;
  private capacity = FIRST_CAPACITY;
  /** The head of the free list, which is linked through each slot's first word. */
  private free = NO_PLACE;
  private used = 0;
  static readonly immutable: Immutable = { body: 'items' };

  /** @param causes true to store the cause of each event, which only traces and live runs need */
  constructor(causes: boolean) {
    this.cause = causes ? new Int32Array(FIRST_CAPACITY) : null;
  }

  /** Stores the causes of the events that are added from now on. */
  storeCauses(): void {
    this.cause ??= new Int32Array(this.capacity);
  }

  kindOf(at: PendingIndex): number {
    return this.words[at * WORDS]! & KIND_MASK;
  }

  /** Returns the type of a message, or the slot of a timer. */
  subjectOf(at: PendingIndex): number {
    return this.words[at * WORDS]! >> SUBJECT_SHIFT;
  }

  nodeOf(at: PendingIndex): Endpoint {
    return this.words[at * WORDS + 1]!;
  }

  peerOf(at: PendingIndex): Endpoint {
    return this.words[at * WORDS + 2]!;
  }

  messageOf(at: PendingIndex): number {
    return this.words[at * WORDS + 3]!;
  }

  /** Returns the event that scheduled this one, or 0 if causes are not stored. */
  causeOf(at: PendingIndex): EventId {
    return this.cause === null ? 0 : this.cause[at]!;
  }

  /**
   * For a message, returns the epoch of its connection. For other events, returns the incarnation of the node at the
   * time the event was scheduled.
   */
  epochOf(at: PendingIndex): number {
    return this.epoch === null ? 0 : this.epoch[at]!;
  }

  /**
   * Returns the message's one-based position among the messages of its type on its link, or 0 if messages are not
   * counted.
   */
  ordinalOf(at: PendingIndex): number {
    return this.ordinal === null ? 0 : this.ordinal[at]!;
  }

  setOrdinal(at: PendingIndex, ordinal: number): void {
    (this.ordinal ??= new Int32Array(this.capacity))[at] = ordinal;
  }

  add(
    kind: number,
    node: Endpoint,
    peer: Endpoint,
    subject: number,
    message: number,
    cause: EventId,
    epoch: number,
    body: unknown,
  ): number {
    let at = this.free;
    if (at < 0) at = this.allocate();
    const words = this.words;
    this.free = words[at * WORDS]!;
    this.body[at] = body;
    const first = at * WORDS;
    words[first] = (subject << SUBJECT_SHIFT) | kind;
    words[first + 1] = node;
    words[first + 2] = peer;
    words[first + 3] = message;
    if (this.cause !== null) this.cause[at] = cause;
    if (this.epoch !== null || epoch !== 0) this.setEpoch(at, epoch);
    return at;
  }

  isUnshared(at: PendingIndex): boolean {
    return (this.words[at * WORDS]! & UNSHARED) !== 0;
  }

  markUnshared(at: PendingIndex): void {
    this.words[at * WORDS]! |= UNSHARED;
  }

  markShared(at: PendingIndex): void {
    this.words[at * WORDS]! &= ~UNSHARED;
  }

  setEpoch(at: PendingIndex, epoch: number): void {
    (this.epoch ??= new Int32Array(this.capacity))[at] = epoch;
  }

  /**
   * Moves an event to a new, unscheduled slot. The old slot becomes a no-op, so existing references to it are harmless.
   */
  detach(at: PendingIndex): PendingIndex {
    const moved = this.add(
      this.kindOf(at),
      this.nodeOf(at),
      this.peerOf(at),
      this.subjectOf(at),
      this.messageOf(at),
      this.causeOf(at),
      this.epochOf(at),
      this.body[at],
    );
    if (this.ordinal !== null) this.setOrdinal(moved, this.ordinalOf(at));
    this.words[at * WORDS] = (CALL.nothing << SUBJECT_SHIFT) | PENDING.call;
    this.body[at] = doNothing;
    return moved;
  }

  release(at: PendingIndex): void {
    this.body[at] = undefined;
    this.words[at * WORDS] = this.free;
    this.free = at;
  }

  /** Allocates a new slot. */
  private allocate(): number {
    const at = this.used++;
    if (at === this.capacity) this.grow();
    this.body.push(undefined);
    this.words[at * WORDS] = NO_PLACE;
    return at;
  }

  private grow(): void {
    // Grow large tables in small steps, so that a million messages in flight do not waste much memory.
    const capacity = Math.ceil(this.capacity * (this.capacity < GROWTH_BY_HALF_MAX ? 1.5 : 1.125));
    this.capacity = capacity;
    this.words = enlarge(this.words, capacity * WORDS);
    if (this.cause !== null) this.cause = enlarge(this.cause, capacity);
    if (this.epoch !== null) this.epoch = enlarge(this.epoch, capacity);
    if (this.ordinal !== null) this.ordinal = enlarge(this.ordinal, capacity);
  }
}

function doNothing(): void {
  // Placeholder callback for a slot whose event has been moved by `detach`.
}

function enlarge(old: Int32Array, capacity: number): Int32Array<ArrayBuffer> {
  const enlarged = new Int32Array(capacity);
  enlarged.set(old);
  return enlarged;
}

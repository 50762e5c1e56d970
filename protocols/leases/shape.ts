import type { Micros, NodeId, RequestRef } from '../../engine/index.js';
import type { FencedStorage } from '../parts/fenced-storage.js';

/** A fencing token, made of the lock service's incarnation (`epoch`) and a counter within that incarnation. */
export interface Token {
  readonly epoch: number;
  readonly number: number;
}

/** A holder's view of its lease. */
export interface Lease {
  readonly token: Token;
  /** The expiry time on the holder's clock. */
  readonly until: Micros;
  /**
   * True if a write timed out and may still be in flight. The lease is then left to expire instead of being released.
   */
  inDoubt: boolean;
}

/** A critical section: read the counter, do some work, and write the counter. */
export interface Section {
  /**
   * The ID of this critical section. IDs increase and are echoed in replies, so that a late reply for an earlier
   * section can be ignored.
   */
  readonly id: Micros;
  readonly ref: RequestRef<Leases, 'add'>;
  readonly token: Token;
  /** The value read from the storage, or null until the read completes. */
  value: number | null;
  wrote: boolean;
}

/**
 * The shape of the leases protocol. The first node is the lock service and the second is the storage. All other nodes
 * compete for the lock.
 */
export interface Leases {
  options: {
    /** The duration of a lease or an extension, in milliseconds. */
    termMs: number;
    /** The assumed bound on clock drift from true time, in parts per million (ε in Gray and Cheriton 1989). */
    driftPpmMax: number;
    /** The clock used to measure leases. `wall` exists to demonstrate what goes wrong when a clock jumps. */
    clock: 'monotonic' | 'wall';
    /** Whether the storage checks fencing tokens. */
    fencing: boolean;
    /** The time between a holder's last lease check and its write, in milliseconds. */
    workMs: number;
    /**
     * The safety margin, in milliseconds: how much of the lease must remain after the work is done, so that the write
     * has time to reach the storage.
     */
    marginMs: number;
    /** The timeout for replies from the storage and the lock service, in milliseconds. */
    patienceMs: number;
    /**
     * Whether the scenario keeps clocks within `driftPpmMax`. If false, the invariant `one valid lease` is not checked.
     */
    clocksKept: boolean;
  };
  durable: {
    /** The lock service's incarnation number. */
    epoch: number;
    /** The longest term that the lock service has ever granted. The current holder is not stored on disk. */
    longestTermMs: number;
    /** The state of the storage node. */
    storage: FencedStorage<Token>;
    /** The number of times that this node has rebooted, if any. It keeps the lease clock from going back. */
    reboots?: number;
  };
  volatile: {
    service: {
      granted: { holder: NodeId; token: Token } | null;
      /** Until this time on the service's clock, the lease can be granted only to its current holder. */
      freeAt: Micros;
      /** The number of tokens issued in this incarnation. */
      grants: number;
    };
    /** The last token that the storage rejected. */
    refused: Token | null;
    holder: {
      lease: Lease | null;
      /** True while an `Acquire` request is outstanding. */
      isAsking: boolean;
      /** Grants for requests sent at or before this time are ignored. */
      notBefore: Micros;
      section: Section | null;
      lastSection: Micros;
      waiting: RequestRef<Leases, 'add'>[];
    };
  };
  messages: {
    /**
     * Requests a lease, or an extension of the lease identified by `token`. The grant echoes `askedAt`, the sender's
     * clock reading.
     */
    Acquire: { askedAt: Micros; token: Token | null };
    Granted: { askedAt: Micros; token: Token; termMs: number };
    /** A rejection: another node holds the lease, or may still hold it. */
    Held: object;
    Release: { token: Token };
    Read: { section: Micros; token: Token };
    ReadOk: { section: Micros; value: number };
    Write: { section: Micros; token: Token; value: number };
    WriteOk: { section: Micros };
    Refused: { section: Micros };
  };
  timers: { askAgain: void; lapse: void; work: void; patience: { section: Micros } };
  requests: {
    /** Increments the counter in the storage while holding the lock, and returns the new count. */
    add: { args: object; result: number };
  };
  bugs:
    | 'checks-no-token'
    | 'reuses-tokens'
    | 'refuses-equal-token'
    | 'counts-from-reply'
    | 'forgets-leases'
    | 'storage-forgets-token'
    | 'reads-without-token'
    | 'ignores-drift';
}

/** Returns a negative number if `a` was granted before `b`, 0 if they are equal, and a positive number otherwise. */
export function compareTokens(a: Token, b: Token): number {
  return a.epoch === b.epoch ? a.number - b.number : a.epoch - b.epoch;
}

export function showToken({ epoch, number }: Token): string {
  return `${epoch}.${number}`;
}

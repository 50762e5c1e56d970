import type { AnyRequest, Micros, RequestOutcome, Plain } from '../../engine/index.js';

/** The record of one idempotency key. Records are immutable, and change only by compare-and-set. */
export type KeyRecord = {
  /** A key is `released` if its request definitely had no effect, so that a retry may execute it. */
  readonly status: 'in-progress' | 'completed' | 'released';
  /** The reference of the request that created the record. */
  readonly creator: string;
  readonly sequence: number;
  /** The request's name and arguments, which every retry must repeat. */
  readonly fingerprint: { readonly name: string; readonly args: Plain };
  /** The session for the backend. A takeover reuses it, so that the backend can recognize the repetition. */
  readonly session: { readonly client: string; readonly sequence: number };
  readonly createdAt: Micros;
  readonly lockedAt: Micros;
  readonly response: Plain;
};

/** A request with its key. A client's session is one key, whose sequence number grows with each operation. */
export type Keyed = { readonly key: string; readonly sequence: number; readonly request: AnyRequest };

/** A request that holds, or tries to take, the record of its key. */
export type Claim = Keyed & { readonly record: KeyRecord };

/** A call to the store, named after its purpose. */
export type StoreCall =
  | { step: 'look-up'; keyed: Keyed }
  | { step: 'claim'; claim: Claim }
  | { step: 'finish'; ref: string; outcome: RequestOutcome };

/** The start or the end of a call to the backend. */
export type Execution = {
  key: string;
  sequence: number;
  creator: string;
  createdAt: Micros;
  stage: 'started' | RequestOutcome['outcome'];
};

/** The shape of a server that enforces idempotency keys. */
export interface Idempotency {
  options: {
    /** The time after which a key counts as new, in milliseconds on the servers' wall clocks. Default 86400000. */
    ttlMs: number;
    /**
     * The time after which a retry takes over a request that is in progress, in milliseconds, or null for never.
     * Default null.
     */
    takeoverMs: number | null;
    /** The requests that have no effect, and so pass through. Default `[read, get, health]`. */
    safeRequests: string[];
    /** The number of keys that a server without a store remembers. Default 1000. */
    keysMax: number;
    /** The timeout of a call to the backend, in milliseconds. Default 1000. */
    timeoutMs: number;
    /** The prefix of the keys in the store. Default `idempotency`. */
    keyPrefix: string;
    /** The timeout of a call to the store, in milliseconds. Default 200. */
    storeTimeoutMs: number;
  };
  volatile: {
    /** The records of a server without a store, least recently changed first. */
    records: Map<string, KeyRecord>;
    /** The number of times that `latest` has been set. The invariant reads `latest` whenever this number has grown. */
    reports: number;
    latest: Execution | null;
  };
  requests: {
    /** Executes another request under an explicit key, like the HTTP header `Idempotency-Key`. */
    once: { args: { idempotencyKey: string | number; request: string; args?: Plain }; result: Plain };
  };
  ports: { backend: Claim | string; store: StoreCall };
  bugs: 'checks-then-marks' | 'refusal-releases-key';
}

import type { AnyRequest, Line, Micros, Node } from '../../engine/index.js';
import type { BackoffOptions } from '../parts/backoff.js';

/** The options of the proxy. `backoffMs` defaults to 25, `backoffMsMax` to 1000, and `jitter` to `full`. */
export interface ResilienceOptions extends BackoffOptions {
  /** The time limit of one attempt, in milliseconds. Default 1000. */
  timeoutMs: number;
  /**
   * The time limit of the whole request, including queueing and backoff, in milliseconds, or null for none.
   * Default null.
   */
  deadlineMs: number | null;
  /** The maximum number of further attempts after a failure or a timeout. Default 2. */
  retries: number;
  /** The requests that may be hedged, or retried after an unknown outcome, or null for all. Default null. */
  repeatable: readonly string[] | null;
  /** The tokens that a success earns, or null for no budget. A retry or a hedge costs one token. Default null. */
  retryBudget: number | null;
  /** The initial and maximum number of tokens in the retry budget. Default 10. */
  retryBurst: number;
  /**
   * The time after which a slow first attempt gets a second one in parallel, in milliseconds, or null for no hedging.
   * It must be less than `timeoutMs`. Default null.
   */
  hedgeAfterMs: number | null;
  /** The circuit breaker opens if this fraction of the latest calls failed. With null, it never opens. Default null. */
  breakerThreshold: number | null;
  /** The number of latest calls to which `breakerThreshold` applies. Default 20. */
  breakerWindow: number;
  /** The time until an open breaker allows one trial call, in milliseconds. Default 1000. */
  breakerOpenMs: number;
  /** The number of requests that may be in progress, or null for no bulkhead. Default null. */
  concurrencyMax: number | null;
  /** With `request` or `key`, each request name or key has its own limit and queue. Default `proxy`. */
  bulkheadPer: 'proxy' | 'request' | 'key';
  /** The number of requests that may wait for the bulkhead. Further requests are shed. Default 100. */
  queueMax: number;
  /**
   * The time after which a waiting request is shed, in milliseconds, or null for never. It needs `concurrencyMax`.
   * Default null.
   */
  shedAfterMs: number | null;
}

/** A request from its arrival until the proxy answers it. */
export interface ProxiedRequest {
  readonly id: number;
  readonly request: AnyRequest;
  readonly arrivedAt: Micros;
  /** The number of calls to the backend so far, and the number of those that have no result yet. */
  attempts: number;
  inFlight: number;
  retries: number;
  /** True once an attempt has ended with an unknown outcome. */
  isUncertain: boolean;
}

/** The state of the circuit breaker. */
export interface Breaker {
  state: 'closed' | 'open' | 'half-open';
  /** Counts the changes of state, so that a call that began before a change is not mistaken for a later one. */
  generation: number;
  /** The latest results while closed, oldest first. True is a failure. */
  failures: boolean[];
  openedAt: Micros;
}

/** The shape of a resilience proxy: its options, state, timers and port. */
export interface Resilience {
  options: ResilienceOptions;
  volatile: {
    operations: Map<number, ProxiedRequest>;
    /** The bulkhead's compartments that are in use. They hold the IDs of operations. */
    compartments: Map<string, Line<number>>;
    breaker: Breaker;
    /** The number of tokens that are missing from the retry budget's bucket, which starts full. */
    tokensSpent: number;
    /** Totals since the node started. `repeats` counts retries and hedges. */
    totals: { requests: number; repeats: number; successes: number };
  };
  timers: { retry: number; hedge: number; shed: number };
  ports: { backend: { id: number; generation: number } };
  bugs: 'new-key-per-attempt' | 'forgets-unknown-attempt';
}

export type ResilienceNode = Node<Resilience>;

import type { AnyRequest, Line, Micros, Node } from '../../engine/index.js';
import type { BackoffOptions } from '../parts/backoff.js';

/** The policies of a resilience proxy. An option that is null switches its policy off. */
export interface ResilienceOptions extends BackoffOptions {
  timeoutMs: number;
  deadlineMs: number | null;
  retries: number;
  repeatable: readonly string[] | null;
  retryBudget: number | null;
  retryBurst: number;
  hedgeAfterMs: number | null;
  breakerThreshold: number | null;
  breakerWindow: number;
  breakerOpenMs: number;
  concurrencyMax: number | null;
  bulkheadPer: 'proxy' | 'request' | 'key';
  queueMax: number;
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

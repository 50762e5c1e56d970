import type { AnyRequest, Line, Node, Plain } from '../../engine/index.js';

/** The result of `work` at the last server that handles it. */
export type WorkResult = { readonly server: string; readonly version: string };

/** The shape of an application server: its options, state, timers, requests and ports. */
export interface AppServer {
  options: {
    /** The number of requests in progress at one node. Default 8. */
    threads: number;
    /** The number of requests that may wait for a thread. Further requests fail with `overloaded`. Default 1000. */
    queueMax: number;
    /** The mean service time, in milliseconds. Default 5. */
    serviceMs: number;
    /** The distribution of the service times. Default `exponential`. */
    serviceTimes: 'constant' | 'exponential';
    /** The fraction of requests that take `slowMs` instead. Default 0. */
    slowFraction: number;
    /** The service time of a slow request, in milliseconds. Default 1000. */
    slowMs: number;
    /** The fraction of requests that fail with `internal error`, before they have any effect. Default 0. */
    errorFraction: number;
    /** A label that appears in results. Default `v1`. */
    version: string;
    /** The timeout of a call to the backend, in milliseconds, after which the outcome is unknown. Default 1000. */
    timeoutMs: number;
    /** The request that the server sends to its `dependency` port. Default `work`. */
    dependencyRequest: string;
    /** The arguments of `dependencyRequest`. Default `{}`. */
    dependencyArgs: Record<string, Plain>;
    /** The timeout of a call to the dependency, in milliseconds. Default 200. */
    dependencyTimeoutMs: number;
    /** If the dependency fails or times out, `refuse` fails closed, and `admit` fails open. Default `refuse`. */
    onDependencyFailure: 'refuse' | 'admit';
    /**
     * The pause after a renewal that succeeded, in milliseconds. With 0, the server calls the dependency for every
     * request instead. Default 0.
     */
    renewMs: number;
    /** The pause after a renewal that failed, in milliseconds. Default 10. */
    renewRetryMs: number;
  };
  volatile: { pool: Line<AnyRequest>; served: number; isUnconfirmed?: boolean };
  timers: { served: AnyRequest; renew: void };
  requests: {
    work: { args: { key?: string }; result: WorkResult };
    health: { args: Record<never, never>; result: WorkResult };
  };
  /** The context of a call to the dependency is the request that waits for it, or null for a renewal. */
  ports: { backend: string; dependency: AnyRequest | null };
}

export type Server = Node<AppServer>;

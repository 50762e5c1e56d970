import type { AnyRequest, Micros, Node } from '../../engine/index.js';
import type { Balancer, Policy, Upstream } from '../parts/balancing.js';

/** One node of a backend, with the results of its health checks. */
export interface Server extends Upstream {
  readonly part: string;
  /** The index of its backend in the port. */
  readonly backend: number;
  /** The verdict of the active checks, and the number of consecutive probes that contradict it. */
  isHealthy: boolean;
  contraryProbes: number;
  /** The verdict of the passive checks, and the number of consecutive failed calls. */
  isEjected: boolean;
  failures: number;
}

/** One attempt to forward a request. */
export interface ForwardAttempt {
  readonly request: AnyRequest;
  /** The indexes of the servers that were tried, ending with this attempt's. */
  readonly tried: readonly number[];
  readonly sentAt: Micros;
  /** True if an earlier attempt may have taken effect. */
  readonly isUncertain: boolean;
}

/** The shape of a load balancer: its options, state, timers, port and planted bugs. */
export interface LoadBalancer {
  options: {
    /** The policy that chooses a server. The README describes each one. Default `round-robin`. */
    policy: Policy;
    /** The weights by node, copy or part, such as `{ app-1: 4 }`. Other servers have the weight 1. Default `{}`. */
    weights: Record<string, number>;
    /** The timeout of each attempt, in milliseconds. Default 1000. */
    timeoutMs: number;
    /** The number of other servers to try after the first. Default 0. */
    retries: number;
    /** The requests that may be repeated after a timeout. Default `[read, get]`. */
    idempotentRequests: string[];
    /** The request of active checks, sent without arguments. Default `health`. */
    healthRequest: string;
    /** The interval between active checks, in milliseconds; 0 disables them. Default 500. */
    healthIntervalMs: number;
    /** The timeout of an active check, in milliseconds. Default 200. */
    healthTimeoutMs: number;
    /** The number of consecutive failed checks that make a server unhealthy. Default 2. */
    unhealthyAfter: number;
    /** The number of consecutive passed checks that make a server healthy again. Default 2. */
    healthyAfter: number;
    /** The number of consecutive failed calls that eject a server; 0 disables passive checks. Default 5. */
    ejectAfter: number;
    /**
     * For `ejectAfter`, `timeouts` counts unknown outcomes, and `errors` also counts rejections. Default `timeouts`.
     */
    ejectOn: 'timeouts' | 'errors';
    /** The length of an ejection, in milliseconds. Default 1000. */
    ejectMs: number;
    /**
     * With no server in rotation, `admit` uses them all and records the mark `failed-open`, and `refuse` fails closed.
     * Default `admit`.
     */
    onAllExcluded: 'admit' | 'refuse';
  };
  volatile: { servers: Server[]; balancer: Balancer };
  timers: { probe: void; readmit: number };
  /** The context of a probe is the index of its server. */
  ports: { backends: ForwardAttempt | number };
  bugs: 'retries-non-idempotent' | 'sticky-ignores-health';
}

export type Proxy = Node<LoadBalancer>;

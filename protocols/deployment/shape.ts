import type { Micros, Node, NodeId } from '../../engine/index.js';
import type { Balancer, Policy, Upstream } from '../parts/balancing.js';

export const STRATEGIES = ['recreate', 'rolling', 'blue-green', 'canary', 'a-b', 'shadow'] as const;

export type Strategy = (typeof STRATEGIES)[number];

/** A version has the name of the port that leads to it. */
export type Version = 'old' | 'new';

/** One node of a version. A `ready` instance receives requests, and a `draining` one is terminating. */
export interface Instance {
  readonly id: NodeId;
  readonly version: Version;
  state: 'stopped' | 'starting' | 'ready' | 'draining';
}

/** The answers of one version that have not been analysed yet. */
export interface Tally {
  answers: number;
  bad: number;
}

/** A call to an instance. */
export interface Call {
  /** The request to answer, or null for a mirrored request. */
  readonly ref: string | null;
  readonly name: string;
  readonly instance: number;
  readonly sentAt: Micros;
}

/** The shape of a deployment: its options, state, timers, ports and planted bugs. */
export interface Deployment {
  options: {
    /** The way in which traffic moves to the new version. The README compares the strategies. Default `rolling`. */
    strategy: Strategy;
    /** The time from the controller's start to the rollout, in milliseconds. Default 1000. */
    startAfterMs: number;
    /** The start-up time of an instance, in milliseconds. Default 500. */
    startupMs: number;
    /** A new instance that is not ready this many milliseconds after its start-up causes a rollback. Default 3000. */
    readyTimeoutMs: number;
    /** If false, a late instance or a failed analysis only records the mark `inconclusive`. Default true. */
    autoRollback: boolean;
    /** The time for which the router still sends requests to a terminated instance, in milliseconds. Default 0. */
    endpointDelayMs: number;
    /** The time for which a terminated instance still accepts requests, in milliseconds. Default 0. */
    preStopMs: number;
    /**
     * The time from the termination of an instance to its kill, in milliseconds, or null for no limit. It includes
     * `preStopMs`. Default null.
     */
    gracePeriodMs: number | null;
    /** The request of the readiness probe, sent without arguments. Default `health`. */
    healthRequest: string;
    /** The number of instances that a rolling update may lack. If it is 0, `maxSurge` must be positive. Default 1. */
    maxUnavailable: number;
    /** The number of instances that a rolling update may add. Default 0. */
    maxSurge: number;
    /** The increasing fractions of the traffic that a canary gets before it gets everything. Default `[0.1, 0.5]`. */
    canarySteps: number[];
    /** The fraction of the clients or keys that are in the cohort of `a-b`. Default 0.5. */
    cohortFraction: number;
    /** Whether the cohort of `a-b` consists of clients or of keys. Default `client`. */
    cohortBy: 'client' | 'key';
    /** The requests that `shadow` mirrors, or null for all. Default null. */
    mirroredRequests: string[] | null;
    /** The interval between analyses, in milliseconds. Default 1000. */
    analysisMs: number;
    /** The number of answers that an analysis needs. Default 10. */
    samplesMin: number;
    /** The tolerated increase in the fraction of bad answers, from the old version to the new one. Default 0.1. */
    errorMargin: number;
    /** An answer that takes longer than this many milliseconds is bad. With null, there is no limit. Default null. */
    latencyMaxMs: number | null;
    /** The number of analyses that each stage must pass. Default 1. */
    passesPerStage: number;
    /**
     * The policy that chooses an instance, as in the protocol `load-balancer`. `weighted` is deprecated here, because
     * instances have no weights; use `round-robin`. Default `round-robin`.
     */
    policy: Policy;
    /** The timeout of a forwarded request, in milliseconds. Default 1000. */
    timeoutMs: number;
  };
  durable: {
    phase: 'pending' | 'rolling-out' | 'complete' | 'rolling-back' | 'rolled-back';
    instances: Instance[];
    /** The number of analyses that counted towards promotion. */
    passes: number;
    /** The index of the stage whose traffic split is in force, or null if the new version receives nothing. */
    stage: number | null;
  };
  volatile: {
    /** One for each instance, in the same order. */
    upstreams: Upstream[];
    balancer: Balancer;
    tallies: Record<Version, Tally>;
    /** The fraction of bad answers when the old version last had enough samples. */
    baseline: number;
    /** With `endpointDelayMs`, the terminated instances to which the router still sends requests. */
    staleEndpoints?: Set<NodeId>;
    /** With `preStopMs`, the terminated instances that still accept requests. */
    inPreStop?: Set<NodeId>;
    /** With `gracePeriodMs`, the calls that have been neither answered nor cut off by a kill. */
    openCalls?: Call[];
  };
  timers: {
    begin: void;
    started: number;
    overdue: number;
    analyse: void;
    endpointRemoved: NodeId;
    sigterm: number;
    sigkill: number;
  };
  /** The context of a readiness probe is the index of its instance. */
  ports: Record<Version, Call | number>;
  bugs: 'ignores-readiness' | 'passes-without-data';
}

export type Controller = Node<Deployment>;

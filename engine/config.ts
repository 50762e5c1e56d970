import type { ChoicesOptions } from './random/choices.js';
import type { ClockConfig } from './nodes/clock.js';
import type { DiskConfig } from './nodes/disk.js';
import type { Distribution } from './random/distribution.js';
import type { Fault, Whom } from './faults/fault.js';
import type { Intervention } from './control/intervention.js';
import type { LinkRule } from './network/links.js';
import type { AnyProtocol } from './protocol/protocol.js';
import type { Plain } from './protocol/shape.js';
import type { Micros } from './time.js';
import type { TraceEvent, TraceLevel } from './trace/record.js';

/** How links behave: one rule for all, and exceptions, of which the last that applies wins. */
export interface NetworkConfig extends LinkRule {
  readonly links?: readonly LinkException[];
  /** Overrides the protocol's own transport. */
  readonly transport?: 'datagram' | 'connection';
  /** On connections, how long until a lost segment is sent again. Default 200 ms. */
  readonly retransmit?: Micros;
  /** On connections, how long until an end notices that it was reset, or can be opened again. Default 1 ms. */
  readonly notice?: Micros;
}

export interface LinkException extends LinkRule {
  readonly from?: Whom;
  readonly to?: Whom;
  /** Message types; clients' are `request:NAME` and `reply:ok`, `reply:fail`, `reply:redirect`. */
  readonly types?: readonly string[];
}

/**
 * What a client does after a request that brought nothing: `continue` with the next one, `repeat` it, or `restart`, which means that it
 * leaves the rest out and chooses an operation anew.
 */
export type AfterRequest = 'continue' | 'repeat' | 'restart';

/** One request of a client, and what becomes of its outcome. */
export interface RequestSpec {
  readonly request: string;
  /**
   * Arguments. Strings that begin with `$` are filled in: `$key` (one of the workload's keys), `$unique` (an integer that no
   * other operation of the run uses), `$seen` (the value of this key that the client saw last), `$context`
   * (the field `context` of the last answer that the client got about this key, null for none), `$node` (any node).
   * Default: the usual arguments of `read`, `write`, `cas` and `append`. For other requests `{}`, or what of `key`, `value` and
   * `context` the protocol's `requests` name.
   */
  readonly args?: Plain;
  /** The name under which the client keeps the result. Its later requests have it as `$name` in their arguments, a field of it as `$name.field`. */
  readonly keep?: string;
  /** If a node refused it or answered `false`, or if none took it in time: it has surely had no effect. Default `restart`. */
  readonly ifFailed?: AfterRequest;
  /** If no answer came in time: it may have had its effect, or may have it later. Default `restart`. */
  readonly ifUnknown?: AfterRequest;
}

/** One kind of operation that clients issue: a request, or several one after the other. */
export interface OperationSpec extends RequestSpec {
  /** Relative frequency, default 1. */
  readonly weight?: number;
  /** What the client asks after that, before it chooses its next operation. `$key` is the same key in all of these requests. */
  readonly then?: readonly NextRequest[];
  /** So often each client completes it, and then does it no more. Default: to the end. */
  readonly times?: number;
}

export interface NextRequest extends RequestSpec {
  /** The pause before it. Default: the `think` of all operations. */
  readonly think?: Distribution;
}

/** The node that a client asks. */
export type TargetPolicy =
  /** Follows the nodes' hints, otherwise any node. */
  | 'leader'
  | 'random'
  /** The n-th client always asks the n-th node. */
  | 'sticky'
  /** As `sticky`, but sent elsewhere it goes there, with this one operation. */
  | 'pinned'
  /** Only these, e.g. one side of a partition. */
  | { readonly nodes: Whom };

export interface ClientsConfig {
  /** Client endpoints, named `c1`, `c2`, … */
  readonly count: number;
  readonly operations: readonly OperationSpec[];
  /** Number of keys, named `x`, `y`, `z`, then `k4`, `k5`, … Default 1. */
  readonly keys?: number;
  /** Zipf's law: the n-th key is asked for 1/n^skew as often as the first. Default 0, all alike. */
  readonly skew?: number;
  /** Open loop: operations per second of all clients together, at random times. Otherwise a closed loop with `think`. */
  readonly rate?: number;
  /** Closed loop: the pause of a client between two operations. Default exponential, mean 50 ms. */
  readonly think?: Distribution;
  readonly target?: TargetPolicy;
  /** When an operation's outcome becomes unknown and its process retires. Default 1 s. */
  readonly timeout?: Micros;
  /** Repeats an unanswered request after `attemptTimeout` with the same idempotency key. Default false. */
  readonly retry?: boolean;
  /** Default 200 ms. */
  readonly attemptTimeout?: Micros;
  /** First and last moment at which operations begin. Default from 0 to the end. */
  readonly start?: Micros;
  readonly stop?: Micros;
  /** At most this many operations, all clients together. */
  readonly operationsMax?: number;
}

/** One operation at one time, beside or instead of the generated ones. */
export interface ScriptedOperation {
  readonly at: Micros;
  /** `c1`, `c2`, … */
  readonly client: string;
  readonly request: string;
  readonly args?: Plain;
  /** As for the requests that clients choose. */
  readonly keep?: string;
  /** Asks this node only; the policy does not apply. Of several, each attempt asks the next one, and the last one again and again. */
  readonly target?: string | readonly string[];
}

/** Where a run stops by itself. Exceeding a limit is an outcome, never a hang. */
export interface Budget {
  /** Default 10 million. */
  readonly events?: number;
  /** Events at one instant; more is a livelock. Default 100,000, or 20 per node where that is more. */
  readonly eventsPerInstant?: number;
  /** Pending events. Default 10 million. */
  readonly queue?: number;
  /** Real milliseconds, where the host lends a clock. */
  readonly wallMs?: number;
}

/** Services of the program that runs the engine. They may end a run early, but cannot change it. */
export interface HostServices {
  /** Real milliseconds. */
  now?(): number;
  /** Told every few thousand events how far a run is. */
  reached?(time: Micros): void;
  /**
   * Shared with another thread, which watches it: [0] counts steps, [1] is the key of the protocol code that runs now (a handler,
   * an invariant, `volatile()`), 0 where none does.
   */
  readonly progress?: Int32Array;
  /**
   * Asked before a handler, or other code of the protocol, runs for the first time in a run, with its name in words.
   *
   * @returns its key in `progress[1]`, from 1
   */
  keyOf?(handler: string): number;
}

/** An event that an observer is told of, as in a trace: marks, starts and ends of nodes, faults, operations of clients. */
export type ObservedEvent = Pick<TraceEvent, 'id' | 'time' | 'kind' | 'node' | 'name' | 'body'>;

/** Looks on while a run goes. It changes nothing; with `stop` it ends the run after this event. */
export type Observer = (event: ObservedEvent) => 'stop' | void;

export interface SimulationConfig {
  readonly protocol: AnyProtocol;
  /** Other versions by name, for upgrades while running. */
  readonly versions?: Readonly<Record<string, AnyProtocol>>;
  /** How many nodes, named `n1`, `n2`, …, or their names. */
  readonly nodes: number | readonly string[];
  /**
   * Nodes form groups of so many, in the order of their names. Each group is a system of its own, with its own members, clients (dealt out in
   * turn) and keys (`x@n4`). Default: all are one.
   */
  readonly groupSize?: number;
  /** Nodes of these names do not run at first: a `start` fault starts them. */
  readonly standby?: readonly string[];
  readonly zones?: Readonly<Record<string, readonly string[]>>;
  /** Overrides the protocol's defaults, for all nodes or for some. */
  readonly options?: Readonly<Record<string, unknown>>;
  readonly nodeOptions?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly bug?: string;
  /** The planted bug is mended after the step of this event. Default: never. */
  readonly bugUntil?: number;
  readonly seed: string;
  readonly network?: NetworkConfig;
  readonly clocks?: ClockConfig & {
    readonly perNode?: Readonly<Record<string, { driftPpm?: number; offset?: Micros }>>;
  };
  readonly disk?: DiskConfig;
  readonly clients?: ClientsConfig;
  readonly script?: readonly ScriptedOperation[];
  readonly faults?: readonly Fault[];
  /** Faults that would take more than a minority of nodes from the system, now or for good, are left out. Default false. */
  readonly survivable?: boolean;
  /** Virtual time at which the run ends. */
  readonly until: Micros;
  readonly budget?: Budget;
  /** `direct`: as fast as JavaScript goes. `recorded`: every state is a value of its own. Same digest. Default direct. */
  readonly speed?: 'direct' | 'recorded';
  readonly trace?: TraceLevel;
  /** `content`: the digest covers the content of every message. `header`: only that there was one. Default content. */
  readonly digest?: 'content' | 'header';
  /**
   * `measured`: operations of clients are counted and timed (`RunResult.latencies`), and then forgotten, so that memory does not grow with
   * their number. A run with a trace or a log of choices keeps them all the same. The digest is the same. Default `kept`.
   */
  readonly history?: 'kept' | 'measured';
  /** The length of the windows of time in `RunResult.latencies`. Default: a round time, by which there are at most 30. */
  readonly latencyWindow?: Micros;
  /** Keeps the digest after each event, to find the first difference of two runs. */
  readonly compare?: boolean;
  readonly choices?: ChoicesOptions;
  /** After this many events, chance goes another way. */
  readonly fork?: { readonly afterEvent: number; readonly seed: string };
  /**
   * Is the run driven by hand? It can then go back in time and on differently, and says of what is pending why that is. It keeps
   * snapshots, and takes longer. Default false.
   */
  readonly live?: boolean;
  /** What was done by hand to an earlier run of this configuration, and is done again, in this order. */
  readonly interventions?: readonly Intervention[];
  /** Goes on after an invariant broke. Default false. */
  readonly continueAfterViolation?: boolean;
  /**
   * Early releases hashed violation messages into the digest. Given the messages stored in such a trace, in order, the
   * run computes that legacy digest, so that `replay` can still verify the trace.
   *
   * @internal
   */
  readonly legacyMessages?: readonly string[];
  readonly observer?: Observer;
  readonly host?: HostServices;
}

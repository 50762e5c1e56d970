import type { StopAt } from './events/stop-mark.js';
import type { MembershipConfig } from './membership/membership-config.js';
import type { ChoicesOptions } from './random/choices.js';
import type { ClockConfig } from './nodes/clock.js';
import type { DiskConfig } from './nodes/disk.js';
import type { ClientsConfig, ScriptedOperation } from './clients/clients-config.js';
import type { FinalPhaseConfig } from './clients/final-reads-config.js';
import type { Fault } from './faults/fault.js';
import type { NodeSelector } from './selectors/node-selector.js';
import type { Intervention } from './control/intervention.js';
import type { LinkRule } from './network/links.js';
import type { DocumentObserver } from './programs/document-observer.js';
import type { AnyProtocol } from './protocol/protocol.js';
import type { CodeUse, ProbedLine, StackFrame, StuckLine } from '../base/stack-frames.js';
import type { Micros } from './time.js';
import type { HostEnvironment, TraceEvent, TraceLevel } from './trace/record.js';
import type { SystemCall } from './programs/system-calls.js';
import type { GivenState } from './protocol/given-state.js';
import type { DeniedHazards, MetHazard } from './programs/hazard.js';
import type { Plain } from './protocol/shape.js';
import type { ClientSession } from './sessions/session.js';

/**
 * Network behaviour: a default rule for all links, and exceptions in `links`. If several exceptions match, the last one
 * wins.
 */
export interface NetworkConfig extends LinkRule {
  /** Rules for specific links or message types. */
  readonly links?: readonly LinkException[];
  /** Overrides the protocol's own transport. */
  readonly transport?: 'datagram' | 'connection';
  /** For connections: the delay before a lost segment is retransmitted. Default 200 ms. */
  readonly retransmit?: Micros;
  /**
   * For connections: how long an endpoint takes to notice that its connection was reset, and how long it takes to
   * notice that reconnecting is possible again. Default 1 ms.
   */
  readonly notice?: Micros;
}

/** A link rule that applies only to certain senders, receivers or message types. */
export interface LinkException extends LinkRule {
  /** The senders. Default: all. */
  readonly from?: NodeSelector;
  /** The receivers. Default: all. */
  readonly to?: NodeSelector;
  /**
   * The message types that the rule applies to. Client messages are `request:NAME`, `reply:ok`, `reply:fail`,
   * `reply:unknown` and `reply:redirect`. Default: all types.
   */
  readonly types?: readonly string[];
}

/** Resource limits for a run. A run that exceeds a limit stops, and `RunResult.ending` names the limit. */
export interface Budget {
  /** The maximum number of events. Default 10 million. */
  readonly events?: number;
  /**
   * The maximum number of events at one virtual instant; exceeding it is reported as a livelock. Default 100,000 or 20
   * per node, whichever is larger.
   */
  readonly eventsPerInstant?: number;
  /** The maximum number of pending events. Default 10 million. */
  readonly queue?: number;
  /** The maximum real time in milliseconds. Applies only if the host provides `now`. */
  readonly wallMs?: number;
}

/** Services provided by the program that hosts the engine. They can end a run early but cannot otherwise affect it. */
export interface HostServices {
  /** The platform and the version of Node, which the run's result repeats. */
  readonly environment?: HostEnvironment;
  /** Returns the real time in milliseconds. */
  now?(): number;
  /** Called every few thousand events with the current virtual time. */
  reached?(time: Micros): void;
  /**
   * Memory shared with a watchdog thread. Element 0 is the number of steps so far. Element 1 identifies the protocol
   * code that is currently running (a handler, an invariant or `volatile()`): it holds the key that `keyOf` returned
   * for that code, or 0 if no protocol code is running.
   */
  readonly progress?: Int32Array;
  /**
   * Assigns a key to a handler or other piece of protocol code, which is identified by a description. Called once per
   * run for each piece of code, before it is first executed.
   * @returns the key (1 or greater) that identifies the code in `progress[1]`
   */
  keyOf?(handler: string): number;
  /** Maps a frame of `Violation.stack` from compiled code to its source. */
  locate?(frame: StackFrame): StackFrame;
  /**
   * For explanations of programs. Returns the function that receives the positions in a program's own code that the
   * step of this event passes, or undefined if they are not needed.
   *
   * @internal
   */
  codeReporter?(event: number): ((frame: StackFrame, use?: CodeUse) => void) | undefined;
  /**
   * For explanations of libraries. If it is given, programs are instrumented, and report their lines here.
   *
   * @internal
   */
  readonly onLine?: (event: number, line: ProbedLine) => void;
  /** @internal */
  readonly documentObserver?: DocumentObserver;
  /**
   * For explanations of a program's own tests.
   *
   * @internal
   */
  readonly onStuckLine?: (line: StuckLine) => void;
  /**
   * Like `codeReporter`, for the stack at the `throw` that ends a process in the step of this event.
   *
   * @internal
   */
  throwReporter?(event: number): ((frames: readonly StackFrame[]) => void) | undefined;
  /**
   * See `Cluster.locatedWaits`.
   *
   * @internal
   */
  readonly locatedWaits?: ReadonlySet<string>;
  /**
   * For profiling runs. Called when a node or a client program sets a timer.
   *
   * @internal
   */
  onTimerSet?(node: string, name: string, delay: Micros): void;
  /**
   * For profiling runs. Called before each system call that can trigger a fault.
   *
   * @internal
   */
  onSystemCall?(node: string, call: SystemCall, time: Micros, file: string | undefined): void;
  /** Called when a program, in the step of `event`, gets the data of several packets from one read of a socket. */
  onJoinedRead?(event: number, packets: number): void;
  /**
   * For the advice on a failure of programs.
   *
   * @internal
   */
  onHazard?(hazard: MetHazard): void;
  /**
   * Called before each step, for debuggers. It returns the function to call in place of `handler`, which must itself
   * call `handler` once with the same arguments.
   * @param event the event that begins the step
   * @param name returns the handler's name, such as `raft's onMessage.Vote at n2`
   */
  intercept?(
    event: number,
    handler: (node: unknown, first: unknown, second: unknown) => unknown,
    name: () => string,
  ): (node: unknown, first: unknown, second: unknown) => unknown;
}

/** An event passed to an `Observer`: a mark, a change in a node's status, a fault or a client operation. */
export type ObservedEvent = Pick<TraceEvent, 'id' | 'time' | 'kind' | 'node' | 'name' | 'body'> & {
  /**
   * For a crash that has undone the node's latest steps, the event of the first of them. Their writes were lost, and
   * their messages were still waiting for the disk.
   */
  readonly undoesFrom?: number;
};

/**
 * Called for each `ObservedEvent` during a run. It must not modify anything, but can return `'stop'` to end the run
 * after the event.
 */
export type Observer = (event: ObservedEvent) => 'stop' | void;

/**
 * True if a run keeps its histories. A traced run always does, since the trace contains every operation anyway. So does
 * a run that records its random choices, because the caller then needs the operations to build an explicit plan.
 */
export function isHistoryKept({ history, trace = 'off', choices }: SimulationConfig): boolean {
  return history !== 'measured' || trace !== 'off' || choices?.record === true;
}

/**
 * The way in which a run stores state. `direct` mutates it in place and is the fastest. `recorded` keeps every state as
 * an immutable value. Both give the same digest.
 */
export type ExecutionMode = 'direct' | 'recorded';

/** Everything that determines a run. All times are in microseconds; see `ms` and `seconds`. */
export interface SimulationConfig {
  readonly protocol: AnyProtocol;
  /** Other versions of the protocol, by name, for `upgrade` faults. */
  readonly versions?: Readonly<Record<string, AnyProtocol>>;
  /** The number of nodes (named `n1`, `n2`, …), or a list of node names. */
  readonly nodes: number | readonly string[];
  /**
   * Splits the nodes, in order, into groups of this size. Each group is an independent system with its own members,
   * clients (assigned round-robin) and keys (such as `x@n4`). Default: a single group.
   */
  readonly groupSize?: number;
  /** Nodes that do not run until a `start` fault starts them. */
  readonly standby?: readonly string[];
  /** The requests that change the members. With it, the run follows the configurations that the nodes declare. */
  readonly membership?: MembershipConfig;
  /** Lets `intervene` start twins. It changes the digest. A `twin` in `faults` or `interventions` implies it. */
  readonly twins?: boolean;
  /** Named sets of nodes, for use in fault selectors. */
  readonly zones?: Readonly<Record<string, readonly string[]>>;
  /** Overrides the protocol's default options for all nodes. */
  readonly options?: Readonly<Record<string, unknown>>;
  /** Overrides options for individual nodes, by node name. */
  readonly nodeOptions?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /**
   * The expanded form of a scenario's `state`.
   *
   * @internal
   */
  readonly givenState?: GivenState;
  /** The planted bug to enable. */
  readonly bug?: string;
  /**
   * Disables the planted bug after the step that contains the event with this id. By default, the bug stays enabled.
   */
  readonly bugUntil?: number;
  /**
   * Keeps the result of every operation, for a comparison with other runs.
   *
   * @internal
   */
  readonly keepsReplies?: boolean;
  /**
   * In a run with faults, also keeps the stored state from before each scripted request that follows a long pause.
   *
   * @internal
   */
  readonly keepsCheckpoints?: boolean;
  /**
   * Changes the salts of password hashes, which the seed does not.
   *
   * @internal
   */
  readonly saltPrefix?: string;
  /** @internal */
  readonly deniedHazards?: DeniedHazards;
  /** The seed from which all random choices are derived. */
  readonly seed: string;
  readonly network?: NetworkConfig;
  /** Clock behaviour. `perNode` fixes the drift or the offset of individual nodes. */
  readonly clocks?: ClockConfig & {
    readonly perNode?: Readonly<Record<string, { driftPpm?: number; offset?: Micros }>>;
  };
  readonly disk?: DiskConfig;
  readonly clients?: ClientsConfig;
  /**
   * The function for `clients.session: true`, and for the entries of the script that have `session`.
   *
   * @internal
   */
  readonly session?: ClientSession;
  /** Client operations at fixed times. */
  readonly script?: readonly ScriptedOperation[];
  /** The fault plan. */
  readonly faults?: readonly Fault[];
  /**
   * Skips any fault that would leave the system without a working majority, temporarily or permanently. Default false.
   */
  readonly survivable?: boolean;
  /** Virtual time at which the run ends, or at which its final phase begins. */
  readonly until: Micros;
  /** Ends the run sooner, at a mark. Its `ending` is then `reached-mark`. */
  readonly stopAt?: StopAt;
  /** @internal */
  readonly finalPhase?: FinalPhaseConfig;
  /**
   * True if a refusal is an answer that the specification requires, so that the request counts as served.
   *
   * @internal
   */
  readonly isAnswer?: ((request: string, args: Plain, error: string) => boolean) | undefined;
  /**
   * Records which requests reached a node, and the replies that were sent.
   *
   * @internal
   */
  readonly recordsFates?: boolean | undefined;
  readonly budget?: Budget;
  /** Default `direct`. */
  readonly executionMode?: ExecutionMode;
  /** How much to record in `RunResult.trace`. Default `off`. */
  readonly trace?: TraceLevel;
  /**
   * How much of each message goes into the run's digest (hash). `content` includes the message bodies, while `header`
   * includes only the message events themselves. Default `content`.
   */
  readonly digest?: 'content' | 'header';
  /**
   * With `measured`, client operations are counted and timed (see `RunResult.latencies`) and then discarded, so memory
   * does not grow with their number. A run that records a trace or its choices always keeps the full history. This
   * setting does not affect the digest. Default `kept`.
   */
  readonly history?: 'kept' | 'measured';
  /**
   * The length of the time windows in `RunResult.latencies`. Default: a round duration that gives at most 30 windows.
   */
  readonly latencyWindow?: Micros;
  /** Stores the digest after each event, so that `TraceLog.firstDifference` can find where two runs diverge. */
  readonly compare?: boolean;
  /** Records when the faults leave a quorum, in `RunResult.quorum`. Default: true if the run is traced. */
  readonly recordsQuorum?: boolean;
  /** Records, replays or overrides random choices. */
  readonly choices?: ChoicesOptions;
  /** Reseeds all random streams after `afterEvent` events, to explore a different continuation of the same run. */
  readonly fork?: { readonly afterEvent: number; readonly seed: string };
  /**
   * Makes the run interactive: it can be rewound, changed and branched, and it records the cause of each pending event.
   * A live run keeps snapshots and is slower. Default false.
   */
  readonly live?: boolean;
  /** Interventions from an earlier run of this configuration, to be applied again in order. */
  readonly interventions?: readonly Intervention[];
  /** Continues the run after a violation. Default false. */
  readonly continueAfterViolation?: boolean;
  /**
   * The period that the `total` of each part covers. Default: from 0 to `until`.
   *
   * @internal
   */
  readonly periodOfParts?: { readonly from: Micros; readonly to: Micros };
  /** Receives events during the run. Not allowed in a live run. */
  readonly observer?: Observer;
  /**
   * True if `observer` reads only the clients' operations, so that no other event has to be described to it.
   *
   * @internal
   */
  readonly observesOnlyOperations?: boolean;
  readonly host?: HostServices;
}

/** The argument of `new Simulation`. */
export type SimulationInput = SimulationConfig;

/** Returns the function that the clients of a run follow, if there is one. */
export function sessionOf({
  clients,
  session,
}: Pick<SimulationConfig, 'clients' | 'session'>): ClientSession | undefined {
  return typeof clients?.session === 'function' ? clients.session : session;
}

/** Returns the time at which the set-up phase ends, or 0 if there is none. */
export function setupEnd({ clients }: { readonly clients?: ClientsConfig | undefined }): Micros {
  return clients?.setup === undefined ? 0 : (clients.start ?? 0);
}

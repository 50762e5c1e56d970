import type { HistoryEvent } from '../history.js';
import type { PartFigures } from '../parts/part-meter.js';
import type { Role } from '../protocol/protocol.js';
import type { Plain } from '../protocol/shape.js';
import type { StackFrame } from '../../base/stack-frames.js';
import type { Micros } from '../time.js';
import type { DecodedMessage } from './decoded-message.js';
import type { ProgramEffects } from './program-effects.js';
import type { CoverageCode } from './coverage-codes.js';

/** The value of `format` in the first line of a trace file. */
export const TRACE_FORMAT = 'splitbrain-trace';
/** The version of the trace format. Readers reject other versions. */
export const TRACE_VERSION = 1;

/** The `why` of a `drop` event for a message that has reached a node that is down. It is part of the digest. */
export const RECEIVER_DOWN = 'receiver is down';

/**
 * How much a run records. `off` computes only the digest. `events` records every event. `states` also records the state
 * changes made by each step, and implies `executionMode: 'recorded'`.
 */
export type TraceLevel = 'off' | 'events' | 'states';

/** The kind of a trace event, which determines the meaning of its other fields. */
export type TraceKind =
  /** `node` starts. `why` is `first`, `restart` or `upgrade`, and `body` lists any damage found on the node's disk. */
  | 'start'
  /** A fault crashes `node`. `body` is the number of unsynced writes lost. */
  | 'crash'
  /** `node` halts for the reason `why`. */
  | 'halt'
  | 'pause'
  | 'resume'
  /**
   * `node` sends message `msg` of type `name` with content `body` to `peer`. Client requests and replies are messages
   * too.
   */
  | 'send'
  /** The network duplicates `msg`. */
  | 'duplicate'
  /** The network corrupts `msg`. `body` is the content that will arrive. */
  | 'corrupt'
  /** `msg` from `peer` arrives at `node` and is handled. */
  | 'deliver'
  /**
   * `msg` is lost for the reason `why`. `place` is `sending` or `delivery`, and `node` is the endpoint on that side.
   */
  | 'drop'
  /** The timer `name` fires at `node`. `body` is its key. A call that times out fires `timeout:PORT`. */
  | 'timer'
  /** `node`'s disk has synced. */
  | 'sync'
  /** The disk fault `name` affects `node`. `why` gives details. */
  | 'disk'
  /** The connection from `node` to `peer` is reset or reopened. `name` is `reset` or `open`. */
  | 'connection'
  /** A history event. `node` is the client, `name` is the operation, and `body` is the `HistoryEvent`. */
  | 'invoke'
  | 'ok'
  | 'fail'
  | 'info'
  /**
   * Protocol code recorded the mark `name` with the detail `body`. The optional explanation `why` is not part of the
   * digest.
   */
  | 'mark'
  /** A fault begins, ends or is skipped; `name` says which. `why` describes the fault, and `body` is a `FaultNote`. */
  | 'fault'
  /** The property `name` is violated. The message `why` is not part of the digest. */
  | 'violation';

/** The event kinds passed to observers. Frequent low-level events, such as messages and timers, are excluded. */
export const OBSERVED_KINDS = [
  'start',
  'crash',
  'halt',
  'pause',
  'resume',
  'invoke',
  'ok',
  'fail',
  'info',
  'mark',
  'fault',
] as const satisfies readonly TraceKind[];

/** One change that a step made to a node's state. `to` is the new value, and is absent if the value was removed. */
export interface Change {
  /**
   * Starts with `durable` or `volatile`. Map keys and array indices are path elements. A set or a byte array is
   * always replaced as a whole.
   */
  readonly path: readonly (string | number)[];
  readonly to?: Plain;
}

/** A timer that a step set or cancelled. */
export interface TimerChange {
  readonly name: string;
  readonly key?: string;
  /** The time at which the timer is due, or null if the step cancelled it. */
  readonly due: Micros | null;
}

/** One event of a run. See `TraceKind` for the meaning of the optional fields. */
export interface TraceEvent extends ProgramEffects {
  /** Events are numbered 1, 2, 3, … in the order in which they happened. */
  readonly id: number;
  readonly time: Micros;
  readonly kind: TraceKind;
  /** The node or client at which the event happened, or null for a system-wide event. */
  readonly node: string | null;
  /** The id of the event that caused this one, or 0. */
  readonly cause: number;
  readonly peer?: string;
  readonly msg?: number;
  readonly name?: string;
  readonly body?: Plain;
  readonly why?: string;
  readonly place?: 'sending' | 'delivery';
  /**
   * At level `states`: the changes that the step made at `node`. A `start` event contains all of `durable` and
   * `volatile`.
   */
  readonly changes?: readonly Change[];
  /** At level `states`: the node's role, if the step changed it. */
  readonly role?: Role;
  /** At level `states`: the timers that the step set or cancelled, in order. */
  readonly timers?: readonly TimerChange[];
  /** Present on a `send` event if the protocol declares the message as `background`. */
  readonly background?: true;
  /** The text that a program wrote to its console during the step that this event began. */
  readonly output?: string;
  /** On the `send` event of a program's packet: the messages in it, if its protocol is known. */
  readonly decoded?: readonly DecodedMessage[];
}

/**
 * The real platform on which a run was made, and the versions of the real software that it used, as in
 * `{ platform: 'linux-x64', node: '24.16.0', postgres: '15.18' }`. It is not part of the digest.
 */
export type HostEnvironment = Readonly<Record<string, string>>;

/** The first line of a trace file, which has everything needed to run the scenario again. */
export interface TraceHeader {
  readonly format: typeof TRACE_FORMAT;
  readonly version: number;
  /** The version of splitbrain that wrote the trace. */
  readonly by: string;
  readonly scenario: string;
  /** The scenario's file, if it is not in the catalogue. */
  readonly file?: string;
  readonly protocol: string;
  /** The built-in protocol of which `protocol` is a fork. */
  readonly forkOf?: string;
  readonly seed: string;
  readonly bug?: string;
  /** The settings given with `--set`. */
  readonly settings: { readonly [key: string]: string };
  /**
   * If the run replays a repro (a saved failing run), the repro's explicit plan. It replaces the scenario's nodes,
   * clients, operations and faults.
   */
  readonly plan?: object;
  /** The state from which the nodes start, with one line per node, if the scenario gives one. */
  readonly state?: string;
  /** A sentence about the values that were chosen for those that `state` omits. */
  readonly stateAssumption?: string;
  /** The events that `state` needs, but does not show. */
  readonly stateUnseenEvents?: string;
  /** The log entries that make `state` impossible. The first entry of a log has the index 1. */
  readonly stateConflicts?: readonly { readonly node: string; readonly index: number }[];
  /**
   * The faults, operations and overrides that were added to the scenario (by swarm testing, for example), written in
   * scenario syntax.
   */
  readonly added?: {
    readonly nodes?: number;
    readonly parts?: object;
    readonly options?: object;
    readonly faults?: readonly unknown[];
    readonly script?: readonly unknown[];
    readonly network?: object;
    readonly disk?: object;
  };
  /** Present if the nodes were real processes, so that the run can be viewed but not replayed. */
  readonly realTime?: true;
  /** The number of the rules that wrote the trace. */
  readonly runtimeVersion?: number;
  /** The platform and the software with which the run was made. */
  readonly recordedWith?: HostEnvironment;
  readonly level: TraceLevel;
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  /** The message types and roles that the protocol declares, in its order. They determine the visualizer's colours. */
  readonly messageTypes?: readonly string[];
  readonly roles?: readonly string[];
  /** The protocol's word for a period of leadership, such as `ballot`, unless it is `term`. */
  readonly termName?: string;
  /** Present if the scenario has `parts`. */
  readonly layout?: TraceLayout;
}

/** The structure of a composed system, as recorded in a trace. */
export interface TraceLayout {
  /** The part that clients call. */
  readonly entry: string;
  /** The parts in the order of the request path: `entry` first, and callers before the parts that they call. */
  readonly parts: readonly TracePart[];
}

/** One part of a composed system, as recorded in a trace. */
export interface TracePart {
  readonly name: string;
  /** The name of the part's protocol. */
  readonly protocol: string;
  /** The built-in protocol of which that protocol is a fork. */
  readonly forkOf?: string;
  /** The part's independent groups of nodes. Most parts have one, which has the name of the part. */
  readonly copies: readonly { readonly name: string; readonly nodes: readonly string[] }[];
  /** The names of the parts behind each connected port. */
  readonly uses: { readonly [port: string]: readonly string[] };
  /** The protocol's word for a period of leadership, if it has its own. */
  readonly termName?: string;
}

/** The load on one part of a composed system, in each time window and over the whole run. */
export interface PartLoad {
  readonly name: string;
  readonly windows: readonly PartFigures[];
  readonly total: PartFigures;
  /** The total of the health checks, which the other figures omit. */
  readonly healthChecks?: PartFigures | undefined;
}

/** A check that did not verify anything in a run, because it was disabled or had nothing to compare. */
export interface NotChecked {
  readonly check: string;
  readonly reason: string;
  /** Present if the entry can bear on the outcome. Unlike `reason`, it keeps its spelling between releases. */
  readonly code?: CoverageCode | undefined;
}

/**
 * - `safety`: no later event could undo the violation.
 * - `final-state`: something had not happened by the end of the run, such as the convergence of replicas.
 * - `service`: clients kept asking, and were not served.
 * - `symptom`: something went wrong that a node which stays down can also cause, such as a timeout.
 * - `determinism`: two executions of the same run differed.
 */
export type ViolationKind = 'safety' | 'final-state' | 'service' | 'symptom' | 'determinism';

/** A property that did not hold in a run. */
export interface Violation extends RecordedViolation {
  /** The check that finds the violation sets this. */
  readonly kind: ViolationKind;
}

/** A violation as a trace has it. */
export interface RecordedViolation {
  /** The violated property: an invariant's name or a consistency level. */
  readonly property: string;
  /** A sentence that names the nodes and values involved. The wording may change between releases. */
  readonly message: string;
  readonly time?: Micros;
  readonly node?: string;
  /** In a composed system, the part whose invariant or boundary the violation concerns. */
  readonly part?: string;
  /** The id of the trace event at which the violation was detected. */
  readonly event?: number;
  /** For a property with an `inside` condition, the ids of the events by which the nodes in the message entered or left. */
  readonly witnesses?: readonly number[];
  /** Machine-readable details, such as the operations that cannot be linearized. */
  readonly evidence?: unknown;
  /** If protocol code threw, its stack frames, innermost first. The frames of the engine are omitted. */
  readonly stack?: readonly StackFrame[];
  /** Further sentences, such as the verdicts of the other tests of `go test`, or the goroutines in a deadlock. */
  readonly details?: readonly string[];
  /** For a liveness violation: what is stuck and why, or when service resumed. */
  readonly diagnosis?: string;
  /** Equal for violations of one property that have the same cause. Without it, their messages are compared. */
  readonly cause?: string;
}

/** Why a run ended. This is independent of the checkers' verdict. */
export type Ending =
  | 'finished'
  | 'reached-mark'
  | 'violation'
  | 'events-exhausted'
  | 'time-exhausted'
  | 'livelock'
  | 'queue-full'
  | 'wall-exhausted'
  | 'stopped';

/** The last line of a trace file: the outcome of the run. */
export interface TraceFooter {
  readonly digest: string;
  readonly events: number;
  readonly virtualTimeUs: Micros;
  readonly ending: Ending;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  readonly violations: readonly RecordedViolation[];
  readonly marks: { readonly [name: string]: number };
  /** The checks that did not verify anything. Omitted if there are none. */
  readonly notChecked?: readonly NotChecked[];
  /** For a run that passed, a description of each request or part that did not recover. Omitted if there are none. */
  readonly stalls?: readonly string[];
  /** For a run that passed, the message of each warning. Omitted if there are none. */
  readonly warnings?: readonly string[];
  /** The warnings that the scenario must answer. Omitted if there are none. */
  readonly questions?: readonly string[];
  /** Present if the checks have passed, but the outcome is undecided: the main reason for that. */
  readonly whyUndecided?: string;
  /** Present if the checks have passed, although the scenario expects a violation of this property. */
  readonly missingViolation?: string;
  /** Present if the scenario has `parts`. */
  readonly parts?: readonly PartLoad[];
}

/** A complete run, as stored in a trace file and shown in the visualizer. */
export interface RunRecord {
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
  readonly history: readonly HistoryEvent[];
  readonly footer: TraceFooter;
}

/** The reason for the drop of a message that an intervention has lost. Reports show it as an ordinary loss. */
export const LOST_BY_INTERVENTION = 'lost by hand';

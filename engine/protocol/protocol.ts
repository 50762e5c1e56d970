import type { FaultModel } from './fault-model.js';
import type { Exploration } from './exploration.js';
import type { GivenStateHooks } from './given-state.js';
import type { Guarantee } from './guarantee.js';
import type { Invariant } from './invariant.js';
import type { ProtocolNarration } from './narration.js';
import type { ReplicaPosition } from './position.js';
import type { NodeKind } from './node-kind.js';
import type { Node, NodeView, Start, World } from './node.js';
import { NO_STATE, NOTHING } from './nothing.js';
import type { AnyRequest, Backend, CallResult, Port } from './ports.js';
import type { RequestKinds } from './request-kinds.js';
import type { ProtocolService } from './service.js';
import type {
  ArgsOf,
  BugOf,
  DeepReadonly,
  DurableOf,
  MessageOfType,
  MessagesOf,
  MessageType,
  NodeId,
  OptionsOf,
  Plain,
  PortName,
  PortsOf,
  InboundMessage,
  Request,
  RequestName,
  RequestsOf,
  Shape,
  TimerName,
  TimersOf,
  VolatileOf,
} from './shape.js';
import type { SystemLayout } from './system-layout.js';
import type { ValidOptions } from './valid-options.js';
import { withDefinitionSite } from './definition-site.js';

/** The return type of handlers. It allows `return helper()` but rejects `async` handlers. */
export type Nothing = void | undefined;

/** A known implementation mistake that can be enabled by name. Handlers test for it with `node.bug`. */
export interface PlantedBug {
  /** The mistake, in one sentence. */
  readonly summary: string;
  /** The property that the bug violates: an invariant's name, or a consistency level such as `linearizable`. */
  readonly property: string;
  /** The paper or report that describes the bug. Optional in `defineProtocol`, with the empty string as default. */
  readonly source: string;
  /** A scenario that exposes the bug. Optional in `defineProtocol`, with the empty string as default. */
  readonly scenario: string;
  /**
   * If these options keep the bug from showing, returns the reason, such as `options.readRepair is false`. Otherwise
   * returns null. A result with the bug then gives that reason.
   */
  disabled?(options: object): string | null;
}

/** A planted bug whose `disabled` knows the type of the protocol's options. */
export interface PlantedBugFor<Options> extends Omit<PlantedBug, 'disabled'> {
  /** Returns the reason why these options keep the bug from showing, or null. */
  disabled?(options: Options): string | null;
}

/**
 * A node's current role in the protocol, such as `leader`. Roles are used by fault selectors (`target: leader`), reports
 * and the visualizer.
 */
export interface Role {
  readonly name: string;
  /** The term, view, epoch or ballot, if the protocol has one. */
  readonly term?: number | string;
}

/**
 * Candidate values for a set of options. For each seed, swarm testing picks one value per option. Put options that
 * depend on each other in the same set, and make sure that every combination of their values is valid. If a scenario
 * specifies any option in a set, none of the options in that set are varied.
 */
export type OptionsToTry<Options> = { readonly [K in keyof Options]?: readonly Options[K][] };

// A field of the definition is required if the protocol's `Shape` declares the corresponding part. Otherwise it must be
// omitted or empty.
type When<Condition, Key extends string, T, Absent = Record<string, never>> = Condition extends true
  ? { readonly [K in Key]: T }
  : { readonly [K in Key]?: Absent };
type HasKeys<T> = [keyof T] extends [never] ? false : true;
type HasBugs<P> = [BugOf<P>] extends [never] ? false : true;

/** One handler per message type. Each receives the node, its own copy of the message and the sender. */
export type MessageHandlers<P> = {
  readonly [K in MessageType<P>]: (node: Node<P>, message: InboundMessage<P, K>, from: NodeId) => Nothing;
};
/** One handler per timer name. Each receives the node, and the payload and key given to `setTimer`. */
export type TimerHandlers<P> = {
  readonly [K in TimerName<P>]: (node: Node<P>, payload: TimersOf<P>[K], key: string | undefined) => Nothing;
};
/**
 * One handler per client request type. A handler responds with `node.reply`, `node.fail` or `node.redirect`, either
 * immediately or in a later step.
 */
export type RequestHandlers<P> = {
  readonly [K in RequestName<P>]: (node: Node<P>, request: Request<P, K, ArgsOf<P, K>>) => Nothing;
};
/** One handler per port. Each receives the node, the result of a call, and the context given to `node.call`. */
export type ResultHandlers<P> = {
  readonly [K in PortName<P>]: (node: Node<P>, result: CallResult, context: PortsOf<P>[K]) => Nothing;
};

/**
 * Handlers for a protocol that syncs its disk explicitly with `node.sync`. Messages from such a protocol do not wait
 * for syncs.
 */
export interface DiskHandlers<P> {
  /** Called when a sync completes, with the token given to `node.sync`. */
  synced(node: Node<P>, token: Plain): Nothing;
  /** Called if a sync fails. The writes that it covered are not guaranteed to be durable. */
  failed(node: Node<P>, token: Plain, error: 'full' | 'io'): Nothing;
}

interface ProtocolCore<P> {
  readonly name: string;
  /**
   * The name of the built-in protocol of which this one is a variant. The visualizer then uses the original's figures and
   * captions, and the setting `protocol` replaces the original in composed systems, experiments and `cap`.
   */
  readonly forkOf?: string;
  /**
   * The kind of transport between nodes. `datagram` (the default) may lose, duplicate and reorder messages.
   * `connection` delivers messages in order and without gaps until the connection is reset, and reports each reset to
   * `onConnection`.
   */
  readonly transport?: 'datagram' | 'connection';
  /**
   * Present if the nodes are not plain handlers. Read it with `nodeKindOf`.
   *
   * @internal
   */
  readonly nodeKind?: NodeKind;
  /**
   * Present if the protocol describes a system that is composed of parts.
   *
   * @internal
   */
  readonly system?: SystemLayout<AnyProtocol>;
  /**
   * Returns the protocol of a new instance of the user's modules. If this is present, a node gets such a protocol each
   * time it starts, so variables outside its state are its own, and are lost in a crash.
   *
   * @internal
   */
  readonly instantiate?: () => AnyProtocol;
  /**
   * The instance of the user's modules that a result of `instantiate` belongs to. It receives the node's marks.
   *
   * @internal
   */
  readonly instance?: { marked(name: string, detail: Plain): void };
  /** Handles the requests that `onRequest` does not list, and that the backends of a forwarding port handle. */
  onAnyRequest?(node: Node<P>, request: AnyRequest): Nothing;
  /**
   * Returns the number of requests that are waiting at a running node, for the reports and the `recovery` check of a
   * composed system. Null means that there is a queue whose length the node cannot tell.
   */
  queueLength?(node: NodeView<P>): number | null;
  /** Called each time the node starts, including after a crash. */
  onStart?(node: Node<P>, start: Start): Nothing;
  /** Define this to control disk syncs explicitly with `node.sync`. */
  onDisk?: DiskHandlers<P>;
  /** Handlers for changes in the connection to a peer. Requires `transport: 'connection'`. */
  onConnection?: {
    /** Called when the connection breaks. Messages in flight on it are lost. */
    reset?(node: Node<P>, peer: NodeId): Nothing;
    /** Called when the connection has been re-established. */
    open?(node: Node<P>, peer: NodeId): Nothing;
  };
  /** Returns a running node's current role. */
  role?(node: NodeView<P>): Role;
  /**
   * Returns the index up to which a running replica has applied the replicated log. After the faults, each replica must
   * catch up with the others. Return null for a node that need not, such as a witness.
   */
  position?(node: NodeView<P>): number | ReplicaPosition | null;
  /** The protocol's name for `Role.term` in reports, such as `ballot`, `epoch` or `view`. Default `term`. */
  readonly termName?: string;
  /** The facts, captions and conclusion that the visualizer shows in place of its generic ones. */
  readonly narration?: ProtocolNarration<P>;
  /** All names that `role` can return. If given, a scenario that selects any other role is rejected. */
  readonly roles?: readonly string[];
  /**
   * All names that the protocol passes to `node.mark`. If this list is given, a campaign (many runs with different
   * seeds) reports the marks that no run reached.
   */
  readonly marks?: readonly string[];
  /**
   * The message types that nodes send even when nothing is happening, such as heartbeats and their replies. The
   * visualizer hides such a message unless it turns out to matter. The value is `true`, or a predicate if only some
   * messages of the type qualify: `{ AppendEntries: ({ entries }) => entries.length === 0, AppendEntriesReply: true }`.
   */
  readonly background?: { readonly [K in MessageType<P>]?: true | ((message: MessageOfType<P, K>) => boolean) };
  /** The arguments of each request. If given, a scenario that passes other arguments is rejected. */
  readonly requests?: RequestKinds<P>;
  /** The requests that the protocol always refuses. A port that needs one of them cannot be connected to it. */
  readonly refuses?: readonly string[];
  /**
   * Returns true if a node has rebuilt its state after a restart, including any synced data that it lost through a
   * wiped or damaged disk. Until then, a run with `survivable: true` counts the node as failed. Without this hook, a
   * node recovers from a crash by restarting, and a loss of synced data is permanent.
   */
  recovered?(node: NodeView<P>, world: World<P>): boolean;
  /** The faults that the protocol is designed to tolerate. Fuzzing stays within them by default. */
  readonly faultModel?: FaultModel<DeepReadonly<OptionsOf<P>>>;
  /**
   * Returns the number of nodes, out of `nodes`, that must send the same reply before a client accepts it. With this
   * function, a client sends each request to all nodes, always with a session, and signs it (`Request.signed`).
   */
  replyQuorum?(nodes: number): number;
  /**
   * Returns the consistency that the protocol promises with these options, or nothing if it promises none.
   *
   * @param nodes the number of nodes in each copy of the part
   */
  guarantee?(options: DeepReadonly<OptionsOf<P>>, nodes: number): Guarantee | null | undefined;
  /** The condition under which `splitbrain cap` counts a node as served. A store needs none, nor does `agreedLeader`. */
  readonly service?: ProtocolService<P>;
  /** Declarations for `splitbrain explore`, such as symmetric nodes and lists that are sets. */
  readonly exploration?: Exploration<P>;
  /** A notation and checks for the states that a scenario gives with `state`. */
  readonly givenState?: GivenStateHooks<P>;
  /** The invariants to check after every step. */
  readonly invariants?: readonly Invariant<P>[];
  /**
   * The option values that fuzzing may try if a scenario sets `swarm: { options: true }`. The protocol must keep all
   * its guarantees with these values. For example: `[{ snapshotAfter: [1, 2] }, { electionTimeoutMs: [100, 200],
   * heartbeatMs: [25, 40] }]`.
   */
  readonly optionsToTry?: readonly OptionsToTry<OptionsOf<P>>[];
  /**
   * The valid values of each option. Any other value is rejected before the run starts. For example: `{ acks:
   * ['leader', 'all'], minInSync: { min: 1, integer: true }, heartbeatMs: { above: 0 } }`.
   */
  readonly validOptions?: ValidOptions<OptionsOf<P>>;
  /**
   * Checks that a node's options are consistent with each other. Called after each option has passed `validOptions`.
   *
   * @returns a message that names the conflicting options and their values, or nothing if there is no conflict.
   */
  optionConflict?(options: DeepReadonly<OptionsOf<P>>): string | null | undefined;
  /**
   * Checks a part's options against the backends of its ports, before the run starts.
   *
   * @param nodes the number of nodes in each copy of the part
   * @returns a message that names the option and the backend, or nothing if there is no conflict.
   */
  wiringConflict?(
    options: DeepReadonly<OptionsOf<P>>,
    backends: (port: string) => readonly Backend[],
    nodes: number,
  ): string | null | undefined;
  /** True if the part serves its requests even when calls on this port fail. Reports then blame its backends last. */
  failsOpen?(options: DeepReadonly<OptionsOf<P>>, port: string): boolean;
}

/** The argument of `defineProtocol`. The shape `P` determines which parts are required. */
export type Definition<P> = ProtocolCore<P> & {
  /** The paper that describes the protocol, with its authors and year. */
  readonly source?: string;
  /** A one-sentence description, shown in lists. */
  readonly summary?: string;
} & When<HasKeys<OptionsOf<P>>, 'options', OptionsOf<P>> &
  When<HasKeys<DurableOf<P>>, 'durable', () => DurableOf<P>, () => Record<string, never>> &
  When<HasKeys<VolatileOf<P>>, 'volatile', () => VolatileOf<P>, () => Record<string, never>> &
  When<HasKeys<MessagesOf<P>>, 'onMessage', MessageHandlers<P>> &
  When<HasKeys<TimersOf<P>>, 'onTimer', TimerHandlers<P>> &
  When<HasKeys<RequestsOf<P>>, 'onRequest', RequestHandlers<P>> &
  When<HasKeys<PortsOf<P>>, 'ports', { readonly [K in PortName<P>]: Port }> &
  When<HasKeys<PortsOf<P>>, 'onResult', ResultHandlers<P>> &
  When<
    HasBugs<P>,
    'bugs',
    { readonly [K in BugOf<P>]: Pick<PlantedBug, 'summary' | 'property'> & Partial<PlantedBugFor<OptionsOf<P>>> }
  >;

/**
 * A complete protocol, as returned by `defineProtocol`. `options` holds the defaults, which a scenario may override.
 */
export interface Protocol<P = Shape> extends ProtocolCore<P> {
  /**
   * The paper that describes the protocol. Both `source` and `summary` are empty strings if the definition omits them.
   */
  readonly source: string;
  readonly summary: string;
  readonly options: OptionsOf<P>;
  /** Creates the durable state of a new node, or of a node whose disk was wiped. */
  durable(): DurableOf<P>;
  /** Creates the volatile state on every start. */
  volatile(): VolatileOf<P>;
  readonly onMessage: MessageHandlers<P>;
  readonly onTimer: TimerHandlers<P>;
  readonly onRequest: RequestHandlers<P>;
  readonly ports?: Readonly<Record<string, Port>>;
  readonly onResult?: ResultHandlers<P>;
  readonly bugs: Readonly<Record<string, PlantedBug>>;
}

/** A protocol of any shape, as accepted by the engine. */
// Handlers are contravariant in the shape, so only `any` fits protocols of every shape.
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyProtocol = Protocol<any>;

/**
 * Declares a protocol. The type argument is its `Shape`, from which the types of all handlers are inferred. TypeScript
 * then requires an initializer for each declared kind of state, and a handler for each message, timer and request.
 * @returns the frozen protocol, with defaults for the omitted parts
 * @example
 * ```ts
 * import { defineProtocol, ms, Simulation } from 'splitbrain';
 *
 * interface PingPong {
 *   messages: { Ping: { n: number }; Pong: { n: number } };
 * }
 *
 * const protocol = defineProtocol<PingPong>({
 *   name: 'ping-pong',
 *   onStart(node) {
 *     node.broadcast({ type: 'Ping', n: 1 });
 *   },
 *   onMessage: {
 *     Ping(node, { n }, from) {
 *       node.send(from, { type: 'Pong', n });
 *     },
 *     Pong(node) {
 *       node.mark('answered');
 *     },
 *   },
 * });
 * new Simulation({ protocol, nodes: 3, seed: '1', until: ms(100) }).run().marks.get('answered'); // => 6
 * ```
 */
export function defineProtocol<P extends object>(definition: Definition<P>): Protocol<P> {
  // TypeScript cannot resolve the conditional types in Definition<P> here, so the defaults are filled in through a
  // cast.
  const given = definition as unknown as Partial<Protocol<P>> & ProtocolCore<P>;
  const protocol = Object.freeze({
    ...given,
    source: given.source ?? '',
    summary: given.summary ?? '',
    options: given.options ?? ({} as OptionsOf<P>),
    durable: given.durable ?? (NO_STATE as () => DurableOf<P>),
    volatile: given.volatile ?? (() => NOTHING as VolatileOf<P>),
    onMessage: given.onMessage ?? ({} as MessageHandlers<P>),
    onTimer: given.onTimer ?? ({} as TimerHandlers<P>),
    onRequest: given.onRequest ?? ({} as RequestHandlers<P>),
    bugs: Object.fromEntries(
      Object.entries(given.bugs ?? {}).map(([name, bug]) => [
        name,
        { ...bug, source: bug.source ?? '', scenario: bug.scenario ?? '' },
      ]),
    ),
  });
  return withDefinitionSite(protocol);
}

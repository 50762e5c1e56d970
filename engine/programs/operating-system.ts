import type { ClusterConfiguration } from '../protocol/configuration.js';
import type { DiskConfig, UnsyncedWrites } from '../nodes/disk.js';
import type { Plain, Session } from '../protocol/shape.js';
import type { CodeUse, ProbedLine, StackFrame, StuckLine } from '../../base/stack-frames.js';
import type { Micros } from '../time.js';
import type { DecodedMessage } from '../trace/decoded-message.js';
import type { ProgramEffects } from '../trace/program-effects.js';
import type { DocumentObserver } from './document-observer.js';
import type { SystemCall } from './system-calls.js';
import type { ProgramTrouble } from './wait.js';
import type { StateAccess } from './stored-state.js';
import type { DeniedHazards, Hazard } from './hazard.js';

/** In `onMessage`, a trigger or a link rule's `types`, this name stands for every message type. */
export const ANY_MESSAGE = '*';

/** In `onResult`, this name stands for every port. Programs use it, because their ports follow from the scenario. */
export const ANY_PORT = '*';

/**
 * The extent of a crash. If only the `process` is killed, its machine closes the process's connections and keeps
 * unsynced writes. A lost `machine` goes silent, and may lose unsynced writes.
 */
export type CrashScope = 'process' | 'machine';

/** The disk faults that change stored data. */
export type DiskDamage = 'corrupt' | 'misdirected' | 'unreadable';

/** A disk on which programs have stored data in files. */
export interface WrittenDisk {
  readonly node: string;
  /** True if the machine has crashed, which is the only fault that shows a missing sync. */
  readonly hasLostPower: boolean;
  /** True if a program has used `splitbrain.storage`, whose changes are atomic and ordered. */
  readonly isAtomic?: boolean;
}

/** The faults that change the roles of database servers. */
export type RoleChange = 'failover' | 'promote' | 'rejoin';

/** A message between machines. Its `type` is the label that faults target and that traces show. */
export type Packet = { readonly type: string } & Readonly<Record<string, Plain>>;

/** The field `decoded` of a packet that is sent. It is not transmitted, and does not affect the network's choices. */
export type Decoded = {
  /** A more specific label than the packet's `type`. Traces show it, and faults can select the packet by either. */
  readonly label?: string;
  readonly messages?: readonly Readonly<DecodedMessage>[];
};

/** Tells the packets of programs from the requests and replies that the engine creates, which have no `type` field. */
export function isPacket(body: Plain): body is Packet {
  return 'type' in (body as object);
}

/** An event that waits for a paused or busy node. The other events are requests, results and signals. */
export type WaitingEvent = { readonly id: number } & (
  | { readonly kind: 'packet'; readonly packet: Packet; readonly from: Machine }
  | { readonly kind: 'timer'; readonly key: string }
  | { readonly kind: 'connection'; readonly peer: Machine }
  | { readonly kind: 'other' }
);

/** The outcome of a client operation, named as in the history. */
export type CallOutcome =
  | { readonly type: 'ok'; readonly result: Plain }
  | { readonly type: 'fail' | 'info'; readonly error: string; readonly stack?: readonly StackFrame[] };

/** One attempt of a client operation. */
export interface ClientCall {
  readonly request: string;
  readonly args: Plain;
  /** The node that the workload's target policy chose. */
  readonly target: string;
  readonly session: Session | null;
  /** The result of the set-up phase. */
  readonly setup?: Plain;
  /** True if the client need not have a function for the request. The call then fails with `NOT_IMPLEMENTED`. */
  readonly isOptional?: boolean;
  /** Receives the names of all requests for which the client's program has a function. */
  offer?(requests: readonly string[]): void;
  /** Records the outcome. It is ignored if the operation has already timed out. */
  complete(outcome: CallOutcome): void;
}

/**
 * The hardware of one node or client: its clocks, network interface and disk. Unlike a `Node`, a machine may be used
 * between steps, and while its node is down. Each effect is attributed to the event that is being handled.
 */
export interface Machine {
  readonly name: string;
  /** The machine's position among all nodes, followed by all clients. */
  readonly index: number;
  readonly isClient: boolean;
  /** False for a node whose kind has no operating system. Only calls can reach such a node, and no packets. */
  readonly runsPrograms: boolean;
  /** The names of all nodes or, in a composed system, of those in the machine's copy. A client has the copy it calls. */
  members(): readonly string[];
  /** The protocol's options for this machine. */
  options(): object;
  /** Clients have perfect clocks. */
  monotonic(): Micros;
  wall(): Micros;
  /** Returns a named random choice in [0, 1). Shrinking prefers 0, so 0 should mean "nothing unusual happens". */
  draw(label: string): number;
  /** Sends a copy of the packet over the unreliable network. `OperatingSystem.dropped` may be called at once. */
  send(to: Machine, packet: Packet): void;
  /**
   * Returns the probability that a packet to a machine would be lost now, which is 1 in a partition. Rules that name
   * message types do not count.
   */
  lossTo(to: Machine): number;
  /**
   * Returns the state of the engine's own connection to a peer, and creates it on first use. Returns null if the two
   * exchange datagrams. `opensAfter` is the true time that an attempt to connect still takes.
   */
  connectionTo(to: Machine): { readonly isOpen: boolean; readonly opensAfter: Micros | undefined } | null;
  /** Calls `action` after this much true time, outside any step. Pauses and crashes do not affect it. */
  after(delay: Micros, action: () => void): void;
  /** Starts or restarts a timer on the machine's clock. The name must be a key of the protocol's `onTimer`. */
  setTimer(name: string, delay: Micros, key: string): void;
  cancelTimer(name: string, key: string): void;
  mark(name: string, detail: Plain): void;
  /** Records the index up to which the node has applied a replicated log. See `NodeKind.reportsPosition`. */
  reportPosition(index: number): void;
  /** Records the node's configuration, which the engine reads when the step ends. The caller must not change it later. */
  reportConfiguration(configuration: ClusterConfiguration): void;
  /** Lists a property as not checked in the run's result, because the run used something that is not fully simulated. */
  reportNotChecked(check: string, reason: string): void;
  /** Records that the run depends on real software, so that a replay which diverges can name another version. */
  reportVersion(software: string, version: string): void;
  /**
   * Lets time pass within a step of a node, on the node's clock. The clocks run ahead of the simulation, and the node is
   * busy until the simulation has caught up. Packets, marks and timers are delayed accordingly.
   */
  stall(duration: Micros): void;
  /** True while the clocks are ahead of the simulation. */
  isStalled(): boolean;
  /** Returns the event that began the current step, and the run's time. */
  currentStep(): { readonly event: number; readonly time: Micros };
  /** Attaches console output to the current step. Output is not an event, and is not part of the digest. */
  print(text: string): void;
  /** Like `print`, for one line in which the runtime itself remarks on the step. */
  note(line: string): void;
  /** Starts the node again after a delay, unless something else does so first. Call it before `node.halt`. */
  restartAfter(delay: Micros): void;
  /**
   * Announces a system call, during a step. If it returns true, neither the call nor the rest of the step may have an
   * effect, and the node crashes when the step returns.
   * @param file the name of the file or directory that the call changes, without its path
   */
  isKilledBefore(call: SystemCall, file?: string): boolean;
  /** Draws the duration of a disk sync, or returns null if neither the scenario nor a fault sets one. */
  syncTime(): Micros | null;
  /** True if the scenario or a fault sets the duration of syncs. Unlike `syncTime`, it draws nothing. */
  hasSyncTime(): boolean;
  /** True during the disk fault `full`, even if programs have made room since. */
  isDiskFull(): boolean;
  /** The room on the disk, which is Infinity except during that fault. */
  freeBytes(): number;
  /** Records that files have released space or, if the number is negative, taken it. */
  addFreeBytes(bytes: number): void;
}

/** One end of an open connection between two machines. */
export interface ConnectionEnd {
  readonly name: string;
  readonly machine: Machine;
  readonly peer: Machine;
  readonly usedAt: Micros;
  carries(packet: Packet): boolean;
  /** Resets both ends. The peer first receives this fraction of the bytes that are on their way to it. */
  reset(keep: number): void;
}

/** The machines of one run. */
export interface Cluster {
  /** The names of the nodes that run programs. */
  readonly nodes: readonly string[];
  /** True if the run records a trace, which is the only place where console output is kept. */
  readonly isTraced: boolean;
  readonly disk: DiskConfig | undefined;
  readonly saltPrefix: string;
  /** The ids of the waits whose code this run must locate, which is too slow to do for all. */
  readonly locatedWaits: ReadonlySet<string> | undefined;
  /** True if `codeReporter` may return a function. */
  readonly tracksCode: boolean;
  /** Returns the function that receives positions in the program's code during the current step, if there is one. */
  codeReporter(): ((frame: StackFrame, use?: CodeUse) => void) | undefined;
  /** Receives the lines of the current step. Programs are instrumented only if it is defined. */
  readonly reportLine?: ((line: ProbedLine) => void) | undefined;
  readonly documentObserver: DocumentObserver | undefined;
  /** It is defined only in a run that is being explained. */
  readonly reportStuckLine?: ((line: StuckLine) => void) | undefined;
  /** Returns the function that receives the stack at an uncaught `throw` in the current step, if there is one. */
  throwReporter(): ((frames: readonly StackFrame[]) => void) | undefined;
  /** Reports, for explanations, that one read in the current step has returned the data of several packets. */
  reportJoinedRead(packets: number): void;
  readonly denied?: DeniedHazards | undefined;
  /** It is defined only in a run that is being examined. */
  readonly reportHazard?: ((node: string, hazard: Hazard) => void) | undefined;
  /** Attaches files or statements to the current step or crash. Undefined unless the trace records states. */
  readonly traceEffects: ((effects: ProgramEffects) => void) | undefined;
  /** Returns the true virtual time. */
  now(): Micros;
  /** Finds a node or a client by name or by index. */
  machine(id: string | number): Machine | undefined;
}

/**
 * The software that runs the nodes of one `NodeKind` on the machines of one run. Its state is opaque to the engine, so such a run
 * is rewound by running it again from the start. The steps of nodes go through the protocol's handlers as usual, and
 * this interface receives everything else.
 */
export interface OperatingSystem {
  /** Brackets each synchronous stretch in which the engine processes events. */
  enter(): void;
  leave(): void;
  /** Releases the resources of a run that has ended. */
  close(): void;
  /** These two, and `NodeKind.client`, are the steps of a client. Like a handler, each may throw a `ProtocolFault`. */
  receive?(client: Machine, packet: Packet, from: Machine): void;
  fireTimer?(client: Machine, key: string): void;
  /** Called when the network loses a packet, for any reason. `isReceiverDown` means that it reached a stopped node. */
  dropped?(packet: Packet, from: Machine, to: Machine, isReceiverDown: boolean): void;
  connections?(): ConnectionEnd[];
  /** True if `ConnectionEnd.reset` keeps a packet from arriving. */
  isReset?(packet: Packet, from: Machine): boolean;
  /** True if a node accepts connections. Default: it is ready as soon as it has started. */
  isListening?(node: Machine): boolean;
  /** Called when a partition or a link rule has begun or ended. */
  linksChanged?(): void;
  /** Called when a fault that holds a node's syncs has ended this much earlier than `Machine.syncTime` assumed. */
  syncsReleased?(node: Machine, by: Micros): void;
  /** Lets the system order the events that wait for a node. Default: they keep their order of arrival. */
  readonly backlog?: {
    add(node: Machine, event: WaitingEvent): void;
    /** Removes the event that the node handles next, and returns its id. A crash removes all events. */
    take(node: Machine): number;
  };
  readonly state?: StateAccess;
  /** Called between steps, after the run has ended. */
  trouble?(): ProgramTrouble;
  writtenDisks?(): WrittenDisk[];
  /** The number of bytes that all programs have written to files. */
  writtenBytes?(): number;
  crashed(node: Machine, scope: CrashScope, unsynced?: UnsyncedWrites): void;
  wiped?(node: Machine): void;
  /** Returns false if the node does not replicate. */
  changeRole?(node: Machine, change: RoleChange): boolean;
  /** Damages a file, or the one that `file` names. Returns the damaged location, or null if there is no such file. */
  damage?(node: Machine, how: DiskDamage, file: string | undefined): string | null;
  /** Makes the next sync of a file whose name matches a pattern fail. Returns a function that cancels that. */
  failNextSync?(node: Machine, file: string): () => void;
}

/** The role of a program that shows none. */
export const UNKNOWN_ROLE = 'process';

import type { Endpoint, EventId, PendingIndex } from '../kernel/numbers.js';
import type { UnsyncedWrites } from '../nodes/disk.js';
import type { OpenConnection, TriggerMessage } from '../network/connections.js';
import type { Plain } from '../protocol/shape.js';
import type { ClientCall, CrashScope, DiskDamage, RoleChange } from './operating-system.js';
import type { StateAccess } from './stored-state.js';

/** The notifications that the engine's components give to an operating system. `ProgramBridge` implements them. */
export interface OsHooks {
  readonly state: StateAccess | undefined;
  /** False for a node whose kind has no operating system. The hooks that take a node do not apply to it. */
  runsOn(endpoint: Endpoint): boolean;
  isListening(node: Endpoint): boolean;
  /** Decides the scope of a crash that does not specify one. */
  crashScope(node: Endpoint): CrashScope;
  crashed(node: Endpoint, scope: CrashScope, event: EventId, unsynced?: UnsyncedWrites): void;
  wiped(node: Endpoint): void;
  changeRole(node: Endpoint, change: RoleChange, event: EventId): boolean;
  damage(node: Endpoint, how: DiskDamage, file: string | undefined): string | null;
  /** Returns a function that cancels the failure, or null if the node has no files. */
  failNextSync(node: Endpoint, file: string): (() => void) | null;
  /** True if a message is the packet of a program, rather than a request, a reply or the message of a protocol. */
  carries(body: Plain, from: Endpoint): boolean;
  /** The body of the message whose sending or delivery is being recorded. A trigger takes its connection from it. */
  latestMessage: Plain;
  connections(message: TriggerMessage | undefined): OpenConnection[];
  /** True if a message belongs to a connection that a fault has reset. */
  isReset(body: Plain, from: Endpoint): boolean;
  /** Reports the loss of any message. */
  dropped(body: Plain, from: Endpoint, to: Endpoint, isReceiverDown: boolean, event: EventId): void;
  /**
   * Reports an event that has reached a paused or busy node.
   * @returns false if the event need not wait, because it would run no handler
   */
  postpone(node: Endpoint, entry: PendingIndex): boolean;
  /** Returns the index of the event in the node's inbox that the node handles next. */
  nextIn(node: Endpoint, inbox: readonly PendingIndex[]): number;
  /** Runs a client's function in place of sending a request. The target's kind must have `NodeKind.client`. */
  call(client: Endpoint, call: ClientCall, event: EventId): void;
  /** Returns the value of one of `NodeKind.createVariables`, or undefined if there is no such variable. */
  variable(name: string, client: string): Plain;
  /** The event that the operating system is handling. */
  readonly cause: EventId;
}

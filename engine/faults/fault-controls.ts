import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { UnsyncedWrites } from '../nodes/disk.js';
import type { PlannedChange } from '../membership/membership-config.js';
import type { Links } from '../network/links.js';
import type { Clocks } from '../nodes/clock.js';
import type { CrashScope, RoleChange } from '../programs/operating-system.js';
import type { StartReason } from '../protocol/node.js';
import type { Runtime } from '../protocol/runtime.js';
import type { Distribution } from '../random/distribution.js';
import type { Micros } from '../time.js';
import type { Plain } from '../protocol/shape.js';
import type { NodeSelector } from '../selectors/node-selector.js';

/** A function that ends an injected fault, or null if there is nothing to undo. */
export type EndFault = ((event: EventId) => void) | null;

/**
 * Everything that a fault can change in a run. The kinds cannot import the kernel instead, because the type of the
 * kernel's configuration is derived from them.
 */
export interface FaultControls {
  readonly lifecycle: LifecycleControls;
  readonly nodes: { isUp(node: Endpoint): boolean; hasStarted(node: Endpoint): boolean };
  readonly clocks: Pick<Clocks, 'jump' | 'driftOf'>;
  readonly links: Links;
  readonly layers: FaultLayers;
  readonly twins: TwinControls;
  /** Returns the endpoints in a field of a node fault, whose selector the driver has already replaced by names. */
  readonly select: (names: NodeSelector) => readonly Endpoint[];
  /** The protocol versions that a node can be upgraded to. */
  readonly versions: Readonly<Record<string, Runtime>>;
  /** Sets the drift of a node's clock, and reschedules its timers. */
  readonly setDrift: (node: Endpoint, ppm: number) => void;
  /** Applies a change of the link rules to the messages that are held, or that wait for bandwidth. */
  readonly rulesChanged: () => void;
  /** Returns false if the node is no database server that replicates. */
  readonly changeRole: (node: Endpoint, change: RoleChange, event: EventId) => boolean;
  /** Makes a node's next sync fail. For a program, the file's name must match a pattern. */
  readonly failNextSync: (node: Endpoint, file: string) => EndFault;
  /** Replaces a member by the first of the spares that is on standby. */
  readonly replaceMember: (member: Endpoint, spares: readonly Endpoint[], event: EventId) => void;
  readonly requestChange: (change: PlannedChange, event: EventId) => void;
  /** Records that a node has lost durable data, so that a `survivable` plan counts it as failed. */
  readonly noteDataLoss: (node: Endpoint) => void;
}

/** The methods of `Lifecycle` that faults call. */
interface LifecycleControls {
  start(node: Endpoint, reason: StartReason, cause: EventId): void;
  crash(
    node: Endpoint,
    cause: EventId,
    kind: 'crash' | 'halt',
    reason?: string,
    scope?: CrashScope,
    unsynced?: UnsyncedWrites,
  ): void;
  join(node: Endpoint, cause: EventId): void;
  leave(node: Endpoint, cause: EventId): EndFault;
  readonly outages: OutageControls;
  readonly upgrades: {
    install(node: Endpoint, runtime: Runtime | null, options: object | null, cause: EventId): EndFault;
    rollBack(node: Endpoint, cause: EventId): EndFault;
  };
  pause(node: Endpoint, cause: EventId): void;
  readonly slow: { set(node: Endpoint, per: 'handler' | 'message', distribution: Distribution | null): void };
  wipe(node: Endpoint, cause: EventId): void;
  losePower(node: Endpoint, cause: EventId, unsynced: UnsyncedWrites | undefined): void;
  spoil(node: Endpoint, how: DiskDamage, noticed: boolean, cause: EventId, field?: string): boolean;
  setFull(node: Endpoint, full: boolean, cause: EventId): void;
  readonly syncs: {
    setSlowSync(node: Endpoint, distribution: Distribution | null): void;
    hold(node: Endpoint, duration: Micros): EndFault;
  };
  readonly shutdowns: {
    begin(node: Endpoint, grace: Micros, cause: EventId, onEnd: (ended: EventId) => void): void;
    restart(node: Endpoint, reason: StartReason, cause: EventId): void;
  };
  connectionsChanged(cause: EventId): void;
}

/** The reason why a fault keeps a node from running. */
export type OutageKind = 'crash' | 'shutdown' | 'stop' | 'pause';

/** The active faults from which it follows whether a node is down or paused. */
export interface OutageControls {
  /** Keeps a node from starting, or with `pause` from resuming, until the returned function is called. */
  add(node: Endpoint, kind: OutageKind): NonNullable<EndFault>;
  /** Makes a node start when its last outage has ended. */
  startAfterwards(node: Endpoint, reason: StartReason): void;
  /** Removes the node's outages of these kinds, so that their own ends do nothing. */
  forget(node: Endpoint, kinds: readonly OutageKind[]): void;
  /** Lets a node resume or start, as far as its remaining outages allow. */
  settle(node: Endpoint, event: EventId): void;
}

/** The ways in which a new twin differs from its original. */
export type TwinStart = { readonly amnesia?: boolean | undefined; readonly options?: Readonly<Record<string, Plain>> };

/** `peers` are the endpoints that talk to the twin instead of the original, or null if all talk to both. */
export interface TwinControls {
  /** Starts a node's twin. A twin that is already running continues, unless the new one must differ. */
  start(node: Endpoint, peers: ReadonlySet<Endpoint> | null, how: TwinStart, event: EventId): void;
  divide(node: Endpoint, peers: ReadonlySet<Endpoint> | null): void;
  stop(node: Endpoint, event: EventId): void;
}

export type DiskDamage = 'corrupt' | 'misdirected' | 'unreadable';

/** Stacks overlapping faults on the same target, such as two drifts of one clock. The most recent one is in effect. */
export class FaultLayers {
  private readonly stacks = new Map<string, unknown[]>();

  /** @param apply called when the fault ends, with the value now in effect, or undefined if none remains */
  add<T>(key: string, value: T, apply: (top: T | undefined, event: EventId) => void): EndFault {
    const stack = (this.stacks.get(key) ?? []) as { readonly value: T }[];
    this.stacks.set(key, stack);
    const own = { value };
    stack.push(own);
    return (event) => {
      const at = stack.indexOf(own);
      if (at < 0) return;
      stack.splice(at, 1);
      apply(stack.at(-1)?.value, event);
    };
  }

  has(key: string): boolean {
    return this.stacks.has(key);
  }
}

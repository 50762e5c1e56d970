import type { EndFault, OutageControls, OutageKind } from '../faults/fault-controls.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import type { StartReason } from '../protocol/node.js';
import { STATUS, type NodeTable } from './nodes.js';

/** One active fault that keeps a node from running. */
interface Outage {
  readonly kind: OutageKind;
}

interface NodeActions {
  start(node: Endpoint, reason: StartReason, cause: EventId): void;
  resume(node: Endpoint, cause: EventId): void;
}

/**
 * The active faults that keep each node down or paused. A node runs again only when the last of them has ended. For
 * example, if n1 crashes from 1 s to 3 s and is paused from 2 s to 4 s, it starts at 4 s.
 */
export class Outages implements OutageControls {
  private readonly active = new Map<Endpoint, Outage[]>();
  /** The nodes that start once their outages have ended. A node that has halted by itself is not among them. */
  private readonly dueStarts = new Map<Endpoint, StartReason>();

  constructor(
    private readonly nodes: NodeTable,
    private readonly actions: NodeActions,
  ) {}

  add(node: Endpoint, kind: OutageKind): NonNullable<EndFault> {
    const outage = { kind };
    this.active.set(node, [...this.of(node), outage]);
    return (event) => {
      if (!this.of(node).includes(outage)) return;
      this.remove(node, (other) => other === outage);
      this.settle(node, event);
    };
  }

  startAfterwards(node: Endpoint, reason: StartReason): void {
    this.dueStarts.set(node, reason);
  }

  forget(node: Endpoint, kinds: readonly OutageKind[]): void {
    this.remove(node, ({ kind }) => kinds.includes(kind));
  }

  settle(node: Endpoint, event: EventId): void {
    const { status, durables } = this.nodes;
    if (!this.has(node, 'pause')) this.actions.resume(node, event);
    if (status[node] === STATUS.left && !this.has(node, 'stop'))
      status[node] = durables[node] === undefined ? STATUS.unborn : STATUS.down;
    const reason = this.dueStarts.get(node);
    const isHeld = this.of(node).length > 0;
    if (reason !== undefined && !isHeld) this.actions.start(node, reason, event);
  }

  /** Returns true if a node may start now. Otherwise it starts when its outages have ended. */
  admitsStart(node: Endpoint, reason: StartReason): boolean {
    if (this.of(node).length > 0) {
      this.startAfterwards(node, reason);
      return false;
    }
    this.dueStarts.delete(node);
    return true;
  }

  /** True if a node would run, were it not for its outages. */
  isWaiting(node: Endpoint): boolean {
    return this.dueStarts.has(node);
  }

  /** Forgets the outages of a twin that is about to be replaced. */
  reset(twin: Endpoint): void {
    this.active.delete(twin);
    this.dueStarts.delete(twin);
  }

  private has(node: Endpoint, kind: OutageKind): boolean {
    return this.of(node).some((outage) => outage.kind === kind);
  }

  private of(node: Endpoint): readonly Outage[] {
    return this.active.get(node) ?? [];
  }

  private remove(node: Endpoint, isOver: (outage: Outage) => boolean): void {
    const remaining = this.of(node).filter((outage) => !isOver(outage));
    if (remaining.length === 0) this.active.delete(node);
    else this.active.set(node, remaining);
  }
}

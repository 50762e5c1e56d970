import { CALL, PENDING } from '../events/events.js';
import type { Endpoint, EventId, InternedString, PendingIndex } from '../kernel/numbers.js';
import type { Plain } from '../protocol/shape.js';
import type { System } from '../system.js';
import { US_PER_SECOND, type Micros } from '../time.js';
import { KIND } from '../trace/log.js';

/** The timers with which a program continues its work, instead of waiting for time to pass. */
const WORK_TIMERS: readonly string[] = ['setImmediate', 'io', 'preempted'];
/** A node that works for longer than this without sending is not preparing an answer. */
const WORK_MAX: Micros = 2 * US_PER_SECOND;

/** A message between two nodes, in a chain in which each message causes the next. */
export interface Hop {
  readonly type: string;
  readonly from: string;
  readonly to: string;
  readonly previous: Hop | undefined;
  /** For the first message of a chain, the timer without delay that has sent it. */
  readonly timer?: string | undefined;
}

/** An event that belongs to a chain. */
interface ChainEvent {
  readonly id: EventId;
  readonly time: Micros;
  /** The chain's latest message. It is undefined for work that had begun before the chains were followed. */
  readonly hop: Hop | undefined;
  /** The name of the timer, if the event is one that fired without delay. */
  readonly timer?: string | undefined;
}

/** Receives each new message of a chain. */
export type HopListener = (hop: Hop, body: Plain) => 'stop' | undefined;

/**
 * Follows the causal descendants of the messages that are in flight. A chain passes through disk syncs and immediates,
 * and ends at a client or at a timer that waits.
 */
export class MessageChains {
  private readonly events = new Map<EventId, ChainEvent>();
  private readonly lastDeliveries = new Map<Endpoint, ChainEvent>();
  private readonly origin: ChainEvent;
  private lastMessageAt: Micros;

  constructor(private readonly system: System) {
    const { events, now } = system.kernel;
    this.origin = { id: events, time: now, hop: undefined };
    this.lastMessageAt = now;
  }

  /** True if a message of a chain is in flight, or a node may be about to answer one. */
  get areAlive(): boolean {
    const { queue, now } = this.system.kernel;
    const mayAnswer = now - this.lastMessageAt < WORK_MAX;
    return queue.list().some(({ item }) => this.isChainMessage(item) || (mayAnswer && this.isWork(item)));
  }

  /** Takes the place of the fault triggers, so call this only for a continuation. */
  follow(listener: HopListener): void {
    const { kernel } = this.system;
    kernel.pending.storeCauses();
    kernel.recorder.watch((kind, node, peer, name, id, cause, body) => {
      const parent = this.parentOf(kind, node, name, cause);
      if (parent === undefined) return;
      const timer = kind === KIND.timer ? kernel.types.text(name) : undefined;
      const event = { id, time: kernel.now, hop: parent.hop, timer };
      if (kind === KIND.send || kind === KIND.deliver) {
        if (!this.areTwoNodes(node, peer) && node !== peer) return;
        this.lastMessageAt = kernel.now;
      }
      if (kind === KIND.deliver) {
        event.hop ??= this.newHop(name, peer, node, undefined);
        this.lastDeliveries.set(node, event);
      } else if (kind === KIND.send && node !== peer) {
        event.hop = this.newHop(name, node, peer, parent.hop);
        if (parent.hop === undefined && parent.timer !== undefined) event.hop = { ...event.hop, timer: parent.timer };
        if (listener(event.hop, body) === 'stop') kernel.recorder.stopping = true;
      }
      this.events.set(id, event);
    });
  }

  private newHop(type: InternedString, from: Endpoint, to: Endpoint, previous: Hop | undefined): Hop {
    const { kernel } = this.system;
    return { type: kernel.types.text(type), from: kernel.endpointName(from), to: kernel.endpointName(to), previous };
  }

  private eventOf(id: EventId): ChainEvent | undefined {
    return id <= this.origin.id ? this.origin : this.events.get(id);
  }

  private parentOf(kind: number, node: Endpoint, name: InternedString, cause: EventId): ChainEvent | undefined {
    const { types, now } = this.system.kernel;
    const parent = this.eventOf(cause);
    if (kind === KIND.sync || (kind === KIND.timer && WORK_TIMERS.includes(types.text(name)))) {
      // A node that batches its work also answers the messages that arrived while this sync was running.
      const delivery = this.lastDeliveries.get(node);
      return delivery !== undefined && delivery.id > cause ? (parent ?? delivery) : parent;
    }
    return kind === KIND.timer && parent?.time !== now ? undefined : parent;
  }

  private areTwoNodes(first: Endpoint, second: Endpoint): boolean {
    return first !== second && Math.max(first, second) < this.system.nodes.count;
  }

  private isChainMessage(entry: PendingIndex): boolean {
    const { pending } = this.system.kernel;
    return (
      pending.kindOf(entry) === PENDING.deliver &&
      this.areTwoNodes(pending.peerOf(entry), pending.nodeOf(entry)) &&
      this.eventOf(pending.causeOf(entry)) !== undefined
    );
  }

  private isWork(entry: PendingIndex): boolean {
    const { kernel, timers } = this.system;
    switch (kernel.pending.kindOf(entry)) {
      case PENDING.deliver:
        return false;
      case PENDING.timer:
        return WORK_TIMERS.includes(timers.look(entry)?.name ?? '');
      case PENDING.call:
        return kernel.pending.subjectOf(entry) === CALL.diskAnswers;
      default:
        return true;
    }
  }
}

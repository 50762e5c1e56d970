import type { BroadcastEvent, BroadcastProperty } from './broadcast-events.js';
import { broken, type PropertyFinding, type PropertyOptions } from './finding.js';
import { OnlineProperty } from './online-property.js';

/*
 * Checkers for the broadcast properties that can be violated by a single event. Each checker applies to a given set of
 * nodes. For a uniform property, that set is all nodes. Otherwise it is the correct nodes, which are only known at the
 * end of the trace. Every checker stores all message ids, because any message may be delivered again.
 */

type Found = PropertyFinding<BroadcastProperty> | undefined;

/** For each node, the messages it delivered and the trace position at which it first delivered each one. */
type Delivered = ReadonlyMap<string, Map<string, number>>;

function emptyDeliveries(nodes: readonly string[]): Delivered {
  return new Map(nodes.map((node) => [node, new Map<string, number>()]));
}

/** No node delivers a message twice, or before it was broadcast. */
export class Integrity extends OnlineProperty<BroadcastEvent, BroadcastProperty> {
  private readonly sent = new Set<string>();
  private readonly delivered: Delivered;

  constructor(
    private readonly property: BroadcastProperty,
    nodes: readonly string[],
    options?: PropertyOptions,
  ) {
    super(options);
    this.delivered = emptyDeliveries(nodes);
  }

  protected judge({ type, node, message }: BroadcastEvent, at: number): Found {
    if (type === 'crash' || message === undefined) return undefined;
    if (type === 'broadcast') {
      this.sent.add(message);
      this.remember(1);
      return undefined;
    }
    const mine = this.delivered.get(node);
    if (mine === undefined) return undefined;
    const before = mine.get(message);
    if (before !== undefined) return broken(this.property, `${node} delivered ${message} twice`, [before, at]);
    if (!this.sent.has(message))
      return broken(this.property, `${node} delivered ${message}, which no node had broadcast`, [at]);
    mine.set(message, at);
    this.remember(1);
    return undefined;
  }
}

/** The last message that a pair of nodes have both delivered, and the trace position of each node's delivery. */
interface Common {
  readonly message: string;
  readonly mine: number;
  readonly theirs: number;
}

/** No two nodes deliver two messages in opposite orders. */
export class TotalOrder extends OnlineProperty<BroadcastEvent, BroadcastProperty> {
  /** For each message, the nodes that delivered it and the trace position at which each node first did so. */
  private readonly delivered = new Map<string, Map<string, number>>();
  private readonly common: ReadonlyMap<string, Map<string, Common>>;

  constructor(
    private readonly property: BroadcastProperty,
    nodes: readonly string[],
    options?: PropertyOptions,
  ) {
    super(options);
    this.common = new Map(nodes.map((node) => [node, new Map<string, Common>()]));
  }

  protected judge({ type, node, message }: BroadcastEvent, at: number): Found {
    const mine = this.common.get(node);
    if (type !== 'deliver' || message === undefined || mine === undefined) return undefined;
    const others = this.delivered.get(message) ?? new Map<string, number>();
    this.delivered.set(message, others);
    if (others.has(node)) return undefined;
    this.spend(others.size);
    for (const [other, theirs] of others) {
      const last = mine.get(other);
      if (last !== undefined && theirs < last.theirs) {
        const says = `${other} delivered ${message} before ${last.message}, but ${node} delivered ${last.message} before ${message}`;
        return broken(this.property, says, [theirs, last.theirs, last.mine, at]);
      }
      if (last === undefined) this.remember(2);
      mine.set(other, { message, mine: at, theirs });
      this.common.get(other)?.set(node, { message, mine: theirs, theirs: at });
    }
    others.set(node, at);
    this.remember(1);
    return undefined;
  }
}

/**
 * A node must deliver a message's predecessors before the message itself. For FIFO order, these are the sender's
 * earlier messages. For causal order, they also include all messages that the sender had delivered before broadcasting.
 */
export class CausesFirst extends OnlineProperty<BroadcastEvent, BroadcastProperty> {
  private readonly isCausal: boolean;
  private readonly delivered: Delivered;
  /**
   * The direct predecessors of each message. Indirect predecessors need not be stored: if m1 precedes m2 and m2
   * precedes m3, a missing m1 is detected when m2 is delivered. Each set contains only the sender's previous broadcast
   * and the messages it has delivered since, so the total size is bounded by the number of events.
   */
  private readonly causes = new Map<string, ReadonlySet<string>>();
  private readonly past = new Map<string, Set<string>>();

  constructor(
    private readonly property: BroadcastProperty,
    nodes: readonly string[],
    options?: PropertyOptions,
  ) {
    super(options);
    this.isCausal = property.endsWith('causal order');
    this.delivered = emptyDeliveries(nodes);
  }

  protected judge({ type, node, message }: BroadcastEvent, at: number): Found {
    if (type === 'crash' || message === undefined) return undefined;
    const past = this.past.get(node) ?? new Set<string>();
    if (type === 'broadcast' && !this.causes.has(message)) {
      this.causes.set(message, past);
      this.past.set(node, new Set([message]));
      this.remember(2);
      return this.deliveredTooEarly(message, at);
    }
    if (this.isCausal) {
      this.past.set(node, past.add(message));
      this.remember(1);
    }
    const mine = this.delivered.get(node);
    if (type !== 'deliver' || mine === undefined || mine.has(message)) return undefined;
    mine.set(message, at);
    this.remember(1);
    return this.withoutCause(node, message, at, [at]);
  }

  /**
   * Checks any deliveries of a message that happened before its broadcast. They could not be checked earlier, because
   * the message's predecessors were not known yet.
   */
  private deliveredTooEarly(message: string, sent: number): Found {
    this.spend(this.delivered.size);
    for (const [node, mine] of this.delivered) {
      const at = mine.get(message);
      const found = at === undefined ? undefined : this.withoutCause(node, message, at, [at, sent]);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  private withoutCause(node: string, message: string, at: number, shown: readonly number[]): Found {
    const causes = this.causes.get(message);
    if (causes === undefined) return undefined;
    this.spend(causes.size);
    for (const cause of causes) {
      const before = this.delivered.get(node)?.get(cause);
      if (cause === message || (before !== undefined && before < at)) continue;
      return broken(
        this.property,
        `${node} delivered ${message} without first delivering its predecessor ${cause}`,
        shown,
      );
    }
    return undefined;
  }
}

import type { Endpoint, EventId, PendingIndex, InternedString } from '../kernel/numbers.js';
import { flip } from '../nodes/disk-damage.js';
import { PENDING } from '../events/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Immutable } from '../nodes/memento.js';
import type { HeldSend } from '../nodes/nodes.js';
import { NOT_CONNECTED } from './connections.js';
import { LinkQueues } from './link-queues.js';
import { HELD, SLOW_PATH } from './network.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import { LOST_WHEN, type MessageIds } from '../events/recorder.js';

/** The latency of every message in the set-up phase, in which migrations may need thousands of round trips. */
const SETUP_LATENCY: Micros = 20;

/** A special epoch value for a corrupted message that the receiver's checksum will reject. */
export const CHECKSUM = -1;

interface SentMessage extends MessageIds {
  /** The one-based position among the messages of this type on this link, or 0 if messages are not counted. */
  readonly ordinal: number;
}

/** A message held on its link by a `hold` rule. */
export interface HeldMessage {
  readonly ids: SentMessage;
  readonly cause: EventId;
  readonly epoch: number;
  readonly body: Plain;
  readonly bytes: number;
}

/**
 * The sending side of the network. It records each send and asks the network for the outcome: the message is dropped,
 * held on its link, or scheduled to arrive at the `MessageReceiver`.
 */
export class MessageSender {
  static readonly immutable: Immutable = { latestBody: 'itself' };
  /** The number of messages that have been sent, without those that a node has sent to itself. */
  networkMessages = 0;
  /** Set if link rules depend on the nodes' roles. It brings them up to date. */
  updateRules: (() => void) | null = null;
  private readonly queues: LinkQueues;
  private messages = 0;
  private held: HeldMessage[] = [];
  /** The number of messages sent per link and type, or null if messages are not counted. */
  private sent: Map<number | string, number> | null;
  private onScheduled: ((entry: PendingIndex, time: Micros) => void) | null = null;
  /** The time at which the latest handler of each slow node ends. Null until a node is slow. */
  private departures: Map<Endpoint, Micros> | null = null;

  /** The sends of one body are always consecutive, so only the latest one can turn out to be shared. */
  private latestBody: Plain;
  private latestEntry: PendingIndex = NONE;

  constructor(protected readonly kernel: Kernel) {
    this.queues = new LinkQueues(kernel);
    this.sent = kernel.countsMessages ? new Map() : null;
  }

  /** Numbers the messages, and reports each one whose arrival is scheduled. Call this before the first event. */
  watch(onScheduled: (entry: PendingIndex, time: Micros) => void): void {
    this.sent ??= new Map();
    this.onScheduled = onScheduled;
  }

  /** Makes the latency of a node's further messages begin no earlier than this time. */
  delayUntil(node: Endpoint, time: Micros): void {
    this.departures ??= new Map();
    this.departures.set(node, time);
  }

  /** Returns the time at which a message that is sent now leaves its sender. */
  departureOf(from: Endpoint): Micros {
    const { now } = this.kernel;
    return this.departures === null ? now : Math.max(now, this.departures.get(from) ?? now);
  }

  isDelayed(node: Endpoint): boolean {
    return this.departureOf(node) > this.kernel.now;
  }

  /**
   * Sends a message whose content has already been copied.
   * @param taped the offset of the serialized content in the trace's content buffer, or `NONE`
   * @param isStale true if the message belongs to a connection that has since been replaced
   */
  send(
    from: Endpoint,
    to: Endpoint,
    type: InternedString,
    body: Plain,
    taped: number,
    bytes: number,
    cause: EventId,
    isStale = false,
  ): void {
    const { kernel } = this;
    if (this.updateRules !== null) this.updateRules();
    const ordinal = this.sent === null ? 0 : this.count(from, to, type);
    const message = ++this.messages;
    const isShared = this.isRepeated(body);
    if (kernel.os !== null) kernel.os.latestMessage = body;
    const sent = kernel.recorder.recordSend(from, to, type, message, cause, body, taped);
    kernel.fates?.routes.sent(cause, message, to);
    kernel.statistics.sent++;
    if (from !== to) this.networkMessages++;
    kernel.statistics.bytes += bytes;
    // Only the rare cases allocate a `SentMessage`.
    if (isStale) return this.drop({ from, to, type, message, ordinal }, sent, body, 'connection reset');
    const departure = this.departures === null ? kernel.now : this.departureOf(from);
    const latency =
      kernel.now < kernel.setupEnd ? SETUP_LATENCY : kernel.network.offer(from, to, type, bytes, departure);
    if (latency === SLOW_PATH)
      return this.sendThroughFaults({ from, to, type, message, ordinal }, sent, body, bytes, isShared);
    const arrival = from === to ? Math.max(departure, kernel.held.arrivalOfOwnMessage(from)) : departure + latency;
    if (ordinal !== 0) return void this.deliverAt(arrival, { from, to, type, message, ordinal }, sent, 0, body);
    const entry = kernel.pending.add(PENDING.deliver, to, from, type, message, sent, 0, body);
    kernel.queue.push(arrival, entry);
    if (!isShared) this.handOver(entry);
  }

  /** Returns true if the previous message had the same body, as in a broadcast. Its delivery is then shared too. */
  private isRepeated(body: Plain): boolean {
    if (body !== this.latestBody) {
      this.latestBody = body;
      return false;
    }
    const { pending } = this.kernel;
    if (this.latestEntry !== NONE && pending.body[this.latestEntry] === body) pending.markShared(this.latestEntry);
    return true;
  }

  /** Lets the receiver keep the body without a copy. An observer, a snapshot or a program's host could still read it. */
  private handOver(entry: PendingIndex): void {
    const { pending, recorder, valueStates, os } = this.kernel;
    if (recorder.showsMessages || valueStates || os !== null || this.sent !== null) return;
    pending.markUnshared(entry);
    this.latestEntry = entry;
  }

  /**
   * Sends a message that has waited for its sender's disk. The message belongs to the connection that its step used.
   * For example, messages 6 to 11 are lost with a connection while message 12 waits. If message 12 travelled on the
   * next connection, its receiver would see a gap that no reset explains.
   */
  sendSynced(from: Endpoint, { to, type, body, taped, bytes, epoch }: HeldSend, cause: EventId): void {
    const current = this.kernel.network.links.connections.sendingEpoch(from, to);
    // If there is no connection now, the network drops the message and gives the more exact reason.
    this.send(from, to, type, body, taped, bytes, cause, current !== NOT_CONNECTED && current !== epoch);
  }

  private drop(ids: SentMessage, cause: EventId, body: Plain, reason: string): void {
    const { recorder, statistics, os } = this.kernel;
    statistics.dropped++;
    const event = recorder.recordDrop(ids, cause, reason, LOST_WHEN.sent);
    os?.dropped(body, ids.from, ids.to, false, event);
  }

  /** The slow path, for a message that is lost, corrupted, held, duplicated or sent over a connection. */
  private sendThroughFaults(ids: SentMessage, cause: EventId, body: Plain, bytes: number, isShared: boolean): void {
    const { network, recorder, os } = this.kernel;
    this.noteTransmission(ids);
    if (network.lost !== null) return this.drop(ids, cause, body, network.lost);
    const { arrival, secondArrival } = network;
    let { epoch } = network;
    let content = body;
    if (network.damage >= 0) {
      // Programs use TCP and UDP, whose checksums detect corruption.
      if (network.damageNoticed || os?.carries(body, ids.from) === true) epoch = CHECKSUM;
      else content = this.damaged(ids, body, network.damage);
      recorder.recordCorrupt(ids, cause, content);
    }
    if (arrival === HELD) {
      this.held.push({ ids, cause, epoch, body: content, bytes });
      return;
    }
    const entry = this.deliverAt(arrival, ids, cause, epoch, content);
    if (secondArrival >= 0) this.deliverCopyAt(secondArrival, ids, cause, epoch, content);
    else if (!isShared) this.handOver(entry);
  }

  private noteTransmission({ from, to, type, message }: MessageIds): void {
    const { transmission, links } = this.kernel.network;
    if (transmission === null) return;
    const link = links.link(from, to);
    this.queues.add(link, { ...transmission, message, type, epoch: link.connection?.epoch ?? 0 });
  }

  private deliverCopyAt(time: Micros, ids: SentMessage, cause: EventId, epoch: number, body: Plain): void {
    this.kernel.recorder.recordDuplicate(ids, cause);
    this.deliverAt(time, ids, cause, epoch, body);
  }

  /** Duplicates a message in flight. */
  double(entry: PendingIndex, time: Micros): void {
    const { pending } = this.kernel;
    pending.markShared(entry);
    const ids = {
      from: pending.peerOf(entry),
      to: pending.nodeOf(entry),
      type: pending.subjectOf(entry) as InternedString,
      message: pending.messageOf(entry),
      ordinal: pending.ordinalOf(entry),
    };
    this.deliverCopyAt(time, ids, pending.causeOf(entry), pending.epochOf(entry), pending.body[entry] as Plain);
  }

  private deliverAt(
    time: number,
    { from, to, type, message, ordinal }: SentMessage,
    cause: EventId,
    epoch: number,
    body: Plain,
  ): PendingIndex {
    const { pending, queue } = this.kernel;
    const entry = pending.add(PENDING.deliver, to, from, type, message, cause, epoch, body);
    queue.push(time, entry);
    if (ordinal === 0) return entry;
    pending.setOrdinal(entry, ordinal);
    this.onScheduled?.(entry, time);
    return entry;
  }

  private count(from: Endpoint, to: Endpoint, type: InternedString): number {
    const link = linkKey(from, to, type);
    const ordinal = (this.sent!.get(link) ?? 0) + 1;
    this.sent!.set(link, ordinal);
    return ordinal;
  }

  get heldMessages(): readonly HeldMessage[] {
    return this.held;
  }

  /** Gives the waiting messages their present bandwidth, and sends each held one whose `hold` rule no longer applies. */
  rulesChanged(): void {
    this.queues.applyBandwidths();
    const { network, now } = this.kernel;
    const held = this.held;
    this.held = [];
    network.beginReleases();
    for (const item of held) {
      const { ids, cause, epoch, body, bytes } = item;
      const arrival = network.release(ids.from, ids.to, ids.type, epoch, bytes, now);
      this.noteTransmission(ids);
      if (arrival === HELD) this.held.push(item);
      else this.deliverAt(arrival, ids, cause, epoch, body);
      if (network.secondArrival >= 0) this.deliverCopyAt(network.secondArrival, ids, cause, epoch, body);
    }
  }

  /** Returns a corrupted copy of the content. Fields added by the engine are left intact. */
  private damaged({ from, to }: MessageIds, body: Plain, choice: number): Plain {
    const changed = this.flipped(from, to, body, choice);
    return this.kernel.copy(changed, 'damaged', () => 'a corrupted message');
  }

  private flipped(from: Endpoint, to: Endpoint, body: Plain, choice: number): Plain {
    const fields = body as Readonly<Record<string, Plain>>;
    if (!this.kernel.network.arePeers(from, to)) {
      const field = 'args' in fields ? 'args' : 'result';
      return field in fields ? { ...fields, [field]: flip(fields[field], choice) } : body;
    }
    const { type, ...content } = fields;
    return { type, ...(flip(content, choice) as Readonly<Record<string, Plain>>) };
  }
}

/** Three fields of this size fit into one of V8's small integers, which are much faster to look up than new strings. */
const KEY_FIELD_BITS = 10;

function linkKey(from: Endpoint, to: Endpoint, type: InternedString): number | string {
  const fitsInteger = (from | to | type) >>> KEY_FIELD_BITS === 0;
  return fitsInteger ? (((from << KEY_FIELD_BITS) | to) << KEY_FIELD_BITS) | type : `${from} ${to} ${type}`;
}

import type { Endpoint, EventId, PendingPlace, TextNumber } from '../kernel/numbers.js';
import { flip } from '../nodes/disk.js';
import { PENDING } from '../kernel/events.js';
import type { Kernel } from '../kernel/kernel.js';
import { HELD, MORE_HAPPENS } from './network.js';
import type { Plain } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { LOST_WHEN, type MessageIds } from '../kernel/recorder.js';

/** In place of a connection's epoch: the message is damaged, and its receiver's checksum will notice. */
export const CHECKSUM = -1;

/** A message on its way. */
interface SentMessage extends MessageIds {
  /** It is the so many-th of its type on its link, from 1; 0 where messages are not counted. */
  readonly ordinal: number;
}

/** A message that stays on its link until a fault lets it go. */
export interface HeldMessage {
  readonly ids: SentMessage;
  readonly cause: EventId;
  readonly epoch: number;
  readonly body: Plain;
}

/**
 * The first half of a message's way: its sending is recorded, and the network says what becomes of it. It is lost at once, held
 * on its link, or pending until it arrives, where `MessageReceiver` takes over.
 */
export class MessageSender {
  private messages = 0;
  private held: HeldMessage[] = [];
  /** How many messages of each type were sent on each link, where that is counted. */
  private readonly sent: Map<string, number> | null;

  constructor(private readonly kernel: Kernel) {
    this.sent = kernel.countsMessages ? new Map() : null;
  }

  /** Sends a message whose content is already fixed. @param taped where that is on the trace's tape, or `NONE` */
  send(
    from: Endpoint,
    to: Endpoint,
    type: TextNumber,
    body: Plain,
    taped: number,
    bytes: number,
    cause: EventId,
  ): void {
    const { kernel } = this;
    const ordinal = this.sent === null ? 0 : this.count(from, to, type);
    const ids = { from, to, type, message: ++this.messages, ordinal };
    const sent = kernel.recorder.recordSend(ids, cause, body, taped);
    kernel.statistics.sent++;
    kernel.statistics.bytes += bytes;
    const latency = kernel.network.offer(from, to, type, bytes, kernel.now);
    if (latency === MORE_HAPPENS) this.sendThroughFaults(ids, sent, body);
    else this.deliverAt(kernel.now + latency, ids, sent, 0, body);
  }

  /** The network loses, damages, holds or doubles the message, or several of these, or it goes over a connection. */
  private sendThroughFaults(ids: SentMessage, cause: EventId, body: Plain): void {
    const { network, recorder, statistics } = this.kernel;
    if (network.lost !== null) {
      statistics.dropped++;
      recorder.recordDrop(ids, cause, network.lost, LOST_WHEN.sent);
      return;
    }
    const { arrival, secondArrival } = network;
    let { epoch } = network;
    let content = body;
    if (network.damage >= 0) {
      if (network.damageNoticed) epoch = CHECKSUM;
      else content = this.damaged(ids, body, network.damage);
      recorder.recordCorrupt(ids, cause, content);
    }
    if (arrival === HELD) {
      this.held.push({ ids, cause, epoch, body: content });
      return;
    }
    this.deliverAt(arrival, ids, cause, epoch, content);
    if (secondArrival >= 0) {
      recorder.recordDuplicate(ids, cause);
      this.deliverAt(secondArrival, ids, cause, epoch, content);
    }
  }

  /** Makes a second copy of a message in flight. */
  double(entry: PendingPlace, time: Micros): void {
    const { pending, recorder } = this.kernel;
    const ids = {
      from: pending.peerOf(entry),
      to: pending.nodeOf(entry),
      type: pending.subjectOf(entry) as TextNumber,
      message: pending.messageOf(entry),
      ordinal: pending.ordinalOf(entry),
    };
    const cause = pending.causeOf(entry);
    recorder.recordDuplicate(ids, cause);
    this.deliverAt(time, ids, cause, pending.epochOf(entry), pending.body[entry] as Plain);
  }

  private deliverAt(
    time: number,
    { from, to, type, message, ordinal }: SentMessage,
    cause: EventId,
    epoch: number,
    body: Plain,
  ): void {
    const { pending, queue } = this.kernel;
    const entry = pending.add(PENDING.deliver, to, from, type, message, cause, epoch, body);
    if (ordinal !== 0) pending.setOrdinal(entry, ordinal);
    queue.push(time, entry);
  }

  private count(from: Endpoint, to: Endpoint, type: TextNumber): number {
    const link = `${from} ${to} ${type}`;
    const ordinal = (this.sent!.get(link) ?? 0) + 1;
    this.sent!.set(link, ordinal);
    return ordinal;
  }

  /** Messages that stay on their links until a rule ends. */
  get heldMessages(): readonly HeldMessage[] {
    return this.held;
  }

  /** Lets go of the messages that no rule holds any more. */
  releaseHeld(): void {
    const { network, now } = this.kernel;
    const held = this.held;
    this.held = [];
    network.beginReleases();
    for (const item of held) {
      const { ids, cause, epoch, body } = item;
      const arrival = network.release(ids.from, ids.to, ids.type, epoch, now);
      if (arrival === HELD) this.held.push(item);
      else this.deliverAt(arrival, ids, cause, epoch, body);
    }
  }

  /** The damaged content that will arrive. The fields that the engine itself adds to a message stay whole. */
  private damaged({ from, to }: MessageIds, body: Plain, choice: number): Plain {
    const changed = this.flipped(from, to, body, choice);
    this.kernel.copy(changed, 'damaged', () => 'a damaged message');
    return changed;
  }

  private flipped(from: Endpoint, to: Endpoint, body: Plain, choice: number): Plain {
    const fields = body as Readonly<Record<string, Plain>>;
    const { count } = this.kernel.nodes;
    if (from >= count) return { ...fields, args: flip(fields['args'], choice) };
    if (to >= count) return 'result' in fields ? { ...fields, result: flip(fields['result'], choice) } : body;
    const { type, ...content } = fields;
    return { type, ...(flip(content, choice) as Readonly<Record<string, Plain>>) };
  }
}

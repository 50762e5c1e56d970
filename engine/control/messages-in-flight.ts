import type { Endpoint, EventId, PendingIndex } from '../kernel/numbers.js';
import { PENDING } from '../events/events.js';
import type { Plain } from '../protocol/shape.js';
import type { Kernel } from '../kernel/kernel.js';
import type { MessageSender } from '../network/message-sender.js';
import type { Micros } from '../time.js';

/** The parts of a `System` that hold messages. */
export interface MessageHolders {
  readonly kernel: Kernel;
  readonly sender: MessageSender;
}

/** A message that was sent and has not been handled yet. */
export interface MessageInFlight {
  /** The link, type and ordinal, such as `n2>n4 Vote#1`. */
  readonly name: string;
  /** For example, `n2>n4`. */
  readonly link: string;
  /** The endpoint indices of the sender and the receiver. */
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** The message's sequence number, which is unique within the run. */
  readonly number: number;
  readonly type: string;
  readonly body: Plain;
  /** The send event. */
  readonly cause: EventId;
  /** The arrival time, or null if the message is waiting in an inbox or held by a link rule. */
  readonly time: Micros | null;
  /** The message's index in `PendingEvents`, or null if the message is held by a link rule. */
  readonly entry: PendingIndex | null;
}

/**
 * Lists all messages in flight: scheduled messages in order of arrival, then messages in inboxes, then held messages.
 */
export function messagesInFlight({ kernel, sender }: MessageHolders): MessageInFlight[] {
  const { nodes, pending, types, queue } = kernel;
  const described = (
    ids: { from: Endpoint; to: Endpoint; type: number; message: number; ordinal: number },
    rest: Pick<MessageInFlight, 'body' | 'cause' | 'time' | 'entry'>,
  ): MessageInFlight => {
    const type = types.text(ids.type);
    const link = `${kernel.endpointName(ids.from)}>${kernel.endpointName(ids.to)}`;
    const { from, to, message: number } = ids;
    return { name: `${link} ${type}#${ids.ordinal}`, link, from, to, number, type, ...rest };
  };
  const ofEntry = (entry: PendingIndex, time: Micros | null): MessageInFlight[] => {
    if (pending.kindOf(entry) !== PENDING.deliver) return [];
    const ids = {
      from: pending.peerOf(entry),
      to: pending.nodeOf(entry),
      type: pending.subjectOf(entry),
      message: pending.messageOf(entry),
      ordinal: pending.ordinalOf(entry),
    };
    return [described(ids, { body: pending.body[entry] as Plain, cause: pending.causeOf(entry), time, entry })];
  };
  return [
    ...queue.list().flatMap(({ time, item }) => ofEntry(item, time)),
    ...nodes.inboxes.flatMap((inbox) => (inbox ?? []).flatMap((entry) => ofEntry(entry, null))),
    ...sender.heldMessages.map(({ ids, body, cause }) => described(ids, { body, cause, time: null, entry: null })),
  ];
}

/** True if the message's connection has been reset since it was sent. Such a message is dropped when it arrives. */
export function isStale({ kernel }: MessageHolders, { from, to, entry }: MessageInFlight): boolean {
  const epoch = entry === null || from === to ? 0 : kernel.pending.epochOf(entry);
  return epoch > 0 && epoch !== kernel.network.links.look(from, to).connection?.epoch;
}

import { isObject } from '../../../base/objects.js';
import { put } from '../../../engine/content/content-copier.js';
import type { Packet } from '../../../engine/programs/operating-system.js';
import type { Plain } from '../../../engine/protocol/shape.js';
import { TYPE_NAME } from '../../system/labels/label-datagram.js';

/** The engine reads these fields of a packet, so a message that has one of them is wrapped. */
const RESERVED_FIELDS = ['via', 'decoded', '$envelope'];
/** The labels of the engine's requests and replies. */
const RESERVED_LABEL = /^(request|reply):/;

/** The part of a packet that is not the library's message. A one-way message with a proper `type` needs none. */
export type Envelope = {
  /** The id of a request, or of the request that the packet answers. */
  readonly request?: string;
  readonly reply?: string;
  /** Present on a reply whose message is the error that the handler has thrown. */
  readonly isError?: true;
  /** A `wrapped` message is the packet's `value`. In a `labelled` one, the label has displaced `ownType`, if any. */
  readonly form?: 'wrapped' | 'labelled';
  readonly ownType?: Plain;
};

export type MessagePacket = Packet & { readonly $envelope?: Envelope };

export function isLabel(type: unknown): type is string {
  return typeof type === 'string' && TYPE_NAME.test(type) && !RESERVED_LABEL.test(type);
}

/** Names a message by its `type`, or else by the `type` of one of its fields, or else by its class. */
export function labelOf(message: unknown): string | undefined {
  if (!isObject(message) || Symbol.iterator in message) return undefined;
  const type = typeIn(message);
  if (isLabel(type)) return type;
  const numbered = typeof type === 'number' ? `type${type}` : undefined;
  const className = message.constructor === Object ? undefined : message.constructor?.name;
  return [numbered, ...Object.values(message).map(typeIn), className].find(isLabel);
}

function typeIn(value: unknown): unknown {
  return (value as { readonly type?: unknown } | null | undefined)?.type;
}

/** Builds a packet whose fields are those of the message. It takes over `message`, which must be a serialized copy. */
export function toPacket(message: Plain, label: string, envelope: Envelope | undefined): MessagePacket {
  const isFlat = message?.constructor === Object && !RESERVED_FIELDS.some((field) => field in (message as object));
  if (!isFlat) return { type: label, value: message, $envelope: { ...envelope, form: 'wrapped' } };
  const packet = message as Record<string, Plain>;
  const ownType = packet['type'];
  packet['type'] = label;
  if (ownType !== label) packet['$envelope'] = { form: 'labelled', ownType, ...envelope };
  else if (envelope !== undefined) packet['$envelope'] = envelope;
  return packet as MessagePacket;
}

/** Returns the message of a packet, with which it shares its parts. The engine copies a packet for each delivery. */
export function messageIn(packet: MessagePacket): unknown {
  const { $envelope: envelope } = packet;
  if (envelope === undefined) return packet;
  if (envelope.form === 'wrapped') return packet['value'];
  const type = envelope.form === 'labelled' ? envelope.ownType : packet.type;
  const message: Record<string, Plain> = {};
  for (const key in packet) {
    const field = key === 'type' ? type : packet[key];
    if (key !== '$envelope' && field !== undefined) put(message, key, field);
  }
  return message;
}

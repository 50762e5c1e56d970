import { Buffer } from 'node:buffer';
import type { Decoded } from '../../../engine/programs/operating-system.js';
import type { Payload } from '../net/payload.js';
import { FirstWords, guessLabel } from './first-words.js';
import { GO_RPC } from './go-rpc-labels.js';
import { HTTP } from './http-labels.js';
import { HTTP2 } from './http2-labels.js';
import { DATA, labelDatagram } from './label-datagram.js';
import { UnansweredMessages } from './json-names.js';
import { WriteLabels } from './write-labels.js';
import { MQTT } from './mqtt-labels.js';
import { StreamScanner } from './stream-scanner.js';
import { UnsentMessages } from './unsent-messages.js';
import type { WireFormat } from './wire-format.js';

/** The number of distinct labels on one connection. Messages that would add another are labelled `data`. */
export const LABELS_MAX = 100;
const SNIFFED_BYTES = 80;

/** The direction `request` is that of the side that connected. */
type Direction = 'request' | 'response';
type Scanners = Readonly<Record<Direction, StreamScanner>>;

/**
 * Names and describes the messages on one TCP connection. Faults target the labels, and stories print them.
 *
 * Every packet has a type. A format with `typesPackets` finds it, and otherwise each write is typed like a datagram. The
 * other formats follow the same bytes without affecting the packets, and refine their types with labels.
 */
export class ConnectionLabeller {
  private typing: Scanners | undefined;
  private decoding: { readonly format: WireFormat; readonly scanners: Scanners } | undefined;
  private readonly words = { request: new FirstWords(), response: new FirstWords() };
  private readonly names = { request: new WriteLabels(), response: new WriteLabels() };
  private readonly unanswered = { request: new UnansweredMessages(), response: new UnansweredMessages() };
  private readonly types = new Set<string>();
  private readonly labels = new Set<string>();
  private isFormatDecided = false;
  private hasWritten = false;

  /**
   * @param formats the first of these that matches the first request applies, or else a built-in one
   * @param isTraced true if messages are to be described
   * @param own the format that the scenario has given for the server's port
   * @param conceal removes private values from a packet's type
   */
  constructor(
    private readonly formats: readonly WireFormat[],
    private readonly isTraced = false,
    own?: WireFormat,
    private readonly conceal = (type: string): string => type,
  ) {
    if (own !== undefined) this.adopt(own);
  }

  /**
   * Receives each write, in order.
   * @returns the type of the first message that begins in the chunk, or null if the chunk only continues the last one
   */
  label(direction: Direction, chunk: Buffer): string | null {
    if (chunk.length === 0) return null;
    if (!this.isFormatDecided && (direction === 'request' || !this.hasWritten)) {
      const start = chunk.toString('latin1', 0, SNIFFED_BYTES);
      const pattern = direction === 'request' ? 'start' : 'greeting';
      const format = [...this.formats, GO_RPC, HTTP2, HTTP, MQTT].find((one) => one[pattern]?.test(start));
      if (format !== undefined) this.adopt(format);
      this.isFormatDecided = direction === 'request' || format !== undefined;
    }
    this.hasWritten = true;
    const [typing, decoding] = [this.typing?.[direction], this.decoding?.scanners[direction]];
    if (decoding !== typing && decoding?.reader) decoding.scan(chunk);
    const type = typing?.reader ? typing.scan(chunk) : labelDatagram(chunk);
    if (this.isUnknown) this.words[direction].add(chunk, type !== DATA);
    this.names[direction].add(this.nameOf(direction, chunk, type), chunk.length);
    return type === null ? null : limited(this.types, this.conceal(type));
  }

  /** Receives the data of each new packet, in order. Returns the field to add to the packet, if there is one. */
  decode(direction: Direction, data: Payload): { readonly decoded: Decoded } | undefined {
    const length = Buffer.byteLength(data);
    const decoded = this.decodeByFormat(direction, length);
    // The header of a frame is often a write of its own, without a name.
    const name = this.names[direction].take(length).find((label) => label !== undefined);
    if (name === undefined) return decoded && { decoded };
    return { decoded: { label: limited(this.labels, this.conceal(name)), ...decoded } };
  }

  /** Returns the label of an event on a WebSocket, or of a reply in an unknown protocol. */
  private nameOf(direction: Direction, chunk: Buffer, type: string | null): string | undefined {
    const scanner = this.typing?.[direction];
    if (!this.isUnknown) return scanner?.reader ? scanner.refinedLabel : undefined;
    const own = type === DATA ? guessLabel(chunk) : type;
    if (!own) return this.unanswered[direction === 'request' ? 'response' : 'request'].labelOfReply(chunk);
    this.unanswered[direction].add(own, chunk);
    return undefined;
  }

  private decodeByFormat(direction: Direction, length: number): Decoded | undefined {
    const word = this.isUnknown ? this.words[direction].take(length) : undefined;
    if (word !== undefined) return { label: limited(this.labels, word) };
    const messages = this.decoding?.scanners[direction].unsent!.take(length) ?? [];
    if (messages.length === 0) return undefined;
    const { label } = messages.find(({ isContinued }) => isContinued !== true) ?? messages[0]!;
    const isRefined = this.decoding!.format.typesPackets !== true;
    return { ...(isRefined && { label: limited(this.labels, label) }), messages };
  }

  private get isUnknown(): boolean {
    return (this.typing ?? this.decoding) === undefined;
  }

  private adopt(format: WireFormat): void {
    const isDecoded = this.decoding === undefined && (this.isTraced || format.typesPackets !== true);
    const scanner = (): StreamScanner =>
      new StreamScanner(isDecoded ? new UnsentMessages(this.isTraced, format) : undefined);
    const scanners = { request: scanner(), response: scanner() };
    [scanners.request.reader, scanners.response.reader] = format.readers(scanners.request);
    if (format.typesPackets === true) this.typing = scanners;
    if (isDecoded) this.decoding = { format, scanners };
  }
}

function limited(used: Set<string>, label: string): string {
  if (used.size < LABELS_MAX) used.add(label);
  return used.has(label) ? label : DATA;
}

import { jsonOr } from '../../../checkers/values.js';
import { shorten } from '../../../engine/content/format-plain.js';
import type { Plain, TraceEvent } from '../../../engine/index.js';
import { inWords, isRecord } from '../words.js';

type Fields = Readonly<Record<string, Plain>>;

const PAYLOAD_MAX = 60;
/** Longer words, such as script hashes and random tokens, are cut to this length. */
const WORD_MAX = 10;
const HTTP_HEAD = /^(?:HTTP\/1\.[01] \d{3}|[A-Z]+ \S+ HTTP\/1\.[01])/;

/** True for a packet of a program's TCP or UDP socket. */
export function isSocketPacket(content: Plain): boolean {
  return isRecord(content) && (content['via'] === 'tcp' || content['via'] === 'udp');
}

export function isTcpPacket(content: Plain): boolean {
  return isRecord(content) && content['via'] === 'tcp';
}

/** Identifies the TCP segment of a `send` event across its retransmissions. Returns undefined for other messages. */
export function segmentKey({ node, body }: TraceEvent): string | undefined {
  const { connection, seq } = isTcpPacket(body) ? (body as Fields) : ({} as Fields);
  return typeof connection === 'string' && typeof seq === 'number' ? `${node} ${connection} ${seq}` : undefined;
}

/** Formats a packet as its label and its payload, without headers and framing: `PUT /stock 4`. */
export function packetInWords(label: string, packet: Plain): string {
  const { data: sent } = packet as Fields;
  const data = sent instanceof Uint8Array && label.startsWith('ws ') ? (webSocketText(sent) ?? sent) : sent;
  if (typeof data !== 'string') return data instanceof Uint8Array ? `${label} (${data.length} bytes)` : label;
  const json = jsonOr(data, undefined) as Plain;
  if (isRecord(json)) return inWords(label, json);
  const payload = HTTP_HEAD.test(data)
    ? httpBody(data)
    : /^[*$%>:+_-].*\r\n/.test(data)
      ? redisWords(data, label)
      : data;
  return `${label} ${shorten(payload.replace(/\s+/g, ' ').trim(), PAYLOAD_MAX)}`.trimEnd();
}

/** Returns the payload of an uncompressed text frame (RFC 6455, section 5.2), if it is complete and printable ASCII. */
function webSocketText(frame: Uint8Array): string | undefined {
  const [first, second = 0] = frame;
  const [isMasked, size] = [second >= 0x80, second & 0x7f];
  if (first !== 0x81 || size === 127) return undefined;
  const [length, keyAt] = size === 126 ? [frame[2]! * 256 + frame[3]!, 4] : [size, 2];
  const start = isMasked ? keyAt + 4 : keyAt;
  const unmasked = (byte: number, i: number): number => (isMasked ? byte ^ frame[keyAt + (i % 4)]! : byte);
  const text = Array.from(frame.subarray(start), (byte, i) => String.fromCharCode(unmasked(byte, i))).join('');
  return text.length === length && /^[\s -~]*$/.test(text) ? text : undefined;
}

function httpBody(message: string): string {
  const end = message.indexOf('\r\n\r\n');
  if (end < 0) return '';
  const body = message.slice(end + 4);
  const isChunked = /^transfer-encoding: *chunked/im.test(message.slice(0, end));
  return isChunked ? body.replace(/(^|\r\n)[0-9a-f]+\r\n/gi, '') : body;
}

/** Lists the values in a RESP message, except for the command's name, which is already in the label. */
function redisWords(message: string, label: string): string {
  const words: string[] = [];
  for (let at = 0, end = message.indexOf('\r\n'); end >= 0; end = message.indexOf('\r\n', at)) {
    const [type, text] = [message[at]!, message.slice(at + 1, end)];
    at = end + 2;
    if (type === '_' || (text === '-1' && '$*'.includes(type))) {
      words.push('nil');
    } else if (type === '$') {
      // The length counts bytes, so the content may end sooner than this suggests.
      const length = Number(text) || 0;
      const content = message.slice(at, at + length).replace(/\r\n[$*]?\d*$/, '');
      words.push(/^[0-9a-f-]{20,}$|\n/.test(content) ? shorten(content.trim(), WORD_MAX) : content);
      at += content.length + 2;
    } else if (!'*%>~'.includes(type)) {
      words.push(text);
    }
  }
  return (words[0]?.toUpperCase() === label ? words.slice(1) : words).join(' ');
}

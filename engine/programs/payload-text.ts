import { shorten } from '../content/format-plain.js';

const TEXT_MAX = 60;
/** Only this much of a payload is examined. */
const EXAMINED_MAX = 2_048;
/** Longer stretches of unreadable bytes are left out, so that they do not crowd out the text. */
const GAP_BYTES_MAX = 6;
/** The number of bytes that are shown of a payload without any text. */
const HEX_BYTES_MAX = 12;
/** Random bytes rarely contain three letters or digits in a row. */
const WORD = /[\p{L}\d]{3}/u;
/** In a string, these reveal a binary protocol. */
const CONTROL = /[^\P{Cc}\t\r\n]/u;
const JSON_MAX = 150;
const JSON_STRING_MAX = 24;
/** A prefix of digits is the packet type of Socket.IO. */
const JSON_START = /^\d*[[{]/;
const JSON_STRING = /"((?:[^"\\]|\\.)*)"/g;
const NAME = /^[a-z_][\w-]*$/i;

/** Converts bytes to a string with one character for each. */
export function latin1(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
}

/**
 * Formats the payload of a packet as one short line. Of a binary payload it shows the strings, and the short stretches
 * of bytes between them: `08 02 12 05 "alice" … (47 bytes)`.
 */
export function payloadText(payload: string | Uint8Array): string {
  const isString = typeof payload === 'string';
  const text = isString ? payload.slice(0, EXAMINED_MAX) : latin1(payload.subarray(0, EXAMINED_MAX));
  if (isString && !CONTROL.test(text)) return shortText(text.replace(/\s+/g, ' ').trim());
  const parts: string[] = [];
  let end = 0;
  const addGap = (gap: string): void => void parts.push(gap.length > GAP_BYTES_MAX ? '…' : hex(gap));
  for (const { 0: run, index } of text.matchAll(isString ? /\P{Cc}+/gu : /[ -~]+/g)) {
    if (!WORD.test(run)) continue;
    addGap(text.slice(end, index));
    parts.push(`"${run}"`);
    end = index + run.length;
  }
  if (end === 0) parts.push(hex(text.slice(0, HEX_BYTES_MAX)), text.length > HEX_BYTES_MAX ? '…' : '');
  else addGap(text.slice(end));
  const shown = shorten(parts.filter((part) => part !== '').join(' '), TEXT_MAX);
  return shown.includes('…') ? `${shown} (${isString ? utf8Length(payload) : payload.length} bytes)` : shown;
}

/** The decisive field of a JSON message is often its last, so its quotes and long strings give way first. */
function shortText(text: string): string {
  if (text.length <= TEXT_MAX || !JSON_START.test(text)) return shorten(text, TEXT_MAX);
  const compact = text.replaceAll(JSON_STRING, (literal, content: string) => {
    if (content.length > JSON_STRING_MAX) return shorten(content, JSON_STRING_MAX / 2);
    return NAME.test(content) ? content : literal;
  });
  return shorten(compact, JSON_MAX);
}

function hex(text: string): string {
  return Array.from(text, (char) => char.codePointAt(0)!.toString(16).padStart(2, '0')).join(' ');
}

function utf8Length(text: string): number {
  let length = 0;
  for (const char of text) length += char < '\u0080' ? 1 : char < '\u0800' ? 2 : char.length === 1 ? 3 : 4;
  return length;
}

import { digestOf } from '../content/signatures.js';
import { formatPlain } from '../content/format-plain.js';
import { latin1 } from './payload-text.js';

/** So few bytes are often a number or an id, which a reader can compare in hexadecimal. */
const HEX_BYTES_MAX = 8;
const TEXT_LENGTH_MAX = 60;
const HASH_DIGITS = 4;
const PRINTABLE = /^[\t\n\r -~]+$/;

/**
 * Formats a byte array by its length and any text in it: `<9 bytes: set x = 1>`. Unless that is all of its content, a
 * hash tells it from other arrays: `<47 bytes #a3f1>`.
 */
export function bytesInWords(bytes: Uint8Array): string {
  if (bytes.length <= HEX_BYTES_MAX) return formatPlain(bytes);
  const text = textSuffix(bytes);
  const isComplete = text !== '' && bytes.length <= TEXT_LENGTH_MAX;
  const hash = isComplete ? '' : ` #${digestOf(bytes).slice(0, HASH_DIGITS)}`;
  return `<${bytes.length} bytes${hash}${text}>`;
}

function textSuffix(bytes: Uint8Array): string {
  const text = latin1(bytes.subarray(0, TEXT_LENGTH_MAX));
  if (!PRINTABLE.test(text)) return '';
  return `: ${text.replaceAll(/\s/g, ' ').trim()}${text.length < bytes.length ? '…' : ''}`;
}

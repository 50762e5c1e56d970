/*
 * Logs often contain a few bytes that are not valid UTF-8, such as an operating system error message encoded in GBK.
 * Replacing them with U+FFFD would make different values equal. Instead, each invalid byte B becomes the unpaired
 * surrogate U+DC00 + B, which valid UTF-8 never produces (Python's "surrogateescape", PEP 383). A parser can then
 * accept invalid bytes in lines that it skips, and reject them in values.
 */
const ESCAPE_BASE = 0xdc00;

/** Matches an escaped byte. The `u` flag prevents it from matching the second half of a valid surrogate pair. */
export const STRAY_BYTE = /[\udc80-\udcff]/u;

/** Returns the byte that an escape represents. */
export function strayByte(escape: string): number {
  return escape.charCodeAt(0) - ESCAPE_BASE;
}

/**
 * Decodes UTF-8, escaping each byte that is not part of a valid character. The `decode` callback receives only valid
 * UTF-8.
 */
export function decodeWithStrayBytes(bytes: Uint8Array, decode: (valid: Uint8Array) => string): string {
  let text = '';
  let from = 0;
  for (let at = 0; at < bytes.length;) {
    const length = characterLength(bytes, at);
    if (length > 0) {
      at += length;
      continue;
    }
    if (at > from) text += decode(bytes.subarray(from, at));
    text += String.fromCharCode(ESCAPE_BASE + (bytes[at] as number));
    from = ++at;
  }
  return text + decode(bytes.subarray(from));
}

/**
 * The length of the character that starts at `at`, or 0 if the bytes there are not valid UTF-8 (RFC 3629, section 4).
 */
function characterLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] as number;
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  // The range of the second byte excludes overlong forms, surrogates and code points above U+10FFFF.
  let low = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  let high = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  for (let i = 1; i < length; i++, low = 0x80, high = 0xbf) {
    const byte = bytes[at + i] ?? 0;
    if (byte < low || byte > high) return 0;
  }
  return length;
}

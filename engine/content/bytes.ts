import type { Plain } from '../protocol/shape.js';

/**
 * True for a `Uint8Array`, including Node's `Buffer`. `instanceof` is not used, because test runners such as Jest run
 * code in a realm with its own `Uint8Array`.
 */
export function isBytes(value: unknown): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';
}

/** Copies a byte array and keeps its class. `Buffer`'s own `slice` would share the memory. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}

export function sameBytes(a: Uint8Array, b: unknown): boolean {
  if (!isBytes(b) || a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** The digits of each byte. A lookup is several times faster than `toString(16)`. */
export const HEX_DIGITS: readonly string[] = Array.from({ length: 256 }, (_, byte) =>
  byte.toString(16).padStart(2, '0'),
);

/** Returns two lower-case hexadecimal digits per byte. */
export function toHex(bytes: Uint8Array): string {
  const digits: string[] = [];
  for (const byte of bytes) digits.push(HEX_DIGITS[byte]!);
  return digits.join('');
}

/** Reverses `toHex`. Returns null if the string is not a sequence of hexadecimal pairs. */
export function fromHex(hex: string): Uint8Array | null {
  if (hex.length % 2 !== 0 || /[^0-9a-f]/i.test(hex)) return null;
  const bytes = new Uint8Array(hex.length / 2);
  for (let i = 0; i < bytes.length; i++) bytes[i] = parseInt(hex.slice(2 * i, 2 * i + 2), 16);
  return bytes;
}

/** Formats a byte array in full: `0x01ff`. */
export function bytesText(bytes: Uint8Array): string {
  return `0x${toHex(bytes)}`;
}

/** Replaces every byte array in a value. The parts that contain none are returned unchanged. */
export function mapBytes(value: Plain, change: (bytes: Uint8Array) => Plain): Plain {
  if (typeof value !== 'object' || value === null || value instanceof Set) return value;
  if (isBytes(value)) return change(value);
  if (Array.isArray(value)) {
    const items = value.map((item: Plain) => mapBytes(item, change));
    return items.every((item, i) => item === value[i]) ? value : items;
  }
  const isMap = value instanceof Map;
  const entries = (isMap ? [...value] : Object.entries(value)) as [string, Plain][];
  const mapped = entries.map(([key, item]) => [key, mapBytes(item, change)] as const);
  if (mapped.every(([, item], i) => item === entries[i]![1])) return value;
  return isMap ? new Map(mapped) : Object.fromEntries(mapped);
}

import { isBytes } from '../content/bytes.js';
import { Digest } from '../kernel/digest.js';
import type { Signed } from '../protocol/shape.js';

/**
 * Signs in anybody's name. There are no keys: signatures are unforgeable because only the engine calls this function,
 * and only for the node or client that is acting.
 */
export function signAs<T>(signer: string, value: T): Signed<T> {
  return { signer, value, signature: digestOf([signer, value]) };
}

export function isAuthentic(signed: unknown): signed is Signed<unknown> {
  if (typeof signed !== 'object' || signed === null) return false;
  const { signer, value, signature } = signed as Signed<unknown>;
  return signature !== undefined && signature === digestOf([signer, value]);
}

/**
 * Returns a 64-bit hash of plain data, as a model of a cryptographic digest. The order of fields, and of the entries of
 * maps and sets, does not matter.
 */
export function digestOf(value: unknown): string {
  const digest = new Digest();
  mix(digest, value);
  return digest.toString();
}

function mix(digest: Digest, value: unknown): void {
  digest.text(typeof value);
  if (typeof value === 'number') digest.double(value);
  else if (typeof value !== 'object' || value === null) digest.text(String(value as string));
  else if (isBytes(value)) digest.bytes(value);
  else if (Array.isArray(value)) {
    digest.pair(-1, value.length);
    for (const item of value) mix(digest, item);
  } else if (value instanceof Map || value instanceof Set) {
    digest.pair(-2, value.size);
    for (const entry of Array.from(value.entries(), digestOf).sort(byCodeUnits)) digest.text(entry);
  } else {
    const keys = Object.keys(value).sort(byCodeUnits);
    digest.pair(-3, keys.length);
    for (const key of keys) {
      digest.text(key);
      mix(digest, (value as Record<string, unknown>)[key]);
    }
  }
}

function byCodeUnits(a: string, b: string): number {
  return a < b ? -1 : 1;
}

import { put } from '../../../engine/content/content-copier.js';
import type { Plain } from '../../../engine/protocol/shape.js';

export const DEPTH_MAX = 64;

const constants = new WeakSet<object>();

/** Declares that a value is plain and will never change, so that `toPlain` need not copy it after every step. */
export function asConstant<T extends Plain & object>(value: T): T {
  constants.add(value);
  return value;
}

/**
 * Copies a program's value into the plain data that the engine accepts. It follows `JSON.stringify`, so it calls
 * `toJSON` and drops functions, but it keeps maps, sets, byte arrays and big integers.
 *
 * @param what names the value in the error
 * @throws TypeError if the value is cyclic
 */
export function toPlain(value: unknown, what: string, depth = 0): Plain {
  if (typeof value === 'function' || typeof value === 'symbol') return undefined;
  if (typeof value !== 'object' || value === null || constants.has(value)) return value as Plain;
  if (depth > DEPTH_MAX) throw new TypeError(`${what} is cyclic, or nested more than ${DEPTH_MAX} levels deep`);
  const copy = (part: unknown): Plain => toPlain(part, what, depth + 1);
  if (Array.isArray(value)) return [...(value as unknown[])].map(copy);
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [copy(key), copy(item)])) as Plain;
  if (value instanceof Set) return new Set([...value].map(copy)) as Plain;
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  if ('toJSON' in value && typeof value.toJSON === 'function') return copy(value.toJSON());
  const fields: Record<string, Plain> = {};
  for (const [key, item] of Object.entries(value)) {
    const field = copy(item);
    if (field !== undefined) put(fields, key, field);
  }
  return fields;
}

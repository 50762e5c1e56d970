// Comparison and serialization of plain data.

import { fromHex, isBytes, sameBytes, toHex } from './bytes.js';
import type { Plain } from '../protocol/shape.js';

/** True for an array, a map or a set. */
function isContainer(value: Plain): boolean {
  return Array.isArray(value) || value instanceof Map || value instanceof Set;
}

/** True for an object with named fields, as opposed to a scalar, a container or a byte array. */
export function hasFields(value: Plain): value is Readonly<Record<string, Plain>> {
  return typeof value === 'object' && value !== null && !isContainer(value) && !ArrayBuffer.isView(value);
}

/** Compares two plain values deeply, ignoring the order of keys. */
export function plainEquals(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => plainEquals(item, b[i]));
  }
  if (a instanceof Map) {
    return b instanceof Map && a.size === b.size && [...a].every(([k, v]) => b.has(k) && plainEquals(v, b.get(k)));
  }
  if (a instanceof Set) return b instanceof Set && a.size === b.size && [...a].every((item) => b.has(item));
  if (isBytes(a)) return sameBytes(a, b);
  if (Array.isArray(b) || b instanceof Map || b instanceof Set || isBytes(b)) return false;
  return sameFields(a as Record<string, unknown>, b as Record<string, unknown>);
}

function sameFields(left: Record<string, unknown>, right: Record<string, unknown>): boolean {
  const keys = Object.keys(left);
  return keys.length === Object.keys(right).length && keys.every((k) => k in right && plainEquals(left[k], right[k]));
}

/**
 * Converts plain data to a value that JSON can represent. Maps become `{"#map": [[key, value], …]}`, sets
 * `{"#set": […]}`, bigints `{"#bigint": "123"}` and byte arrays `{"#bytes": "01ff"}`.
 */
export function toJson(value: Plain): unknown {
  if (typeof value === 'bigint') return { '#bigint': value.toString() };
  if (typeof value !== 'object' || value === null) return value;
  if (isBytes(value)) return { '#bytes': toHex(value) };
  if (value instanceof Map) return { '#map': [...value].map(([k, v]) => [toJson(k), toJson(v)]) };
  if (value instanceof Set) return { '#set': [...value].map(toJson) };
  if (Array.isArray(value)) return value.map((item: Plain) => toJson(item));
  // The copy already has each key as its own, so even `__proto__` can be assigned.
  const fields: Record<string, unknown> = { ...value };
  for (const key of Object.keys(fields)) {
    const field = fields[key] as Plain;
    if (typeof field === 'object' || typeof field === 'bigint') fields[key] = toJson(field);
  }
  return fields;
}

/**
 * Reverses `toJson`. A malformed `#map`, `#set`, `#bigint` or `#bytes` stays an ordinary object. Parts that need no
 * conversion are returned unchanged, so a large trace is not copied.
 */
export function fromJson(value: unknown): Plain {
  if (typeof value !== 'object' || value === null) return value as Plain;
  if (Array.isArray(value)) {
    const items = value.map(fromJson);
    return items.every((item, i) => item === value[i]) ? (value as Plain) : items;
  }
  const entries = Object.entries(value as Record<string, unknown>);
  if (entries.length === 1) {
    const [key, content] = entries[0]!;
    if (key === '#map' && isPairs(content)) return new Map(content.map(([k, v]) => [k, fromJson(v)]));
    if (key === '#set' && Array.isArray(content)) return new Set(content as (string | number)[]);
    if (key === '#bigint' && typeof content === 'string' && /^-?\d+$/.test(content)) return BigInt(content);
    const bytes = key === '#bytes' && typeof content === 'string' ? fromHex(content) : null;
    if (bytes !== null) return bytes;
  }
  const fields = entries.map(([k, v]) => [k, fromJson(v)] as const);
  return fields.every(([, v], i) => v === entries[i]![1]) ? (value as Plain) : Object.fromEntries(fields);
}

function isPairs(value: unknown): value is [string | number, unknown][] {
  return Array.isArray(value) && value.every((pair) => Array.isArray(pair) && pair.length === 2);
}

import { plainEquals, toJson, type Plain } from '../../engine/index.js';

/*
 * Helpers for client values, which may be lists or maps. Every message carries a copy, so two nodes never hold the same
 * object, and `===` would report equal values as different. Protocols treat these values as immutable.
 */

/** Returns true if two values are deeply equal. The order of a map's keys does not matter. */
export function sameValue(a: unknown, b: unknown): boolean {
  return a === b || (typeof a === 'object' && plainEquals(a, b));
}

/**
 * Returns a deep copy. A handler must copy a value when moving it between durable and volatile state, because it may be
 * accessing that state through a draft (a proxy that is valid only during the current step).
 */
export function copyValue<T extends Plain>(value: T): T {
  return typeof value === 'object' && value !== null ? (copyParts(value) as T) : value;
}

function copyParts(value: object): Plain {
  if (Array.isArray(value)) return [...(value as Plain[])].map(copyValue);
  if (ArrayBuffer.isView(value)) return new Uint8Array(value as Uint8Array);
  if (value instanceof Map)
    return new Map([...(value as Map<string, Plain>)].map(([key, item]) => [key, copyValue(item)]));
  if (value instanceof Set) return new Set(value as Set<string>);
  return Object.fromEntries(Object.entries(value).map(([key, item]: [string, Plain]) => [key, copyValue(item)]));
}

/** Formats a value for messages and figures. Scalars are printed directly, and lists and maps as JSON. */
export function showValue(value: Plain): string {
  return typeof value === 'object' && value !== null ? JSON.stringify(toJson(value)) : String(value);
}

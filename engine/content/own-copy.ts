import { isObject } from '../../base/objects.js';
import { copyBytes, isBytes } from './bytes.js';
import { cloned, put } from './content-copier.js';
import type { Plain } from '../protocol/shape.js';

/**
 * Copies the input of a handler, which may then keep or modify it. The engine's own copy stays intact for the other
 * receivers of a broadcast, for duplicates and retries, and for the history. The input is known to be plain data.
 *
 * @param site an optimization hint: values with a similar structure should use the same number
 */
export function ownCopy(input: unknown, site = 0): unknown {
  if (!isObject(input)) return input;
  if (input.constructor !== Object) return copyOfPart(input);
  const copy = cloned(input, site);
  for (const key in copy) {
    const item = copy[key];
    if (isObject(item)) put(copy, key, copyOfPart(item));
  }
  return copy;
}

function copyOfPart(value: unknown): Plain {
  if (!isObject(value)) return value as Plain;
  if (Array.isArray(value)) return value.map(copyOfPart);
  if (value.constructor !== Object) {
    if (value instanceof Map) return copyOfMap(value as ReadonlyMap<string, unknown>);
    if (value instanceof Set) return new Set(value as ReadonlySet<string>);
    if (isBytes(value)) return copyBytes(value);
  }
  // Nested objects have too many hidden classes for `cloned`.
  const copy: Record<string, Plain> = {};
  for (const key in value) put(copy, key, copyOfPart((value as Record<string, unknown>)[key]));
  return copy;
}

function copyOfMap(map: ReadonlyMap<string, unknown>): Plain {
  const copy = new Map<string, Plain>();
  for (const [key, item] of map) copy.set(key, copyOfPart(item));
  return copy;
}

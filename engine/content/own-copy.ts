import { isObject } from '../../base/objects.js';
import { copyBytes, isBytes } from './bytes.js';
import { cloned, put } from './content-copier.js';
import type { Plain } from '../protocol/shape.js';

/**
 * Copies the input of a handler, which may then keep or modify it. The engine's own copy stays intact for the other
 * receivers of a broadcast, for duplicates and retries, and for the history. The input is known to be plain data.
 */
export function ownCopy(input: unknown): unknown {
  return isObject(input) ? copyOfPart(input) : input;
}

/** Like `ownCopy`, but faster for a message, because those of one type have the same fields. */
export function ownMessage(message: object, type: number): Plain {
  const copy = cloned(message, type);
  for (const key in copy) {
    const item = copy[key];
    if (isObject(item)) put(copy, key, copyOfPart(item));
  }
  return copy;
}

function copyOfPart(value: object): Plain {
  if (Array.isArray(value)) {
    const items = (value as Plain[]).slice();
    for (let i = 0; i < items.length; i++) {
      const item = items[i];
      if (isObject(item)) items[i] = copyOfPart(item);
    }
    return items;
  }
  if (value.constructor !== Object) {
    if (value instanceof Map) return copyOfMap(value as ReadonlyMap<string, Plain>);
    if (value instanceof Set) return new Set(value as ReadonlySet<string>);
    if (isBytes(value)) return copyBytes(value);
  }
  // With `Object.assign` or spread syntax here, campaigns of Raft are slower.
  const copy: Record<string, Plain> = {};
  for (const key in value) put(copy, key, ownCopy((value as Record<string, unknown>)[key]) as Plain);
  return copy;
}

function copyOfMap(map: ReadonlyMap<string, Plain>): Plain {
  const copy = new Map(map);
  for (const [key, item] of map) if (isObject(item)) copy.set(key, copyOfPart(item));
  return copy;
}

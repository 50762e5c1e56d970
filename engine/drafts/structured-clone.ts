import { isObject } from '../../base/objects.js';
import { behindDraft } from '../content/container-draft.js';
import { put } from '../content/content-copier.js';
import { isObjectPrototype } from '../content/object-prototype.js';
import type { Plain } from '../protocol/shape.js';

type Clone = (value: unknown, options?: unknown) => unknown;

// oxlint-disable-next-line no-restricted-globals -- only structuredClone is used, which is deterministic
const realm = globalThis as unknown as { structuredClone: Clone };
let builtIn: Clone = realm.structuredClone;

/**
 * Lets `structuredClone` copy drafts, until `restoreStructuredClone` is called. The built-in function throws for a
 * proxy, and takes the draft of a Map for an empty object.
 */
export function extendStructuredClone(): void {
  if (realm.structuredClone === structuredClone) return;
  builtIn = realm.structuredClone;
  realm.structuredClone = structuredClone;
}

export function restoreStructuredClone(): void {
  if (realm.structuredClone === structuredClone) realm.structuredClone = builtIn;
}

function structuredClone(value: unknown, options?: unknown): unknown {
  return builtIn.call(realm, withoutDrafts(value, new Map()), options);
}

/** Copies the containers that may hold drafts. It keeps shared objects, cycles and holes, as `structuredClone` does. */
function withoutDrafts(value: unknown, copies: Map<object, object>): unknown {
  if (!isObject(value)) return value;
  const data = behindDraft(value);
  const known = copies.get(data);
  if (known !== undefined) return known;
  if (data instanceof Map) {
    const map = new Map<unknown, unknown>();
    copies.set(data, map);
    for (const [key, item] of data) map.set(withoutDrafts(key, copies), withoutDrafts(item, copies));
    return map;
  }
  if (data instanceof Set) {
    const set = new Set(data);
    copies.set(data, set);
    return set;
  }
  const prototype: unknown = Object.getPrototypeOf(data);
  if (!Array.isArray(data) && prototype !== null && !isObjectPrototype(prototype)) return data;
  const copy = Array.isArray(data) ? new Array<Plain>(data.length) : {};
  copies.set(data, copy);
  for (const [key, item] of Object.entries(data)) put(copy, key, withoutDrafts(item, copies) as Plain);
  return copy;
}

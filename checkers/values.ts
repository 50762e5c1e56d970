import { isRecord } from '../base/objects.js';
import type { Value } from '../engine/history.js';
import { isGroupKey } from './history/group-key.js';
import { hexOf } from './history/plain-values.js';
import { legible } from './report/legible.js';

/** The encoding of EDN sets, and of EDN maps with non-string keys. Both are unordered. */
interface Unordered {
  readonly '#set'?: readonly Value[];
  readonly '#map'?: readonly (readonly [Value, Value])[];
}

/** Returns the elements of a list or of an encoded EDN set. A client may use either form to return a set. */
export function elementsOf(value: Value | undefined): readonly Value[] | undefined {
  if (Array.isArray(value)) return value as readonly Value[];
  const set = isValueRecord(value) ? (value as Unordered)['#set'] : undefined;
  return Array.isArray(set) ? set : undefined;
}

/**
 * Returns a canonical string for use as a map key: two values have the same string if and only if they are equal. The
 * order of object keys and set elements is ignored, and `1`, `1n` and `'1'` are distinct. Maps, sets and bytes are
 * supported because a model's state may use them.
 *
 * @throws TypeError for functions, symbols and class instances, which cannot be compared by content.
 */
export function canonical(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'number':
      return String(value);
    case 'bigint':
      return `${value}n`;
    case 'boolean':
    case 'undefined':
      return String(value);
    case 'object':
      return value === null ? 'null' : canonicalObject(value);
    default:
      throw new TypeError(`a ${typeof value} cannot be part of a value or of a model's state`);
  }
}

function canonicalObject(value: object): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  if (value instanceof Map) {
    const pairs = [...value].map(([key, item]) => `${canonical(key)}=>${canonical(item)}`);
    return `Map{${pairs.sort(compareText).join()}}`;
  }
  if (value instanceof Set) return `Set{${[...value].map(canonical).sort(compareText).join()}}`;
  if (ArrayBuffer.isView(value)) return `0x${hexOf(value as Uint8Array)}`;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    throw new TypeError(
      `an instance of a class (${value.constructor.name}) cannot be part of a value or of a model's state`,
    );
  }
  const unordered = (value as Unordered)['#set'] ?? (value as Unordered)['#map'];
  if (Array.isArray(unordered) && Object.keys(value).length === 1)
    return `${'#set' in value ? '#set' : '#map'}{${unordered.map(canonical).sort(compareText).join()}}`;
  const pairs = Object.entries(value).map(([key, item]) => `${JSON.stringify(key)}:${canonical(item)}`);
  return `{${pairs.sort(compareText).join()}}`;
}

/** Compares strings by code unit, which unlike locale order is the same on every machine. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** True if two values are equal by content. */
export function sameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== typeof b || a === null || b === null) return false;
  if (typeof a !== 'object') return Number.isNaN(a) && Number.isNaN(b);
  return canonical(a) === canonical(b);
}

const SHOWN_CHARS_MAX = 60;

/**
 * Formats a value for messages. Simple strings are unquoted, long values are shortened, and control characters are
 * escaped.
 */
export function showValue(value: unknown): string {
  if (isGroupKey(value)) return `${value.key === undefined ? '' : showValue(value.key)}@${value['#group']}`;
  return showText(typeof value === 'string' && /^[\w.:-]+$/.test(value) ? value : canonical(value));
}

/** Like `showValue`, for a value that is already formatted. */
export function showText(text: string): string {
  return shorten(legible(text), SHOWN_CHARS_MAX);
}

/**
 * Like `showValue`, but keeps the quotes around a string that would otherwise look like a value of another type. For
 * example, a read of "3" must be distinguishable from a write of 3.
 */
export function showExactly(value: unknown): string {
  const isAmbiguous = typeof value === 'string' && /^(?:-?\d+(?:\.\d+)?|null|true|false)$/.test(value);
  return isAmbiguous ? shorten(canonical(value), SHOWN_CHARS_MAX) : showValue(value);
}

/** Shortens a long string by removing its middle, since both ends are usually informative. */
export function shorten(text: string, charsMax: number): string {
  if (text.length <= charsMax) return text;
  const half = Math.floor((charsMax - 1) / 2);
  return `${text.slice(0, half)}…${text.slice(text.length - half)}`;
}

/** Returns the known name closest to `given`, or undefined if none is close. */
export function nearestName(given: string, known: Iterable<string>): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.max(1, Math.round(0.4 * given.length)) + 1;
  for (const name of known) {
    const distance = editDistance(given.toLowerCase().slice(0, 40), name.toLowerCase());
    if (distance < bestDistance) {
      best = name;
      bestDistance = distance;
    }
  }
  return best;
}

function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = (row[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(change, (row[j] as number) + 1, (next[j - 1] as number) + 1));
    }
    row = next;
  }
  return row[b.length] as number;
}

/** Parses JSON, or returns `fallback` if the string is not valid JSON. */
export function jsonOr(json: string, fallback: unknown): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return fallback;
  }
}

/** True for an object that is neither an array nor null. */
export function isValueRecord(value: unknown): value is { readonly [key: string]: Value } {
  return isRecord(value);
}

export function isList(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value);
}

/** Returns the number of an item in a map that numbers its keys from 0. A new item gets the next number. */
export function numbered<T>(numbers: Map<T, number>, item: T): number {
  const known = numbers.get(item);
  if (known !== undefined) return known;
  numbers.set(item, numbers.size);
  return numbers.size - 1;
}

/** Formats a count with its noun: `1 operation`, `2 operations`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

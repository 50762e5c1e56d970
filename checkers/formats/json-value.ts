import type { Value } from '../../engine/history.js';
import { isList } from '../values.js';

/** Any JSON value. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

const SPECIAL = ['#bigint', '#float', '#object'] as const;
const DEPTH_MAX = 200;

/** Thrown when a value cannot be converted to or from JSON. */
export class ValueFault extends Error {
  constructor(
    readonly offending: string,
    readonly expected: string,
  ) {
    super(`expected ${expected}, got ${offending}`);
  }
}

/**
 * Converts a value to JSON without loss. A bigint becomes `{"#bigint": "9007199254740993"}`, and a number that JSON
 * would alter becomes `{"#float": "-0"}`. An object that could be mistaken for one of these becomes `{"#object": [[key,
 * value], …]}`.
 */
export function valueToJson(value: Value): Json {
  if (typeof value === 'bigint') return { '#bigint': String(value) };
  if (typeof value === 'number')
    return exact(value) ? value : { '#float': Object.is(value, -0) ? '-0' : String(value) };
  if (typeof value !== 'object' || value === null) return value;
  if (isList(value)) return value.map(valueToJson);
  const entries = Object.entries(value).map(([key, item]) => [key, valueToJson(item)] as const);
  return SPECIAL.some((name) => Object.hasOwn(value, name)) ? { '#object': entries } : Object.fromEntries(entries);
}

/**
 * Restores a value encoded by `valueToJson`.
 *
 * @throws ValueFault if the value is nested more than 200 levels deep, contains an inexact number, or has a malformed
 *   `#bigint`, `#float` or `#object`.
 */
export function valueFromJson(json: unknown, depth = 0): Value {
  if (depth > DEPTH_MAX) throw new ValueFault('deeper nesting', `at most ${DEPTH_MAX} levels`);
  if (typeof json === 'number' && !exact(json)) {
    throw new ValueFault(String(json), 'an integer below 2^53, or {"#bigint": "…"} or {"#float": "…"}');
  }
  if (json === null || typeof json !== 'object') return json as Value;
  if (Array.isArray(json)) return json.map((item) => valueFromJson(item, depth + 1));
  const special = SPECIAL.find((name) => Object.hasOwn(json, name));
  if (special !== undefined) return specialFromJson(special, json as Record<string, unknown>, depth);
  return Object.fromEntries(Object.entries(json).map(([key, item]) => [key, valueFromJson(item, depth + 1)]));
}

// Match string literals too, so that digits inside them are not mistaken for numbers.
const TEXT_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Like `JSON.parse`, but returns integers beyond 2^53 as `{"#bigint": "…"}` instead of rounding them. */
export function parseExactly(text: string): unknown {
  const exactly = text.replace(TEXT_OR_NUMBER, (found) =>
    /^-?\d{16,}$/.test(found) && !Number.isSafeInteger(Number(found)) ? `{"#bigint":"${found}"}` : found,
  );
  return JSON.parse(exactly);
}

function specialFromJson(name: (typeof SPECIAL)[number], json: Record<string, unknown>, depth: number): Value {
  const content = json[name];
  const alone = Object.keys(json).length === 1;
  if (name === '#bigint' && alone && typeof content === 'string' && /^-?\d{1,10000}$/.test(content))
    return BigInt(content);
  if (
    name === '#float' &&
    alone &&
    typeof content === 'string' &&
    /^(-0|NaN|-?Infinity|-?\d[\d.e+-]*)$/.test(content)
  ) {
    return Number(content);
  }
  if (name === '#object' && alone && Array.isArray(content) && content.every(isPair)) {
    return Object.fromEntries(content.map(([key, item]) => [key, valueFromJson(item, depth + 1)]));
  }
  throw new ValueFault(
    JSON.stringify(json).slice(0, 80),
    `{"${name}": ${name === '#object' ? '[[key, value], …]' : '"digits"'}}`,
  );
}

function isPair(item: unknown): item is [string, unknown] {
  return Array.isArray(item) && item.length === 2 && typeof item[0] === 'string';
}

// JSON parsers round integers above 2^53, so such a number may differ from what was written.
function exact(value: number): boolean {
  return Number.isFinite(value) && !Object.is(value, -0) && (!Number.isInteger(value) || Number.isSafeInteger(value));
}

import { copyBytes, isBytes } from '../../../engine/content/bytes.js';
import { put } from '../../../engine/content/content-copier.js';
import type { Plain } from '../../../engine/protocol/shape.js';

const { hasOwnProperty } = Object.prototype;

const DEPTH_MAX = 64;
/** The path of a cycle repeats itself, so only its start is shown. */
const PATH_MAX = 6;

/** A part of a value that no transport could carry. The path is filled in while the stack unwinds. */
class Unserializable extends Error {
  readonly path: string[] = [];
}

/** Receives each object that is copied field by field, with its copy. */
type FieldsListener = (original: object, fields: object) => void;

/**
 * Copies a value as a serializing transport would. As in JSON, an instance of a class becomes its `toJSON` or its own
 * enumerable fields, and fields that are functions or undefined are dropped. Bytes, maps, sets and big integers are kept.
 *
 * @param refuse creates the error for a problem such as `has a Promise at entry.data`
 */
export function serialize(
  value: unknown,
  refuse: (problem: string) => Error = (text) => new TypeError(text),
  onFields?: FieldsListener,
): Plain {
  try {
    return copy(value, 0, onFields);
  } catch (error) {
    if (!(error instanceof Unserializable)) throw error;
    const { path, message } = error;
    throw refuse(path.length === 0 ? `is ${message}` : `has ${message} at ${path.slice(0, PATH_MAX).join('.')}`);
  }
}

function copy(value: unknown, depth: number, onFields?: FieldsListener): Plain {
  switch (typeof value) {
    case 'object':
      return value === null ? null : copyObject(value, depth + 1, onFields);
    case 'number':
      if (Number.isFinite(value)) return value;
      throw new Unserializable(String(value));
    case 'function':
    case 'symbol':
      throw new Unserializable(`a ${typeof value}`);
    default:
      return value as Plain;
  }
}

function copyObject(value: object, depth: number, onFields?: FieldsListener): Plain {
  if (depth > DEPTH_MAX) throw new Unserializable(`a cycle, or more than ${DEPTH_MAX} levels,`);
  if (Array.isArray(value)) {
    const items = [...(value as Plain[])];
    for (let i = 0; i < items.length; i++) {
      const item = items[i];
      if (!Number.isFinite(item)) items[i] = copyPart(i, item ?? null, depth, onFields);
    }
    return items;
  }
  if (isBytes(value)) return copyBytes(value);
  const { toJSON } = value as { readonly toJSON?: unknown };
  const json: unknown = typeof toJSON === 'function' ? toJSON.call(value) : value;
  if (json !== value) return copy(json, depth, onFields);
  return value.constructor === Object ? copyFields(value, depth, onFields) : copyInstance(value, depth, onFields);
}

function copyInstance(value: object, depth: number, onFields?: FieldsListener): Plain {
  const tag = Object.prototype.toString.call(value);
  if (tag === '[object Object]') return copyFields(value, depth, onFields);
  if (value instanceof Set) return new Set(Array.from(value, checkedKey));
  if (value instanceof Map)
    return new Map(
      Array.from(value, ([key, item]) => [checkedKey(key), copyPart(key as string, item, depth, onFields)]),
    );
  if (value instanceof Error) return { name: value.name, message: value.message, ...copyFields(value, depth) };
  throw new Unserializable(`an instance of ${tag.slice('[object '.length, -1)}`);
}

function copyFields(value: object, depth: number, onFields?: FieldsListener): Record<string, Plain> {
  const fields: Record<string, Plain> = {};
  // V8 reads the fields of this form of loop without looking up their keys.
  for (const key in value) {
    if (!hasOwnProperty.call(value, key)) continue;
    const field = (value as Record<string, unknown>)[key];
    if (typeof field === 'string' || Number.isFinite(field)) put(fields, key, field as Plain);
    else if (field !== undefined && typeof field !== 'function')
      put(fields, key, copyPart(key, field, depth, onFields));
  }
  onFields?.(value, fields);
  return fields;
}

function copyPart(key: string | number, part: unknown, depth: number, onFields?: FieldsListener): Plain {
  try {
    return copy(part, depth, onFields);
  } catch (error) {
    if (error instanceof Unserializable) error.path.unshift(String(key));
    throw error;
  }
}

function checkedKey(key: unknown): string | number {
  if (typeof key === 'string' || Number.isFinite(key)) return key as string | number;
  throw new Unserializable('a Map or a Set whose keys are not strings or numbers');
}

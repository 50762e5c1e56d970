import type { Value } from '../../engine/history.js';
import { isList } from '../values.js';
import type { Edn, EdnEntry } from './edn.js';

/** Returns the text of a string, keyword or symbol. */
export function nameOf(form: Edn | undefined): string | undefined {
  if (typeof form === 'string') return form;
  return typeof form === 'object' && form !== null && (form.kind === 'keyword' || form.kind === 'symbol')
    ? form.name
    : undefined;
}

// Empty collections are shared, because a file may contain millions of them.
const EMPTY_LIST: Value = Object.freeze([]);
const EMPTY_SET: Value = Object.freeze({ '#set': EMPTY_LIST });
const EMPTY_MAP: Value = Object.freeze({});

/**
 * Converts EDN to a plain value. Keywords and symbols become strings, sets become `{"#set": […]}`, and tagged literals
 * become `{"#tag": name, "value": …}`. A map with keys other than strings and keywords becomes `{"#map": [[key, value],
 * …]}`.
 */
export function plain(form: Edn): Value {
  if (form === null || typeof form !== 'object') return form;
  switch (form.kind) {
    case 'keyword':
    case 'symbol':
    case 'character':
    case 'ratio':
      return form.name;
    case 'list':
    case 'vector':
      return form.items.length === 0 ? EMPTY_LIST : form.items.map(plain);
    case 'set':
      return form.items.length === 0 ? EMPTY_SET : { '#set': form.items.map(plain) };
    case 'tagged':
      return { '#tag': form.tag, value: plain(form.value) };
    case 'map':
      return form.entries.length === 0 ? EMPTY_MAP : plainMap(form.entries);
  }
}

function plainMap(entries: readonly EdnEntry[]): Value {
  const names = entries.map((entry) => nameOf(entry.key));
  // Keys such as those in `{:a 1 "a" 2}` have the same name, so converting the map to a plain object would lose an
  // entry.
  const distinct = !names.includes(undefined) && (names.length === 1 || new Set(names).size === names.length);
  if (!distinct) return { '#map': entries.map((entry) => [plain(entry.key), plain(entry.value)]) };
  return Object.fromEntries(entries.map((entry, i) => [names[i] as string, plain(entry.value)]));
}

/** Serializes a value as EDN, restoring the sets, tags and maps that `plain` encoded. */
export function writeEdn(value: Value): string {
  return write(value, false);
}

/** Like `writeEdn`, but a map keeps its encoding as `{"#map" […]}`, because EDN does not tell it from a record. */
export function writeExactEdn(value: Value): string {
  return write(value, true);
}

function write(value: Value, keepsMaps: boolean): string {
  const each = (part: Value): string => write(part, keepsMaps);
  if (value === null) return 'nil';
  // EDN supports every escape that JSON uses, including \uXXXX for control characters.
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number') return ednNumber(value);
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(each).join(' ')}]`;
  const set = value['#set'];
  const map = value['#map'];
  const size = Object.keys(value).length;
  if (size === 1 && set !== undefined && isList(set)) return `#{${set.map(each).join(' ')}}`;
  const isMap = size === 1 && map !== undefined && isList(map) && !keepsMaps;
  if (isMap && map.every((pair) => isList(pair) && pair.length === 2)) {
    return `{${map.map((pair) => (pair as readonly Value[]).map(each).join(' ')).join(', ')}}`;
  }
  const tag = value['#tag'];
  if (size === 2 && typeof tag === 'string' && value['value'] !== undefined) return `#${tag} ${each(value['value'])}`;
  return `{${Object.entries(value)
    .map(([key, item]) => `${each(key)} ${each(item)}`)
    .join(', ')}}`;
}

function ednNumber(value: number): string {
  if (Number.isNaN(value)) return '##NaN';
  if (!Number.isFinite(value)) return value > 0 ? '##Inf' : '##-Inf';
  if (Object.is(value, -0)) return '-0.0';
  // Use exponent notation for a float above 2^53. Otherwise it would be read back as an exact integer.
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return value.toExponential();
  return String(value);
}

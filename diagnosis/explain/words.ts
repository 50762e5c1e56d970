import { formatPlain, shorten } from '../../engine/content/format-plain.js';
import { isContainer } from '../../engine/content/plain.js';
import type { Plain } from '../../engine/index.js';

const FIELDS_MAX = 5;
const LENGTH_MAX = 80;
const EXACT_MAX = 60;
/** The maximum number of fields in a command that is printed without field names, such as `write x 1`. */
const UNNAMED_MAX = 4;
/** Fields omitted from descriptions: the message type, request ids, signatures and local timestamps. */
export const NOISE_FIELD = /^(type|ref|sessions?|call|signature|\$envelope)$|(At|Until|Timeout)$/;

/** True for the path of a request's id, or of the time at which something happened, but not for the end of a lease. */
export function isTimestamp(path: readonly (string | number)[]): boolean {
  const field = path.map(String).findLast((part) => NOISE_FIELD.test(part));
  return field !== undefined && !field.endsWith('Until') && !field.startsWith('session');
}

type Fields = readonly (readonly [string, Plain])[];

/** Formats a name with its details: `RequestVote (term 3, lastLogIndex 2)`. */
export function inWords(name: string, detail: Plain): string {
  if (detail === undefined) return name;
  if (typeof detail !== 'object' || detail === null || ArrayBuffer.isView(detail))
    return `${name} (${formatPlain(detail)})`;
  const fields = fieldsOf(detail).slice(0, FIELDS_MAX);
  return fields.length === 0
    ? name
    : `${name} (${fields.map(([key, value]) => `${key} ${fieldInWords(value)}`).join(', ')})`;
}

/** A phrase needs no quotes after its field name, unless it contains the comma that separates fields. */
function fieldInWords(value: Plain): string {
  return typeof value === 'string' && /^[^,]+ [^,]+$/.test(value) ? shorten(value, LENGTH_MAX) : valueInWords(value);
}

/**
 * Formats a value compactly. Unlike `formatPlain`, it omits empty fields, fields that match `NOISE_FIELD`, and field
 * names that are obvious from the values.
 */
export function valueInWords(value: Plain): string {
  return shorten(wholeValue(value), LENGTH_MAX);
}

/** Formats selected fields of a record: `{epoch 2, seq 1}`. */
export function namedInWords(fields: Fields): string {
  return shorten(named(fields), LENGTH_MAX);
}

export function wholeValue(value: Plain): string {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return scalarInWords(value);
  if (Array.isArray(value) || value instanceof Set)
    return `[${[...(value as Iterable<Plain>)].map(wholeValue).join(', ')}]`;
  if (value instanceof Map) return named([...(value as ReadonlyMap<string, Plain>)]);
  const { key, from, to, op, ...others } = value as Readonly<Record<string, Plain>>;
  // `{ from: 3, to: 5 }` alone may be a range, so it does not count as a compare-and-set.
  const isSwap = from !== undefined && to !== undefined && (key !== undefined || from === null);
  if (isSwap && fieldsOf(others).length === 0)
    return [...(op === undefined ? [] : [wholeValue(op)]), swapInWords(key, from, to)].join(' ');
  // Without names, a field is known only by its position, so none may be left out.
  const fields = informativeFields(value);
  return hasNamedFields(value) ? named(fieldsOf(value)) : fields.map(([, part]) => wholeValue(part)).join(' ');
}

/** Formats the arguments of a compare-and-set: `x: null → 1`. */
export function swapInWords(key: Plain, from: Plain, to: Plain): string {
  return `${key === undefined ? '' : `${wholeValue(key)}: `}${wholeValue(from)} → ${wholeValue(to)}`;
}

/**
 * Formats a value in a node's state. Every field has its name, a long value is cut between two fields, and a
 * missing value is `unset`.
 */
export function exactValue(value: Plain): string {
  if (value === undefined) return 'unset';
  if (typeof value !== 'object') return shorten(scalarInWords(value), EXACT_MAX);
  return shortenByFields(formatPlain(value, 4 * EXACT_MAX), EXACT_MAX);
}

/** Cuts a formatted value between two fields, because a truncated number looks like a different number. */
export function shortenByFields(text: string, length: number): string {
  if (text.length <= length) return text;
  const cut = text.lastIndexOf(', ', length);
  return cut < 0 ? shorten(text, length) : withClosingBrackets(`${text.slice(0, cut)}, …`);
}

function withClosingBrackets(text: string): string {
  const closing: string[] = [];
  for (const char of text) {
    if (char === '{' || char === '[') closing.unshift(char === '{' ? '}' : ']');
    else if (char === closing[0]) closing.shift();
  }
  return text + closing.join('');
}

/** Quotes a string that could be mistaken for a number, a keyword or several values. */
function scalarInWords(value: Plain): string {
  if (typeof value !== 'string') return formatPlain(value);
  const isPlain = /^[^\s,;"[\]{}]+$/.test(value) && !/^(null|true|false|unset|undefined|-?\d+(\.\d+)?)$/.test(value);
  return isPlain ? value : JSON.stringify(value);
}

function named(fields: Fields): string {
  return `{${fields.map(([key, part]) => `${key} ${wholeValue(part)}`).join(', ')}}`;
}

/**
 * True if the field names must be printed. Some values are clear without them, such as the ballot `1 n2` or the command
 * `write x 1`.
 */
function needNames(fields: Fields): boolean {
  const parts = fields.map(([, part]) => part);
  if (parts.some((part) => typeof part === 'boolean')) return true;
  if (typeof parts[0] === 'string') return parts.length > UNNAMED_MAX;
  return (
    parts.length > 2 ||
    parts.every((part) => typeof part === 'number') ||
    (parts.length === 2 && parts.some(isContainer))
  );
}

/** True if the record is printed with its field names. */
export function hasNamedFields(record: object): boolean {
  const fields = informativeFields(record);
  return needNames(fieldsOf(record)) || needNames(fields);
}

/** Returns the fields of a record or map, except those that match `NOISE_FIELD` or are empty. A `value` is kept. */
function fieldsOf(value: object): Fields {
  return informativeFields(value).filter(([key, part]) => key === 'value' || (!isNothing(part) && part !== ''));
}

/** Returns the fields of a record or map, except those that are undefined or match `NOISE_FIELD`. */
export function informativeFields(value: object): Fields {
  const fields = value instanceof Map ? [...(value as ReadonlyMap<string, Plain>)] : Object.entries(value as object);
  // Omit the `call` field if it holds an id, but keep it if it holds the request itself.
  const isInformative = ([key, part]: Fields[number]): boolean =>
    !NOISE_FIELD.test(key) || (key === 'call' && typeof part === 'object');
  return (fields as Fields).filter((field) => field[1] !== undefined && isInformative(field));
}

export function isNothing(value: Plain): boolean {
  return value === null || value === undefined || (Array.isArray(value) && value.length === 0);
}

function partsOf(value: object): Plain[] {
  return value instanceof Set ? [...(value as ReadonlySet<Plain>)] : fieldsOf(value).map(([, part]) => part);
}

/** True if the value is empty, or is an object whose fields are all empty. */
export function isEmpty(value: Plain): boolean {
  return isNothing(value) || value === '' || (typeof value === 'object' && partsOf(value!).every(isEmpty));
}

/**
 * True if every word of the formatted value already occurs in `text`. For example, the text `vote granted (term 3, to
 * n1)` contains every word of the value `3 n1`.
 */
export function repeats(text: string, value: Plain): boolean {
  const words = new Set(text.split(/[^\w.-]+/));
  return (
    !isNothing(value) &&
    valueInWords(value)
      .split(/[^\w.-]+/)
      .every((word) => word === '' || words.has(word))
  );
}

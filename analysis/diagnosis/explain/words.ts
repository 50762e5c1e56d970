import { isBytes } from '../../../engine/content/bytes.js';
import { formatPlain, shorten } from '../../../engine/content/format-plain.js';
import { hasFields } from '../../../engine/content/plain.js';
import type { Plain } from '../../../engine/index.js';
import { bytesInWords } from '../../../engine/programs/bytes-in-words.js';

const FIELDS_MAX = 5;
const LENGTH_MAX = 80;
const EXACT_MAX = 60;
/** The fields that name the operation of a command. */
const OPERATION_FIELD = /^(op|operation|f|kind|type)$/;
/** The fields of a ballot, in order. Papers write it as a pair too. */
const BALLOT_FIELDS = /^(number|round|counter|n) (node|proposer|id|by)$/;
/** The fields in which `null` is an answer, and not the absence of one. */
export const ANSWER_FIELD = /^(value|result)$/;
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
    return `${name} (${isBytes(detail) ? bytesInWords(detail) : formatPlain(detail)})`;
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
 * Formats a value compactly. Unlike `formatPlain`, it omits empty fields, fields that match `NOISE_FIELD`, and the
 * field names of commands and ballots.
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
  return phraseOf(value) ?? named(ownFields(value));
}

/** Formats the arguments of a request, whose name says what they are: `x 1` for a write. Empty if there are none. */
export function argumentsInWords(args: Plain): string {
  if (!hasFields(args)) return args === undefined ? '' : valueInWords(args);
  return shorten(operandsOf(args) ?? wholeValue(args), LENGTH_MAX);
}

/** Formats a record that is clear without its field names: the command `write x 1`, or the ballot `1 n2`. */
function phraseOf(record: object): string | undefined {
  const fields = ownFields(record);
  const isBallot = BALLOT_FIELDS.test(Object.keys(record).join(' ')) && typeof fields[1]?.[1] === 'string';
  if (isBallot) return unnamed(fields);
  const [field, operation] = fields.find(([name]) => OPERATION_FIELD.test(name)) ?? [];
  if (field === undefined || typeof operation !== 'string') return swapOf(record);
  const rest: Record<string, Plain> = { ...record, [field]: undefined };
  // Commands often share one type, so a read has a value too.
  if (/^(read|get)$/.test(operation) && rest['value'] === null) delete rest['value'];
  const operands = operandsOf(rest);
  return operands === undefined ? undefined : `${scalarInWords(operation)} ${operands}`.trimEnd();
}

/** Only a key and its values are known by their positions. Returns undefined if the record has other fields. */
function operandsOf(record: object): string | undefined {
  const fields = ownFields(record);
  const names = fields.map(([name]) => name).join(' ');
  return ['', 'key', 'value', 'key value'].includes(names) ? unnamed(fields) : swapOf(record);
}

function swapOf(record: object): string | undefined {
  const { key, from, to, ...others } = record as Readonly<Record<string, Plain>>;
  if (from === undefined || to === undefined || (from === null && to === null)) return undefined;
  // `{ from: 3, to: 5 }` alone may be a range, so it does not count as a compare-and-set.
  const mayBeRange = key === undefined && from !== null;
  return mayBeRange || ownFields(others).length > 0 ? undefined : swapInWords(key, from, to);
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
  if (isBytes(value)) return bytesInWords(value);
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
  if (isBytes(value)) return bytesInWords(value);
  if (typeof value !== 'string') return formatPlain(value);
  const isPlain = /^[^\s,;"[\]{}]+$/.test(value) && !/^(null|true|false|unset|undefined|-?\d+(\.\d+)?)$/.test(value);
  return isPlain ? value : JSON.stringify(value);
}

function named(fields: Fields): string {
  return `{${fields.map(([key, part]) => `${key} ${wholeValue(part)}`).join(', ')}}`;
}

function unnamed(fields: Fields): string {
  return fields.map(([, part]) => wholeValue(part)).join(' ');
}

/** True if the record is printed with its field names. */
export function hasNamedFields(record: object): boolean {
  return phraseOf(record) === undefined;
}

/** Like `fieldsOf`, for a record that is not a message, so that nothing else shows its `type`. */
function ownFields(record: object): Fields {
  const { type } = record as Readonly<Record<string, Plain>>;
  return isNothing(type) ? fieldsOf(record) : [['type', type], ...fieldsOf(record)];
}

/** Returns the fields of a record or map, except those that match `NOISE_FIELD` or are empty. An answer is kept. */
function fieldsOf(value: object): Fields {
  return informativeFields(value).filter(([key, part]) => ANSWER_FIELD.test(key) || (!isNothing(part) && part !== ''));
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

import type { Plain } from '../../engine/index.js';

const FIELDS_MAX = 5;
const LENGTH_MAX = 80;
/** `cas x 1 2` */
const UNNAMED_MAX = 4;
/** Times by some clock, and names of requests, tell a reader nothing. */
export const TELLS_NOTHING = /^(type|ref|sessions?|call)$|(At|Until|Timeout)$/;

type Fields = readonly (readonly [string, Plain])[];

/** A name with its detail: `RequestVote (term 3, lastLogIndex 2)`. */
export function inWords(name: string, detail: Plain): string {
  if (typeof detail !== 'object' || detail === null) return detail === undefined ? name : `${name} (${String(detail)})`;
  const told = fieldsOf(detail).slice(0, FIELDS_MAX);
  return told.length === 0
    ? name
    : `${name} (${told.map(([key, value]) => `${key} ${valueInWords(value)}`).join(', ')})`;
}

/** A value in one short line. */
export function valueInWords(value: Plain): string {
  return shortened(wholeValue(value));
}

/** Some fields of a record in one short line: `{epoch 2, seq 1}`. */
export function namedInWords(fields: Fields): string {
  return shortened(named(fields));
}

function shortened(text: string): string {
  return text.length > LENGTH_MAX ? `${text.slice(0, LENGTH_MAX)}…` : text;
}

export function wholeValue(value: Plain): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value) || value instanceof Set)
    return `[${[...(value as Iterable<Plain>)].map(wholeValue).join(', ')}]`;
  const fields = fieldsOf(value);
  return value instanceof Map || needNames(fields)
    ? named(fields)
    : fields.map(([, part]) => wholeValue(part)).join(' ');
}

function named(fields: Fields): string {
  return `{${fields.map(([key, part]) => `${key} ${wholeValue(part)}`).join(', ')}}`;
}

/** Not those of a ballot `1 n2`, or of a command `write x 1`: their values say it all. */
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

export function isRecord(value: Plain): value is Readonly<Record<string, Plain>> {
  return typeof value === 'object' && value !== null && !isContainer(value);
}

/** Is a record told with the names of its fields? */
export function hasNamedFields(record: object): boolean {
  return needNames(fieldsOf(record));
}

function isContainer(value: Plain): boolean {
  return Array.isArray(value) || value instanceof Map || value instanceof Set;
}

/** Without those that hold nothing. */
function fieldsOf(value: object): Fields {
  const fields = value instanceof Map ? [...(value as ReadonlyMap<string, Plain>)] : Object.entries(value as object);
  // A `call` may be the number of one, or all that is asked.
  const tells = ([key, part]: Fields[number]): boolean =>
    !TELLS_NOTHING.test(key) || (key === 'call' && typeof part === 'object');
  return (fields as Fields).filter((field) => !isNothing(field[1]) && field[1] !== '' && tells(field));
}

export function isNothing(value: Plain): boolean {
  return value === null || value === undefined || (Array.isArray(value) && value.length === 0);
}

function partsOf(value: object): Plain[] {
  return value instanceof Set ? [...(value as ReadonlySet<Plain>)] : fieldsOf(value).map(([, part]) => part);
}

/** Nothing, or an object whose fields all hold nothing. */
export function isEmpty(value: Plain): boolean {
  return isNothing(value) || value === '' || (typeof value === 'object' && partsOf(value!).every(isEmpty));
}

/** `vote granted (term 3, to n1)` has said that the vote is `3 n1` now. */
export function repeats(told: string, value: Plain): boolean {
  const words = new Set(told.split(/[^\w.-]+/));
  return (
    !isNothing(value) &&
    valueInWords(value)
      .split(/[^\w.-]+/)
      .every((word) => word === '' || words.has(word))
  );
}

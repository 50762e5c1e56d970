import type { Plain } from '../../engine/index.js';

const FIELDS_MAX = 5;
const LENGTH_MAX = 80;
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
  const text = wholeValue(value);
  return text.length > LENGTH_MAX ? `${text.slice(0, LENGTH_MAX)}…` : text;
}

function wholeValue(value: Plain): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value) || value instanceof Set)
    return `[${[...(value as Iterable<Plain>)].map(wholeValue).join(', ')}]`;
  const fields = fieldsOf(value);
  // A ballot `1 n2`, a command `write x 1`: their values say it all.
  const areNamed = fields.length > 2 || fields.every(([, part]) => typeof part === 'number');
  if (!(value instanceof Map) && (!areNamed || typeof fields[0]?.[1] === 'string'))
    return fields.map(([, part]) => wholeValue(part)).join(' ');
  return `{${fields.map(([key, part]) => `${key} ${wholeValue(part)}`).join(', ')}}`;
}

/** Without those that hold nothing. */
function fieldsOf(value: object): Fields {
  const fields = value instanceof Map ? [...(value as ReadonlyMap<string, Plain>)] : Object.entries(value as object);
  return (fields as Fields).filter(([key, part]) => !isNothing(part) && part !== '' && !TELLS_NOTHING.test(key));
}

export function isNothing(value: Plain): boolean {
  return value === null || value === undefined || (Array.isArray(value) && value.length === 0);
}

/** Nothing, or an object whose fields all hold nothing. */
export function isEmpty(value: Plain): boolean {
  return isNothing(value) || !/[\p{L}\p{N}]/u.test(wholeValue(value));
}

import { bytesText, isBytes } from '../../engine/content/bytes.js';
import type { Plain } from '../../engine/index.js';

/** Matches strings that need no quotes in YAML, even in flow style. */
const BARE = /^[A-Za-z_$][\w$./>-]*$/;
const YAML_KEYWORD = /^(?:true|false|null|yes|no|on|off|y|n)$/i;

/**
 * Formats a value as one line of YAML: `{term: 1, to: n2}`. Unlike `formatPlain`, it never truncates, and scripts can
 * parse the result.
 */
export function valueText(value: Plain): string {
  if (value === undefined || value === null) return 'null';
  if (typeof value === 'string') return BARE.test(value) && !YAML_KEYWORD.test(value) ? value : JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  if (isBytes(value)) return JSON.stringify(bytesText(value));
  if (Array.isArray(value)) return `[${value.map(valueText).join(', ')}]`;
  if (value instanceof Set) return `[${[...(value as ReadonlySet<Plain>)].map(valueText).join(', ')}]`;
  return `{${fieldsText(value)}}`;
}

/** Formats the fields of an object without the braces: `term: 1, to: n2`. */
export function fieldsText(value: object): string {
  const entries = value instanceof Map ? [...(value as ReadonlyMap<Plain, Plain>)] : Object.entries(value);
  return entries
    .filter(([, field]) => field !== undefined)
    .map(([key, field]) => `${valueText(key as Plain)}: ${valueText(field as Plain)}`)
    .join(', ');
}

/** Recursively removes the fields that are null or are named in `leftOut`. */
export function abridged(value: Plain, leftOut: ReadonlySet<string>): Plain {
  if (Array.isArray(value)) return value.map((item) => abridged(item, leftOut));
  if (typeof value !== 'object' || value === null || value instanceof Map || value instanceof Set || isBytes(value))
    return value;
  const fields = Object.entries(value as Readonly<Record<string, Plain>>);
  return Object.fromEntries(
    fields
      .filter(([name, field]) => field !== null && !leftOut.has(name))
      .map(([name, field]) => [name, abridged(field, leftOut)]),
  );
}

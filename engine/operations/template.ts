import { flattened } from '../../base/lists.js';
import { isBytes } from '../content/bytes.js';
import { put } from '../content/content-copier.js';
import { fromJson, toJson } from '../content/plain.js';
import type { Plain } from '../protocol/shape.js';

type Fields = Readonly<Record<string, Plain>>;

/** The key of a choice among values, as in `{ $oneOf: [a, b] }`. */
export const ONE_OF = '$oneOf';

/** The variables that may also stand within a string, as in `/tasks/$key`. */
const TEXT_VARIABLES = /\$(?:key|unique|client|node|seen)\b/g;
/** Matches a string that begins with one of those variables, and goes on. A saved result may be called `client`. */
const BEGINS_TEXT = /^\$(?:key|unique|node|seen)\W|^\$client[^\w.]/;

/** True if a string is one variable, whose value may then have any type. */
export function isVariable(text: string): boolean {
  return text.startsWith('$') && !BEGINS_TEXT.test(text);
}

/**
 * Returns a copy of `template` in which every variable is replaced by its value. Scenario and repro files cannot hold
 * byte arrays and bigints, so they use the forms of `toJson`, which are decoded here.
 *
 * @param inText matches the variables within a string
 */
export function filledIn(
  template: Plain,
  valueOf: (variable: string) => Plain,
  inText: RegExp = TEXT_VARIABLES,
): Plain {
  if (typeof template === 'string') {
    if (!template.includes('$')) return template;
    if (isVariable(template)) return valueOf(template);
    return template.replace(inText, (variable) => textOf(valueOf(variable)));
  }
  if (typeof template !== 'object' || template === null || isBytes(template)) return template;
  if (Array.isArray(template)) return template.map((item: Plain) => filledIn(item, valueOf, inText));
  if ('#bytes' in template || '#bigint' in template) return fromJson(template);
  return mapFields(template as Fields, (item) => filledIn(item, valueOf, inText));
}

function textOf(value: Plain): string {
  return typeof value === 'object' ? JSON.stringify(toJson(value)) : String(value);
}

/** Lists the variables of a template, with `$oneOf` if it has a choice. */
export function variablesOf(template: Plain): string[] {
  if (typeof template === 'string') return isVariable(template) ? [template] : (template.match(TEXT_VARIABLES) ?? []);
  if (typeof template !== 'object' || template === null || isBytes(template)) return [];
  const inner = flattened(Object.values(template).map(variablesOf));
  return ONE_OF in template ? [ONE_OF, ...inner] : inner;
}

/** True if `template` uses the variable, or has a value that equals this string. */
export function mentions(template: Plain, variable: string): boolean {
  if (typeof template === 'string') return template === variable || variablesOf(template).includes(variable);
  if (typeof template !== 'object' || template === null) return false;
  return Object.values(template).some((item: Plain) => mentions(item, variable));
}

/** Replaces each `$oneOf` with the value that `choose` returns for its values. */
export function withChoices(template: Plain, choose: (values: readonly Plain[]) => Plain): Plain {
  if (typeof template !== 'object' || template === null || isBytes(template)) return template;
  if (Array.isArray(template)) return template.map((item: Plain) => withChoices(item, choose));
  const fields = template as Fields;
  const values = fields[ONE_OF];
  if (Array.isArray(values)) return withChoices(choose(values), choose);
  return mapFields(fields, (item) => withChoices(item, choose));
}

/** Builds the copy field by field, because a spread is slow once it has seen records of many shapes. */
function mapFields(fields: Fields, convert: (item: Plain) => Plain): Fields {
  const copy: Record<string, Plain> = {};
  for (const name in fields) put(copy, name, convert(fields[name]));
  return copy;
}

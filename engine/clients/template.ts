import { put } from '../content/content-copier.js';
import type { Plain } from '../protocol/shape.js';

/**
 * Returns a copy of `template` in which every string that starts with `$` is replaced by the value of that variable.
 */
export function filledIn(template: Plain, valueOf: (variable: string) => Plain): Plain {
  if (typeof template === 'string') return template.startsWith('$') ? valueOf(template) : template;
  if (typeof template !== 'object' || template === null) return template;
  if (Array.isArray(template)) return template.map((item: Plain) => filledIn(item, valueOf));
  const filled = { ...template } as Record<string, Plain>;
  for (const name in filled) put(filled, name, filledIn(filled[name], valueOf));
  return filled;
}

/** True if `template` uses the variable. */
export function mentions(template: Plain, variable: string): boolean {
  if (typeof template !== 'object' || template === null) return template === variable;
  return Object.values(template).some((item: Plain) => mentions(item, variable));
}

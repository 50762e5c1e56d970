import { askedLists } from '../../engine/clients/asked-lists.js';
import { formatPlain } from '../../engine/content/format-plain.js';
import type { HistoryEvent, Plain } from '../../engine/index.js';

/** Returns the keys of an operation: its argument `key`, or those in the steps of a transaction. */
export function keyTextsOf(event: HistoryEvent): string[] {
  if (event.key !== undefined) return [textOf(event.key)];
  const steps: unknown = event.type === 'invoke' ? event.value : askedLists.get(event);
  return Array.isArray(steps) && steps.every(isStep) ? [...new Set(steps.map(([, key]) => textOf(key)))] : [];
}

/** A step is a function, a key and usually a value, as in `[append, x, 1]`. */
function isStep(item: unknown): item is readonly [string, unknown] {
  return Array.isArray(item) && (item.length === 2 || item.length === 3) && typeof item[0] === 'string';
}

function textOf(key: unknown): string {
  return typeof key === 'string' ? key : formatPlain(key as Plain);
}

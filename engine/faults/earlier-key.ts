/*
 * A fault's `target` was once called `whom`. Stored files and scenarios may have that key, and documented outputs keep
 * it. Both are converted at the boundary, so no other code knows the key.
 */

import { isRecord } from '../../base/objects.js';
import { isFaultKind } from './fault.js';

export const EARLIER_KEY = 'whom';

/** Converts a fault as it is loaded. Any other value stays as it is, and so does a fault with both keys. */
export function withTargetKey<Value>(value: Value): Value {
  return renamed(value, EARLIER_KEY, 'target') as Value;
}

/** Converts a fault for output. Any other value stays as it is. */
export function withEarlierKey<Value>(value: Value): Value {
  return renamed(value, 'target', EARLIER_KEY) as Value;
}

/** Converts the path of a setting, such as `faults.0.whom`. */
export function withTargetPath(path: string): string {
  return path.replace(/^(faults\.\d+\.)whom\b/, '$1target');
}

function renamed(value: unknown, from: string, to: string): unknown {
  if (!isRecord(value) || value[from] === undefined || value[to] !== undefined) return value;
  if (!isFaultKind(value['do'])) return value;
  const fields = Object.entries(value).filter(([key]) => key !== to);
  return Object.fromEntries(fields.map(([key, field]) => [key === from ? to : key, field]));
}

import { isObject } from '../../../../base/objects.js';
import { hasFields } from '../../../../engine/content/plain.js';
import { plainEquals, type Plain } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import type { Step } from '../record/run-record.js';

/** Returns the step that replied successfully to the request which `arrival` has received. */
export function acknowledgementOf({ event, received }: Step, steps: readonly Step[]): Step | undefined {
  if (event.name?.startsWith('request:') !== true) return undefined;
  const ref = valueAt(received?.body, ['ref']);
  return steps.find(({ sends }) =>
    sends.some(({ name, body }) => name === 'reply:ok' && valueAt(body, ['ref']) === ref),
  );
}

/** Returns the arguments of a step's request, if it has a `value` to write. */
export function writtenBy({ event, received }: Step): Plain {
  const args = event.name?.startsWith('request:') === true ? valueAt(received?.body, ['args']) : undefined;
  return hasFields(args) && args['value'] !== undefined ? args : undefined;
}

/** True if `part` occurs anywhere in a value. A record may have further fields there, such as the id of a command. */
export function contains(value: unknown, part: Plain): boolean {
  if (plainEquals(value, part)) return true;
  if (!isObject(value) || ArrayBuffer.isView(value)) return false;
  const fields = hasFields(part) ? Object.entries(part) : [];
  if (fields.length > 0 && fields.every(([key, field]) => plainEquals(fieldOf(value, key), field))) return true;
  const children = value instanceof Map ? [...value.values()] : Object.values(value);
  return children.some((child) => contains(child, part));
}

/** A Go struct has the argument `value` in a field `Value`. */
function fieldOf(record: object, name: string): unknown {
  return Reflect.get(record, name in record ? name : name.charAt(0).toUpperCase() + name.slice(1));
}

/** Returns the step of each node that first received a value. */
export function firstReceipts(value: Plain, steps: readonly Step[]): Step[] {
  const receipts = steps.filter(
    ({ received, sends }) => contains(received?.body, value) && !sends.some(({ name }) => name === 'reply:redirect'),
  );
  return Array.from(Map.groupBy(receipts, ({ event }) => event.node).values(), ([first]) => first!);
}

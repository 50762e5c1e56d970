import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { EVERYTHING, type AnyModel } from '../models/model.js';
import { ValueMap } from '../value-map.js';

/** A group of operations that can be checked independently. */
export interface Subhistory {
  readonly key: Value | undefined;
  readonly operations: Operation[];
}

/** Groups the operations that `wanted` accepts by key, in order of first appearance. */
export function partsOf(operations: readonly Operation[], wanted: (operation: Operation) => boolean): Subhistory[] {
  return groupedBy(operations, (operation) => operation.key, wanted);
}

/**
 * Splits the operations on one key into one group per value. This requires that the model declares values to be
 * independent and that every operation acts on exactly one value. Otherwise all operations stay in a single group.
 */
export function apart(model: AnyModel, { key, operations }: Subhistory): Subhistory[] {
  if (model.apart !== true) return [{ key, operations }];
  const about = (operation: Operation): Value | typeof EVERYTHING | undefined =>
    model.rule(operation.f)?.about?.(operation);
  const isAboutOne = (operation: Operation): boolean =>
    ![undefined, EVERYTHING].includes(about(operation) as undefined);
  if (!operations.every(isAboutOne)) return [{ key, operations }];
  return groupedBy(operations, (operation) => about(operation) as Value).map((part) => ({
    key,
    operations: part.operations,
  }));
}

function groupedBy(
  operations: readonly Operation[],
  value: (operation: Operation) => Value | undefined,
  wanted: (operation: Operation) => boolean = () => true,
): Subhistory[] {
  const groups = new ValueMap<Subhistory>();
  const parts: Subhistory[] = [];
  for (const operation of operations) {
    if (!wanted(operation)) continue;
    const key = value(operation);
    const group = groups.get(key);
    if (group !== undefined) group.operations.push(operation);
    else {
      const part = { key, operations: [operation] };
      groups.set(key, part);
      parts.push(part);
    }
  }
  return parts;
}

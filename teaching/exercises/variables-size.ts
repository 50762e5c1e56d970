import { StepNode } from '../../engine/nodes/step.js';
import type { NodeView } from '../../engine/index.js';
import { ModuleInstance, valueIfSet } from '../../harness/instances/module-instance.js';

/** The quotes and the separator of a value in JSON. */
const PUNCTUATION = 2;

const sizesWhenLoaded = new WeakMap<ModuleInstance['modules'], number>();

/**
 * Returns how much the variables of a node's modules have grown since they were loaded, roughly in characters of JSON.
 * Constants therefore cost nothing. The contents of a `WeakMap`, and of a closure that a handler creates, are unseen.
 */
export function growthOfVariables({ instance, durable, volatile }: NodeView<object>): number {
  if (!(instance instanceof ModuleInstance)) return 0;
  if (!sizesWhenLoaded.has(instance.modules)) sizesWhenLoaded.set(instance.modules, sizeOf(instance.reloaded(), []));
  return Math.max(0, sizeOf(instance, [durable, volatile]) - sizesWhenLoaded.get(instance.modules)!);
}

/** @param counted objects whose contents have been measured already */
function sizeOf(instance: ModuleInstance, counted: readonly object[]): number {
  const { variables, privateFields, globals, nodeProperties, imported } = instance;
  const seen = new Set<unknown>(imported);
  const sizeFrom = (roots: readonly unknown[]): number => {
    const open = [...roots];
    let size = 0;
    // The loop appends to `open`.
    for (const value of open) {
      if (value === undefined || seen.has(value) || value instanceof StepNode) continue;
      const isObject = Object(value) === value;
      size += PUNCTUATION + (isObject ? 0 : String(value as string).length);
      if (!isObject) continue;
      seen.add(value);
      for (const part of partsOf(value!)) open.push(part);
      for (const read of privateFields) open.push(read(value!));
    }
    return size;
  };
  sizeFrom(counted);
  return sizeFrom([globals, nodeProperties, ...variables.map(valueIfSet)]);
}

function partsOf(value: object): Iterable<unknown> {
  if (value instanceof Map) return [...(value as Map<unknown, unknown>)].flat();
  if (value instanceof Set || Array.isArray(value)) return value as Iterable<unknown>;
  // Descriptors run none of the student's getters.
  const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
  return fields.flatMap(([key, field]): unknown[] => (field.enumerable === true ? [key, field.value] : []));
}

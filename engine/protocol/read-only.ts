import type { DeepReadonly } from './shape.js';

/** @deprecated Returns its argument. Read the state directly. */
export function readOnly<T>(part: T): DeepReadonly<T> {
  return part as DeepReadonly<T>;
}

/** @deprecated Use `list[index]`. */
export function readItem<T>(
  list: readonly T[] | DeepReadonly<readonly T[]>,
  index: number,
): DeepReadonly<T> | undefined {
  return list[index] as DeepReadonly<T> | undefined;
}

/** @deprecated Use `record[key]`. */
export function readEntry<T>(
  record: Readonly<Record<string, T>> | DeepReadonly<Record<string, T>>,
  key: string,
): DeepReadonly<T> | undefined {
  return record[key] as DeepReadonly<T> | undefined;
}

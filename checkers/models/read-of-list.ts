import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';

/** Removes the values rejected by `isThere` from the result of a list read. */
export function readOfList(operation: Operation, isThere: (value: Value) => boolean): Operation {
  const { output } = operation;
  return Array.isArray(output) ? { ...operation, output: output.filter((value: Value) => isThere(value)) } : operation;
}

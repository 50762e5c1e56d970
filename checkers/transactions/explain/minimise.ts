import type { Value } from '../../../engine/history.js';
import { ValueMap } from '../../value-map.js';
import { listOf, type MicroOperation, type Transaction, type TransactionKind } from '../transaction.js';

/**
 * Returns the sub-history with only the kept transactions. Reads of a removed register write are dropped, and removed
 * appends are deleted from the lists that were read. Any commit order for the full history is also valid for the
 * sub-history, so if the sub-history has no commit order, neither does the full history.
 */
export function partOf(all: readonly Transaction[], kept: readonly number[], kind: TransactionKind): Transaction[] {
  const part = kept.map((t) => all[t] as Transaction);
  const gone = new ValueMap<ValueMap<true>>();
  const isKept = new Set(part);
  for (const transaction of all) {
    if (isKept.has(transaction)) continue;
    for (const { f, key, value } of transaction.operations) {
      if (f === 'r') continue;
      const values = gone.get(key) ?? new ValueMap<true>();
      gone.set(key, values);
      values.set(value, true);
    }
  }
  const isGone = (key: Value, value: Value): boolean => gone.get(key)?.get(value) === true;
  const without = (operation: MicroOperation): MicroOperation[] => {
    const { f, key, value } = operation;
    if (f !== 'r' || value === null) return [operation];
    if (kind === 'rw-register') return isGone(key, value) ? [] : [operation];
    return [{ f, key, value: listOf(value).filter((one) => !isGone(key, one)) }];
  };
  return part.map((transaction) => ({ ...transaction, operations: transaction.operations.flatMap(without) }));
}

/** Removes as many transactions as possible, in chunks of decreasing size, while the rest still violates the level. */
export function minimisePart(
  start: readonly number[],
  isBroken: (kept: readonly number[]) => boolean,
): readonly number[] {
  let kept = start;
  for (let before = Infinity; kept.length < before;) {
    before = kept.length;
    for (let chunk = Math.ceil(kept.length / 2); chunk >= 1; chunk = Math.floor(chunk / 2)) {
      for (let end = kept.length; end > 0; end -= chunk) {
        const from = Math.max(0, end - chunk);
        const smaller = kept.filter((_, i) => i < from || i >= end);
        if (isBroken(smaller)) kept = smaller;
      }
    }
  }
  return kept;
}

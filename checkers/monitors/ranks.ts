import type { Operation } from '../history/operation.js';
import type { MonitorVerdict } from '../models/model.js';
import { sortedBy } from './sorted-by.js';

/**
 * Checks operations that must take effect in order of rank. Operations of equal rank may take effect in any order. The
 * history is not linearizable if an operation returned before an operation of lower rank was invoked.
 *
 * @param reason the operations from which the ranks were derived. They are added to any counterexample.
 */
export function inOrderOfRanks(
  operations: readonly Operation[],
  rank: readonly number[],
  returned: (operation: Operation) => number,
  reason: readonly Operation[],
): MonitorVerdict {
  const order: Operation[] = [];
  let latest: Operation | undefined;
  // The first operation with a higher rank than `latest`. The counterexample may need this operation to prove that the
  // ranks differ. For example, it may be a read that saw `latest` but not a later update.
  let behind: Operation | undefined;
  let highest = -1;
  // The most recently invoked operation of the current rank. It constrains only operations of higher ranks.
  let latestOfRank: Operation | undefined;
  for (const i of sortedBy(operations.length, (index) => rank[index] as number)) {
    const operation = operations[i] as Operation;
    if ((rank[i] as number) > highest) {
      highest = rank[i] as number;
      if (latestOfRank !== undefined && latestOfRank.call > (latest?.call ?? -1)) {
        latest = latestOfRank;
        behind = operation;
      }
      latestOfRank = undefined;
    }
    if (latest !== undefined && returned(operation) < latest.call) {
      return { verdict: 'violation', part: [...new Set([operation, latest, behind as Operation, ...reason])] };
    }
    if (operation.call > (latestOfRank?.call ?? -1)) latestOfRank = operation;
    order.push(operation);
  }
  return { verdict: 'ok', order };
}

import type { BudgetMeter } from '../../budget.js';
import type { Operation } from '../../history/operation.js';
import { counts, describe, isPure, type AnyModel } from '../../models/model.js';
import { shownOperation, type LevelEvidence } from '../evidence.js';
import { eachChunk } from '../minimise.js';
import { sequentialOrder } from './sequential.js';

const STEPS_MAX = 200_000;
const CHECKS_MAX = 200;

/**
 * Finds a small sub-history that is not sequentially consistent. This works for any model, because it removes only
 * whole keys and read-only operations. Removing those cannot affect the results of the remaining operations, so a
 * violation in the sub-history is also a violation in the full history.
 *
 * @param all operations that have no valid order. If a single key is enough to show the violation, this contains only
 *   the operations on that key.
 */
export function minimiseUnorderable(model: AnyModel, all: readonly Operation[], meter: BudgetMeter): LevelEvidence {
  let judged = 0;
  const isBroken = (part: readonly Operation[]): boolean => {
    if (judged++ >= CHECKS_MAX) return false;
    return sequentialOrder(model, part, { meter: meter.part({ steps: STEPS_MAX }) }).verdict === 'violation';
  };
  const isRead = (operation: Operation): boolean => isPure(model, operation);
  let part = all.filter((one) => counts(model, one) && !(one.outcome === 'unknown' && isRead(one)));
  eachChunk(
    () => part.filter(isRead),
    (reads) => {
      const smaller = part.filter((operation) => !reads.has(operation));
      if (isBroken(smaller)) part = smaller;
    },
  );
  return {
    pattern: 'NoOrder',
    says: `no order of these ${part.length} operations respects every client's session order and produces these results`,
    operations: part.map((operation) => shownOperation(operation, describe(model, operation))),
    steps: [],
    minimal: false,
  };
}

import type { BudgetMeter } from '../../budget.js';
import type { Operation } from '../../history/operation.js';
import { counts, isPure, type AnyModel } from '../../models/model.js';
import { canonical } from '../../values.js';
import { SequentialSearch, type TotalOrderResult } from './sequential-search.js';

export interface SequentialOptions {
  readonly meter: BudgetMeter;
  /** Maps an operation's `id` to the ids of operations known to precede it. */
  readonly after?: ReadonlyMap<number, readonly number[]> | undefined;
}

/**
 * Searches for a total order of all operations that respects session order and is legal for the model. This is
 * NP-complete in general (Gibbons and Korach, 1997).
 *
 * Each key is first searched separately, starting with the key that has the fewest operations. This is much faster, and
 * if any key has no valid order, neither does the whole history. However, the history can be invalid even when every
 * key is valid, so the whole history is searched if no key fails. At least half of the step budget is reserved for that
 * search.
 */
export function sequentialOrder(
  model: AnyModel,
  all: readonly Operation[],
  options: SequentialOptions,
): TotalOrderResult {
  const { meter, after } = options;
  const required = all.filter((one) => counts(model, one) && !(one.outcome === 'unknown' && isPure(model, one)));
  const parts = groupByKey(required);
  if (parts.length > 1) {
    const forKeys = meter.part({ steps: Math.floor(meter.left / 2) });
    for (const [i, part] of parts.entries()) {
      const share = forKeys.part({ steps: Math.floor(forKeys.left / (parts.length - i)) });
      const outcome = new SequentialSearch(model, part, share, after).run();
      share.release();
      if (outcome.verdict === 'violation') return outcome;
    }
  }
  const whole = meter.part();
  const outcome = new SequentialSearch(model, required, whole, after).run();
  whole.release();
  return outcome;
}

/** Groups the operations by key, smallest group first. */
function groupByKey(all: readonly Operation[]): Operation[][] {
  return [...Map.groupBy(all, (operation) => canonical(operation.key)).values()].sort((a, b) => a.length - b.length);
}

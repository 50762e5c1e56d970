import type { History } from '../../../engine/history.js';
import type { BudgetMeter, Exhausted } from '../../budget.js';
import { pairingOf, type Operation } from '../../history/operation.js';
import { Race, TURN_STEPS } from '../../linearizability/race.js';
import { modelFrom, isPure, type AnyModel, type OperationRule } from '../../models/model.js';
import { omittableOperations } from '../../models/omittable.js';
import { stepsOf, stepwise } from '../../models/steps.js';

/** The history position at which each abandoned operation ended with `info`, by the operation's `id`. */
export type Deadlines = ReadonlyMap<number, number>;

const ABANDONED = ' (abandoned)';

/** Returns the deadlines of a history. An operation that is still pending when the history ends has none. */
export function deadlinesOf(history: History): Deadlines {
  const deadlines = new Map<number, number>();
  pairingOf(history, {
    ended(_operation, _call, invocation, at, end) {
      if (end.type === 'info') deadlines.set(invocation.index, at);
    },
  });
  return deadlines;
}

/** True if no operation in this order comes after one that was invoked past its deadline. */
export function meetsDeadlines(order: readonly Operation[], deadlines: Deadlines): boolean {
  let latestCall = -1;
  return order.every(({ id, call }) => {
    latestCall = Math.max(latestCall, call);
    return latestCall < (deadlines.get(id) ?? Infinity);
  });
}

/**
 * Searches for a linearization of one key's operations that meets the deadlines. This reduces to linearizability: an
 * abandoned operation becomes a completed one, which returns at its deadline and may leave the state unchanged.
 */
export function searchWithDeadlines(
  model: AnyModel,
  operations: readonly Operation[],
  deadlines: Deadlines,
  meter: BudgetMeter,
): 'ok' | 'violation' | Exhausted {
  const exhausted = meter.take(operations.length);
  if (exhausted !== undefined) return exhausted;
  const steps = stepsOf(model, withoutUnobserved(model, operations)).map((step): Operation => {
    const deadline = deadlines.get(step.id);
    return deadline === undefined ? step : { ...step, f: step.f + ABANDONED, outcome: 'ok', return: deadline };
  });
  const race = new Race(withAbandonedRules(stepwise(model)), steps, Infinity, meter.memory);
  let outcome: ReturnType<Race['run']> | Exhausted = 'running';
  while (outcome === 'running') {
    const before = race.steps;
    outcome = meter.out ?? race.run(Math.min(TURN_STEPS, meter.left));
    meter.spend(race.steps - before);
  }
  race.release();
  return outcome;
}

/** Drops the indeterminate operations that no result depends on, since they might as well never take effect. */
function withoutUnobserved(model: AnyModel, operations: readonly Operation[]): readonly Operation[] {
  const completed = operations.filter(({ outcome }) => outcome !== 'unknown');
  const indeterminate = operations.filter(({ outcome }) => outcome === 'unknown');
  const unobserved = omittableOperations(model, completed, indeterminate);
  return operations.filter((one) => !unobserved.has(one) && !(one.outcome === 'unknown' && isPure(model, one)));
}

/** The model's monitors and its look-ahead are left out, because they do not know the added rules. */
function withAbandonedRules(model: AnyModel): AnyModel {
  const operations: Record<string, OperationRule<unknown>> = { ...model.operations };
  for (const [name, rule] of Object.entries(model.operations)) {
    operations[name + ABANDONED] = {
      also: (rule.also ?? []).map((alias) => alias + ABANDONED),
      step(state, one) {
        const original: Operation = { ...one, f: one.f.slice(0, -ABANDONED.length), outcome: 'unknown' };
        return [state, ...rule.step(state, original)];
      },
    };
  }
  const { name, summary, init, identity, tellsOperationsApart, definedBy } = model;
  return modelFrom({
    name,
    summary,
    init,
    operations,
    tellsOperationsApart,
    ...(definedBy !== undefined && { definedBy }),
    ...(identity !== undefined && { identity }),
  });
}

import type { History } from '../../engine/history.js';
import { operationsOf, type AnyModel, type Operation } from '../../checkers/index.js';

/**
 * Decides linearizability by brute force, directly from the definition. It tries every order of the completed
 * operations combined with every subset of the indeterminate operations, without splitting the history by key. It is
 * only practical for a handful of operations.
 */
export function linearizableByDefinition(history: History, model: AnyModel): boolean {
  const operations = operationsOf(history).filter((operation) => {
    return operation.outcome !== 'failed' || model.rule(operation.f)?.observed?.(operation) === true;
  });
  return fitsByDefinition(model, operations);
}

/** An operation cannot take effect after one that was invoked past its `deadline`, a position in the history. */
type Abandonable = Operation & { readonly deadline?: number };

/** Like `linearizableByDefinition`, for a list of operations. */
export function fitsByDefinition(model: AnyModel, operations: readonly Abandonable[]): boolean {
  return fits(model, operations, new Map());
}

function fits(
  model: AnyModel,
  rest: readonly Abandonable[],
  states: ReadonlyMap<unknown, unknown>,
  begun: ReadonlySet<Operation> = new Set(),
): boolean {
  if (rest.every((operation) => operation.return === Infinity)) return true;
  return rest.some((operation) => {
    if (rest.some((other) => other.return < operation.call)) return false;
    const state: unknown = states.has(operation.key) ? states.get(operation.key) : model.init(operation.key);
    const rule = model.rule(operation.f);
    const begins = rule?.begin !== undefined && !begun.has(operation);
    const inTime = rest.filter(({ deadline = Infinity }) => deadline > operation.call);
    const others = begins ? inTime : inTime.filter((other) => other !== operation);
    const next = (begins ? rule?.begin?.(state, operation) : rule?.step(state, operation)) ?? [];
    const now = begins ? new Set([...begun, operation]) : begun;
    return next.some((after) => fits(model, others, new Map(states).set(operation.key, after), now));
  });
}

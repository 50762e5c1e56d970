import type { Operation } from '../../../../../checkers/history/operation.js';
import { counts, identityOfState, isPure, type AnyModel } from '../../../../../checkers/models/model.js';
import { canonical, compareText } from '../../../../../checkers/values.js';

/**
 * One way to order the operations so far. The effect of an open operation may depend on its result, so everything from
 * the first open operation onwards is kept as a list, and the operations before it only as the object's state.
 */
interface Order {
  readonly state: unknown;
  /** For a user's model, which may observe shared objects. The hash of an explored state does not show those. */
  readonly identity?: string;
  readonly tail: readonly Operation[];
  /** The ids of the abandoned operations that `state` includes. */
  readonly absorbed: readonly number[];
}

/** All that the future needs to know about the history of one object. It is immutable. */
export interface Linearizations {
  /** The operations that are waiting for a result. */
  readonly open: readonly Operation[];
  /** The operations whose clients have given up. They may take effect at any later time. */
  readonly abandoned: readonly Operation[];
  /** Empty if the history is not linearizable. */
  readonly orders: readonly Order[];
}

/** The id of every operation whose result is known. */
const COMPLETED = -1;

export function emptyHistory(state: unknown): Linearizations {
  return { open: [], abandoned: [], orders: [{ state, tail: [], absorbed: [] }] };
}

export function afterInvocation(before: Linearizations, operation: Operation): Linearizations {
  return { ...before, open: [...before.open, operation].sort((a, b) => a.id - b.id) };
}

/** Keeps the orders that agree with the outcome of an open operation. */
export function afterCompletion(model: AnyModel, before: Linearizations, operation: Operation): Linearizations {
  const open = before.open.filter(({ id }) => id !== operation.id);
  const isUnknown = operation.outcome === 'unknown';
  const hasNoEffect = isUnknown ? isPure(model, operation) : !counts(model, operation);
  const abandoned = isUnknown && !hasNoEffect ? [...before.abandoned, operation] : before.abandoned;
  const others = [...open, ...before.abandoned];
  // A process uses its id again for its next operation, while this one may still wait in a tail.
  const ended = isUnknown ? operation : { ...operation, id: COMPLETED };
  const distinct = new Map<string, Order>();
  for (const order of before.orders) {
    const at = order.tail.findIndex(({ id }) => id === operation.id);
    let tails: (readonly Operation[])[];
    if (at >= 0) tails = hasNoEffect ? [] : [order.tail.with(at, ended)];
    else if (hasNoEffect || isUnknown) tails = [order.tail];
    else {
      const unused = others.filter(
        ({ id }) => !order.absorbed.includes(id) && !order.tail.some((one) => one.id === id),
      );
      tails = arrangements(unused).map((earlier) => [...order.tail, ...earlier, ended]);
    }
    for (const tail of tails)
      for (const next of advance(model, { ...order, tail }, open)) distinct.set(...identified(model, next));
  }
  const orders = [...distinct].sort(([a], [b]) => compareText(a, b)).map(([, order]) => order);
  return { open, abandoned, orders };
}

function identified(model: AnyModel, order: Order): [name: string, Order] {
  if (model.definedBy === undefined) return [canonical(order), order];
  const identity = identityOfState(model, order.state);
  return [canonical([identity, order.tail, order.absorbed]), { ...order, identity }];
}

/** Applies the operations before the first open one to the state, and drops the order if its tail is impossible. */
function advance(model: AnyModel, { state, tail, absorbed }: Order, open: readonly Operation[]): Order[] {
  const [first, ...rest] = tail;
  if (first === undefined || open.some(({ id }) => id === first.id))
    return isPossible(model, state, tail) ? [{ state, tail, absorbed }] : [];
  const ids = first.outcome === 'unknown' ? [...absorbed, first.id].sort((a, b) => a - b) : absorbed;
  return successors(model, state, first).flatMap((next) =>
    advance(model, { state: next, tail: rest, absorbed: ids }, open),
  );
}

function isPossible(model: AnyModel, state: unknown, [first, ...rest]: readonly Operation[]): boolean {
  if (first === undefined) return true;
  // An open operation may turn out to be a refusal, such as a compare-and-set that found another value.
  const states = [...successors(model, state, first), ...(first.outcome === 'unknown' ? [state] : [])];
  return states.some((next) => isPossible(model, next, rest));
}

function successors(model: AnyModel, state: unknown, operation: Operation): readonly unknown[] {
  if (operation.outcome === 'unknown' && isPure(model, operation)) return [state];
  return model.rule(operation.f)!.step(state, operation);
}

/** Returns every order of every subset. */
function arrangements(operations: readonly Operation[]): Operation[][] {
  const longer = operations.flatMap((first, i) =>
    arrangements(operations.toSpliced(i, 1)).map((rest) => [first, ...rest]),
  );
  return [[], ...longer];
}

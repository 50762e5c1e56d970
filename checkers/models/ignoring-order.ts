import { isObject } from '../../base/objects.js';
import { DEFAULT_BUDGET, type Budget } from '../budget.js';
import type { Verdict } from '../linearizability/verdict.js';
import { compareText } from '../values.js';
import { copyState } from './copy-state.js';
import { isPure, modelFrom, type AnyModel, type OperationRule } from './model.js';
import { stateText, UncopyablePart, type Reordering } from './state-text.js';

/*
 * The order of a collection is part of a state, which is costly for a machine that never uses it. If 50 pairs of
 * overlapping requests each add two members to a set, there are 2⁵⁰ states, and no search could prove a violation.
 */

interface SearchOptions {
  readonly budget?: Partial<Budget>;
  readonly evidence?: boolean;
}

/** The budget of the first search. It suffices for a short history, and for most that are linearizable. */
const FIRST_BUDGET = { steps: 2_000, stepsPerEvent: 10, memoryBytes: 1_000_000, memoryBytesPerEvent: 2_000 };

const sorted: Reordering = (keys) => keys.sort((a, b) => compareText(String(a), String(b)));
const OTHER_ORDERS: readonly Reordering[] = [(keys) => keys.reverse(), (keys) => [...keys.splice(1), ...keys]];

/** Ends a search whose machine has turned out to depend on the order of a collection. */
class OrderMatters extends Error {}

/**
 * Runs a check. If a machine has too many states that differ only in the order of their collections, the check treats
 * those as one. It then also runs every step with another order, and starts again if that changes a reply or an effect.
 *
 * @param events the length of the history
 */
export function withFewestStates<Options extends SearchOptions, Result extends { readonly verdict: Verdict }>(
  model: AnyModel,
  events: number,
  options: Options,
  check: (model: AnyModel, options: Options) => Result,
): Result {
  if (model.definedBy !== 'requests') return check(model, options);
  const states: unknown[] = [];
  const budget = firstBudget(events, options.budget);
  const first = check(collecting(model, states), { ...options, budget, evidence: false });
  if (first.verdict === 'ok' || (first.verdict === 'violation' && options.evidence === false)) return first;
  if (first.verdict === 'violation' || !someDifferOnlyInOrder(states)) return check(model, options);
  return unlessOrderMatters(model, (blind) => check(blind, options)) ?? check(model, options);
}

/** Runs a check that treats a machine's states as equal if they differ only in order. Returns undefined if they are not. */
export function unlessOrderMatters<Result>(model: AnyModel, check: (model: AnyModel) => Result): Result | undefined {
  const rules = Object.entries(model.operations).map(([f, rule]) => [f, withOtherOrders(model, rule)] as const);
  try {
    return check(modelFrom({ ...model, identity: unorderedText, operations: Object.fromEntries(rules) }));
  } catch (error) {
    // The exact search says where a state is not plain data.
    if (error instanceof OrderMatters || error instanceof UncopyablePart) return undefined;
    throw error;
  }
}

function firstBudget(events: number, given: Partial<Budget> | undefined): Budget {
  const { steps, memoryBytes } = { ...DEFAULT_BUDGET, ...given };
  return {
    steps: Math.min(steps, FIRST_BUDGET.steps + FIRST_BUDGET.stepsPerEvent * events),
    memoryBytes: Math.min(memoryBytes, FIRST_BUDGET.memoryBytes + FIRST_BUDGET.memoryBytesPerEvent * events),
  };
}

function collecting(model: AnyModel, states: unknown[]): AnyModel {
  const known = new Set<string | number>();
  return {
    ...model,
    identity(state) {
      const identity = model.identity!(state);
      if (!known.has(identity)) states.push(state);
      known.add(identity);
      return identity;
    },
  };
}

function someDifferOnlyInOrder(distinct: readonly unknown[]): boolean {
  const texts = new Set<string>();
  return distinct.some((state, i) => texts.add(unorderedText(state)).size <= i);
}

const unorderedTexts = new WeakMap<object, string>();

function unorderedText(state: unknown): string {
  if (!isObject(state)) return stateText(state);
  if (!unorderedTexts.has(state)) unorderedTexts.set(state, stateText(state, sorted));
  return unorderedTexts.get(state)!;
}

function withOtherOrders(model: AnyModel, rule: OperationRule<unknown>): OperationRule<unknown> {
  let steps = 0;
  return {
    ...rule,
    step(state, operation) {
      const next = copyState(state);
      const otherNext = copyState(state, OTHER_ORDERS[steps++ % OTHER_ORDERS.length]);
      const { answer, isLegal } = rule.execute!(next, operation);
      if (rule.execute!(otherNext, operation).answer !== answer) throw new OrderMatters();
      if (!isLegal) return [];
      if (unorderedText(otherNext) !== unorderedText(next)) throw new OrderMatters();
      // The exact step refuses a read that changes the state.
      return isPure(model, operation) ? rule.step(state, operation) : [next];
    },
  };
}

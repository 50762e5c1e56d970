import type { History, HistoryEvent, ProcessId } from '../../engine/history.js';
import { MemoryBudget, type Budget } from '../budget.js';
import { operationsOf, type Operation } from '../history/operation.js';
import { historyForMachine } from '../models/history-for.js';
import { assertKnownOperations, counts, isPure, type AnyModel } from '../models/model.js';
import { withRealOperations } from '../models/own-steps.js';
import { orderFault } from './certificate.js';
import { partsOf } from './parts.js';
import { problemOf } from './problem.js';
import { LinearizationSearch } from './search.js';
import type { KeyVerdict, LinearizabilityResult } from './verdict.js';

/** A wrong order could make a nondeterministic model try every path. */
const CONFIRM_STEPS = 20_000;
const CONFIRM_STEPS_PER_OPERATION = 10;

/**
 * Returns the result `ok` if an order is a linearization of the history, and otherwise undefined.
 *
 * @param order the ids of the operations. Only the order within each key matters.
 */
export function confirmOrder(
  history: History,
  model: AnyModel,
  order: readonly number[],
): LinearizabilityResult | undefined {
  const all = operationsOf(history);
  assertKnownOperations(model, all);
  const parts = partsOf(all, (operation) => counts(model, operation));
  const linearisations = parts.map((): number[] => []);
  const ofOperation = new Map(parts.flatMap(({ operations }, i) => operations.map(({ id }) => [id, i] as const)));
  for (const id of order) linearisations[ofOperation.get(id) ?? -1]?.push(id);
  const keys = parts.map(({ key, operations }, i): KeyVerdict => {
    return { key, operations: operations.length, verdict: 'ok', linearisation: linearisations[i]! };
  });
  const hasFault = keys.some((key, i) => {
    const stepsMax = CONFIRM_STEPS + CONFIRM_STEPS_PER_OPERATION * key.operations;
    return orderFault(model, parts[i]!.operations, key, stepsMax) !== undefined;
  });
  if (hasFault) return undefined;
  return {
    verdict: 'ok',
    consistency: 'linearizable',
    model: model.name,
    operations: ofOperation.size,
    keys,
    steps: order.length,
    memoryBytes: 0,
  };
}

/**
 * Tries the order of the invocations, and then that of the completions. This takes linear time, whereas a search keeps a
 * copy of every state.
 *
 * @returns the ids of the operations, or undefined if neither order is a linearization
 */
export function orderOfEvents(history: History, model: AnyModel): number[] | undefined {
  const viewed = historyForMachine(model, history);
  const operations = withDeadlines(viewed).filter((one) => one.outcome !== 'unknown' || !isPure(model, one));
  const byCompletion = operations.toSorted((a, b) => a.return - b.return || a.call - b.call);
  return [operations, byCompletion]
    .map((order) => order.map(({ id }) => id))
    .find((order) => confirmOrder(viewed, model, order) !== undefined);
}

/**
 * Searches for a linearization in which each operation with an unknown outcome takes effect before its `info` event, or
 * never. That is a guess, so a failure proves nothing. But such an operation no longer overlaps all later ones, and the
 * search, which tries operations in the order of their invocations, tries it at once instead of last.
 *
 * @returns the ids of the operations, or undefined if no order was found within the budget
 */
export function orderBeforeDeadlines(history: History, model: AnyModel, budget: Budget): number[] | undefined {
  const all = withDeadlines(historyForMachine(model, history));
  assertKnownOperations(model, all);
  return withRealOperations(model, (watched) => {
    const order: number[] = [];
    let stepsLeft = budget.steps;
    for (const { operations } of partsOf(all, (operation) => counts(model, operation))) {
      const memory = new MemoryBudget(budget.memoryBytes);
      const search = new LinearizationSearch(problemOf(watched, operations), memory, undefined, false);
      if (search.run(stepsLeft) !== 'ok') return undefined;
      stepsLeft -= search.steps;
      for (const { id } of search.order().operations) order.push(id);
    }
    return order;
  });
}

function withDeadlines(history: History): Operation[] {
  const deadlines = new Map<ProcessId, number>();
  history.forEach(({ type, process }: HistoryEvent, at) => type === 'info' && deadlines.set(process, at));
  return operationsOf(history).map((operation) =>
    operation.outcome === 'unknown'
      ? { ...operation, return: deadlines.get(operation.process) ?? Infinity }
      : operation,
  );
}

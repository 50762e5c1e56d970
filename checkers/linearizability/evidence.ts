import type { Operation } from '../history/operation.js';
import { describe, identityOfState, type AnyModel } from '../models/model.js';
import { stepwise } from '../models/steps.js';
import { canonical, showValue } from '../values.js';
import { MemoryBudget, MemoryShare, type BudgetMeter } from '../budget.js';
import { calledBefore, claimOf, fitsNowhere, minimiseClaim, Trial, type Claim } from './minimise.js';
import { possibleStates } from './possible-states.js';
import { problemOf, PROBLEM_BYTES_PER_OPERATION } from './problem.js';
import { LinearizationSearch, type PartialOrder } from './search.js';
import type { Evidence, ShownOperation } from './verdict.js';
import { describeViolation } from './describe-violation.js';

const LONGEST_SHOWN = 3;
const EXPLAIN_STEPS_MAX = 10_000;
const EXPLAIN_BYTES_MAX = 4 * 1024 * 1024;

export interface Violated {
  readonly model: AnyModel;
  /** The operations of one key, known not to be linearizable. */
  readonly operations: readonly Operation[];
  /** A non-linearizable subset of the operations. Only set if a specialized checker (a monitor) found the violation. */
  readonly part: readonly Operation[] | undefined;
  /** The operation that cannot be linearized, if the `Frontier` algorithm found the violation. */
  readonly failing: Operation | undefined;
  /** The failed operations of all keys. */
  readonly failed: readonly Operation[];
  /** The budget left over after the verdict was reached. If it is too small, the counterexample is not minimized. */
  readonly meter: BudgetMeter;
  readonly shouldStop: (() => boolean) | undefined;
}

/** Finds a small non-linearizable subset of a key's operations and explains the violation. */
export function explain(violated: Violated): Evidence {
  const { model, operations, meter } = violated;
  const trial = new Trial(model, operations, meter, violated.shouldStop);
  const { claim, failing } = firstClaim(trial, violated);
  const cut = failing.return;
  const { part, free, minimal } = minimiseClaim(trial, claim, failing);
  const checked = trial.asChecked({ part, free }, cut);
  const longest = longestOrders(model, checked, cut, free.length > 0, meter);
  const key = canonical(failing.key);
  const aborted = violated.failed.filter((operation) => canonical(operation.key) === key);
  const { show = showValue } = stepwise(model);
  const states = (): unknown[] => possibleStates(model, checked, failing);
  const fitsWith = (failed: Operation): boolean => {
    const unknown: Operation = {
      ...failed,
      outcome: 'unknown',
      error: undefined,
      return: Infinity,
      returnedAt: undefined,
    };
    const others = calledBefore(operations, cut).filter(({ id }) => id !== failed.id);
    const problem = problemOf(
      model,
      [...others, unknown].sort((a, b) => a.call - b.call),
      cut,
    );
    return new LinearizationSearch(problem, new MemoryBudget(EXPLAIN_BYTES_MAX)).run(EXPLAIN_STEPS_MAX) === 'ok';
  };
  return {
    fitsNowhere: failing.id,
    why: describeViolation({ model, failing, part, all: operations, aborted, states, longest, show, fitsWith }),
    cut,
    part: part.map((operation) => shownOperation(model, operation, cut)),
    free: free.map((operation) => ({ id: operation.id, text: describe(model, operation) })),
    minimal,
    longest: longest.map((order) => ({ order: order.operations.map((o) => o.id), state: show(order.state) })),
  };
}

/**
 * Finds the first operation whose return makes the history non-linearizable. Also returns an initial counterexample,
 * which is shrunk later.
 */
function firstClaim(trial: Trial, { operations, part, failing }: Violated): { claim: Claim; failing: Operation } {
  const first =
    failing ?? (part === undefined || canBeCut(trial, operations) ? fitsNowhere(trial, operations) : undefined);
  if (first !== undefined) {
    const before = calledBefore(operations, first.return);
    const found = trial.byMonitor(before, first.return);
    const small = found?.verdict === 'violation' ? found.part : before;
    return { claim: confirmed(trial, [...new Set([...small, first])], operations, first.return), failing: first };
  }
  // Start from the monitor's counterexample for the whole history, and locate the failing operation within it.
  const claim = confirmed(trial, part ?? operations, operations, Infinity);
  const { id } = fitsNowhere(trial, trial.asChecked(claim, Infinity));
  const last = claim.part.find((operation) => operation.id === id) as Operation;
  const before = calledBefore(claim.part, last.return);
  return { claim: confirmed(trial, before, operations, last.return), failing: last };
}

/**
 * Returns `part` as a candidate counterexample if it is a violation on its own. Otherwise falls back to all operations
 * invoked before history position `cut`.
 */
function confirmed(trial: Trial, part: readonly Operation[], operations: readonly Operation[], cut: number): Claim {
  const before = calledBefore(operations, cut);
  const claim = claimOf(trial.model, part, before);
  const isViolated = part.length === before.length || trial.violated(claim, cut) === true;
  return isViolated ? claim : { part: before, free: [] };
}

/**
 * True if a specialized checker (a monitor) can also decide prefixes of the history. This is a heuristic: the only
 * prefix tried is the first half of the history.
 */
function canBeCut(trial: Trial, operations: readonly Operation[]): boolean {
  const returns = operations.filter((operation) => operation.return !== Infinity).map((operation) => operation.return);
  const middle = returns.sort((a, b) => a - b)[returns.length >>> 1] ?? 0;
  return trial.byMonitor(calledBefore(operations, middle), middle) !== undefined;
}

/** Finds the longest legal orders of the operations, keeping one order for each final state. */
function longestOrders(
  model: AnyModel,
  operations: readonly Operation[],
  cut: number,
  lookAhead: boolean,
  whole: BudgetMeter,
): PartialOrder[] {
  const meter = whole.part({ steps: EXPLAIN_STEPS_MAX });
  const tablesBytes = operations.length * PROBLEM_BYTES_PER_OPERATION;
  if (meter.take(operations.length, tablesBytes) !== undefined) return [];
  const memory = new MemoryShare(meter.memory);
  const problem = problemOf(model, operations, cut);
  const byState = new Map<string, PartialOrder>();
  const noteStuck = (at: number, order: () => PartialOrder): void => {
    if (at !== cut) return;
    const found = order();
    const state = identityOfState(problem.model, found.state);
    if ((byState.get(state)?.operations.length ?? -1) < found.operations.length) byState.set(state, found);
  };
  const search = new LinearizationSearch(problem, memory, noteStuck, lookAhead);
  search.run(meter.left);
  meter.spend(search.steps);
  memory.release();
  meter.memory.give(tablesBytes);
  return [...byState.values()].sort((a, b) => b.operations.length - a.operations.length).slice(0, LONGEST_SHOWN);
}

/** Returns an operation as evidence shows it, at the history position `cut`. */
export function shownOperation(model: AnyModel | undefined, operation: Operation, cut: number): ShownOperation {
  const open = operation.return > cut && operation.return !== Infinity;
  return {
    id: operation.id,
    process: operation.process,
    ...(operation.node !== undefined && { node: operation.node }),
    text: describe(model, operation),
    f: operation.f,
    input: operation.input,
    ...(operation.output !== undefined && { output: operation.output }),
    outcome: open ? 'open' : operation.outcome,
    call: operation.call,
    return: operation.return === Infinity ? null : operation.return,
    invokedAt: operation.invokedAt,
    returnedAt: operation.returnedAt ?? null,
  };
}

import { keyWithinGroup } from '../history/group-key.js';
import type { Operation } from '../history/operation.js';
import { copyOf } from '../history/plain-values.js';
import { showValue } from '../values.js';
import { copyState } from './copy-state.js';
import { describe, modelFrom, type AnyModel, type OperationRule } from './model.js';
import type { OwnCode } from './own-code.js';
import type { OwnStates } from './own-states.js';

/*
 * The searches share states between orders, and treat operations with the same name, input and result as one kind. These
 * safeguards let a user's `step` ignore both.
 */

type Step<State> = OperationRule<State>['step'];

/** The fields in which two operations of one kind differ. */
const INDIVIDUAL_FIELDS: ReadonlySet<unknown> = new Set<keyof Operation>([
  'id',
  'process',
  'node',
  'call',
  'return',
  'invokedAt',
  'returnedAt',
]);

/** The fields of an operation that may hold objects. */
const DATA_FIELDS: ReadonlySet<unknown> = new Set<keyof Operation>(['args', 'input', 'output']);

/** Gives the steps of a rule their own copies of the state and the operation, and reports the rule's mistakes. */
export function guarded<State>(
  code: OwnCode,
  states: OwnStates<State>,
  f: string,
  rule: OperationRule<State>,
): OperationRule<State> {
  if (typeof rule?.step !== 'function')
    throw new TypeError(`${code.name}: expected operations.${f} to be an object with a function step`);
  const declarations = Object.entries(rule).map(([name, value]: [string, unknown]) => [
    name,
    typeof value === 'function' ? code.guarded(`operations.${f}.${name}`, value.bind(rule) as () => unknown) : value,
  ]);
  const watched = (written: Step<State>): Step<State> =>
    states.constants.watching(checkedStep(code, f, written), (_, next) => next);
  const step = watched(rule.step.bind(rule));
  // A copy would hide a part of a state that it cannot preserve.
  const validated = (state: State): State => {
    states.functions.identity(state);
    return state;
  };
  const onCopy =
    (inPlace: Step<State>): Step<State> =>
    (state, operation) =>
      inPlace(copyState(state), operation).map(validated);
  return {
    ...(Object.fromEntries(declarations) as OperationRule<State>),
    step: onCopy(step),
    ...(rule.begin && { begin: onCopy(watched(rule.begin.bind(rule))) }),
    stepInPlace(state, operation) {
      states.forget(state);
      // Another state may be a constant of the model, which the next step must not change.
      return step(state, operation).map((next) => (next === state ? next : copyState(validated(next))));
    },
  };
}

function checkedStep<State>(code: OwnCode, f: string, step: Step<State>): Step<State> {
  const watched = code.watched(`the step ${f}`, step);
  return (state, operation) => {
    let next: unknown;
    try {
      next = watched(state, withOwnData(operation));
    } catch (thrown) {
      const hint = operation.outcome === 'unknown' ? 'An operation with an unknown outcome has no output.' : undefined;
      throw code.exception(thrown, `for ${describe(undefined, operation)}`, hint);
    }
    if (Array.isArray(next)) return next as State[];
    const returned = `the step of ${f} in ${code.name} returned ${next === undefined ? 'nothing' : showValue(next)}`;
    throw code.mistake(
      `${returned}; expected a list of the possible next states`,
      'Return [] if the operation is illegal.',
    );
  };
}

/** A step may change the data of its operation, or keep it in the state. A spread would count as reading every field. */
function withOwnData(operation: Operation): Operation {
  const copies: Partial<Record<keyof Operation, unknown>> = {};
  return new Proxy(operation, {
    get(_, field: keyof Operation) {
      if (field === 'key') return keyWithinGroup(operation.key);
      return DATA_FIELDS.has(field) ? (copies[field] ??= copyOf(operation[field])) : operation[field];
    },
  });
}

function withSteps<State>(rule: OperationRule<State>, wrap: (step: Step<State>) => Step<State>): OperationRule<State> {
  const { step, begin, stepInPlace } = rule;
  return {
    ...rule,
    step: wrap(step),
    ...(begin && { begin: wrap(begin) }),
    ...(stepInPlace && { stepInPlace: wrap(stepInPlace) }),
  };
}

/** Ends a check whose model has turned out to read an individual field. */
class OperationsDiffer extends Error {}

/**
 * Runs a check on the assumption that operations of one kind are interchangeable, which is much faster. If a `step`
 * then reads a field such as `process`, the check starts again without that assumption.
 */
export function withRealOperations<Result>(model: AnyModel, check: (model: AnyModel) => Result): Result {
  if (model.definedBy !== 'operations' || model.tellsOperationsApart !== undefined) return check(model);
  try {
    return check(
      watchingFields(model, () => {
        throw new OperationsDiffer();
      }),
    );
  } catch (error) {
    if (!(error instanceof OperationsDiffer)) throw error;
    return check({ ...model, tellsOperationsApart: true });
  }
}

/** Returns a model that reports, after each step, the individual fields that the step has read. */
export function watchingFields(model: AnyModel, report: (fields: readonly string[]) => void): AnyModel {
  const read: string[] = [];
  const handler: ProxyHandler<Operation> = {
    get(operation, field) {
      if (INDIVIDUAL_FIELDS.has(field)) read.push(field as string);
      return operation[field as keyof Operation];
    },
  };
  const watched =
    (step: Step<unknown>): Step<unknown> =>
    (state, operation) => {
      const next = step(state, new Proxy(operation, handler));
      if (read.length > 0) report(read.splice(0));
      return next;
    };
  const rules = Object.entries(model.operations).map(([f, rule]) => [f, withSteps(rule, watched)] as const);
  return modelFrom({ ...model, operations: Object.fromEntries(rules), tellsOperationsApart: false });
}

import type { Operation } from '../history/operation.js';
import { copyOf } from '../history/plain-values.js';
import { HistoryError } from '../history/well-formed.js';
import { showValue } from '../values.js';
import { describe, modelFrom, type AnyModel, type OperationRule } from './model.js';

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

/** Gives the steps of a rule their own copy of the state, and reports their mistakes with the operation. */
export function guarded<State>(name: string, f: string, rule: OperationRule<State>): OperationRule<State> {
  if (typeof rule?.step !== 'function')
    throw new TypeError(`model ${name}: expected operations.${f} to be an object with a function step`);
  return withSteps(rule, (step) => (state, operation) => {
    let next: unknown;
    try {
      next = step(copyOf(state), operation);
    } catch (thrown) {
      throw thrownByModel(name, operation, thrown, 'An operation with an unknown outcome has no output.');
    }
    if (Array.isArray(next)) return next as State[];
    const message = `the step of ${f} in model ${name} returned ${next === undefined ? 'nothing' : showValue(next)}`;
    throw modelError(
      operation,
      message,
      'a list of the possible next states',
      'Return [] if the operation is illegal.',
    );
  });
}

export function thrownByModel(name: string, operation: Operation, thrown: unknown, hint: string): HistoryError {
  const message = `model ${name} throws ${String(thrown)} for ${describe(undefined, operation)}`;
  return Object.assign(modelError(operation, message, 'a result in every state', hint), { cause: thrown });
}

function modelError({ call, id }: Operation, message: string, expected: string, hint: string): HistoryError {
  return new HistoryError([{ code: 'bad-input', at: call, index: id, message, expected, hint }]);
}

function withSteps<State>(rule: OperationRule<State>, wrap: (step: Step<State>) => Step<State>): OperationRule<State> {
  return { ...rule, step: wrap(rule.step.bind(rule)), ...(rule.begin && { begin: wrap(rule.begin.bind(rule)) }) };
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

import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { copyOf } from '../history/plain-values.js';
import { sameValue, showValue } from '../values.js';
import { identityOfState, modelFrom, type AnyModel, type OperationRule } from './model.js';
import { stateText } from './state-text.js';

/** The object's state, and the sorted ids of the operations that have begun but not ended. */
interface Underway {
  readonly begun: readonly number[];
  readonly state: unknown;
}

// The input of one step of a two-step operation. It consists of the id and the input of the whole operation.
type StepInput = readonly [id: number, input: Value];

/** The flaw of a counterexample whose steps have too many orders to try. */
export const TOO_LARGE = 'the evidence is too large';

const BEGINS = ' begins';
const ENDS = ' ends';

/** True if the model has interval-sequential operations. */
export function hasSpans({ operations }: AnyModel): boolean {
  return Object.values(operations).some((rule) => rule.begin !== undefined);
}

/**
 * Splits each interval-sequential operation into two single-step operations with the same `id`. Other operations are
 * unchanged.
 */
export function stepsOf(model: AnyModel, operations: readonly Operation[]): readonly Operation[] {
  if (!hasSpans(model)) return operations;
  return operations.flatMap((one) => {
    if (model.rule(one.f)?.begin === undefined) return [one];
    const input = [one.id, one.input];
    return [
      { ...one, f: one.f + BEGINS, input },
      { ...one, f: one.f + ENDS, input },
    ];
  });
}

/**
 * Converts a model with interval-sequential operations into a model with only single-step operations, in which each
 * operation's second step must follow its first. Other models are returned unchanged.
 */
export function stepwise(model: AnyModel): AnyModel {
  if (!hasSpans(model)) return model;
  const operations: Record<string, OperationRule<Underway>> = {};
  for (const [name, rule] of Object.entries(model.operations)) {
    const { begin, also = [] } = rule;
    if (begin === undefined) {
      const { pure = false } = rule;
      const step = (now: Underway, one: Operation): Underway[] =>
        rule.step(now.state, one).map((state) => ({ ...now, state }));
      operations[name] = { also, pure, step };
      continue;
    }
    operations[name + BEGINS] = {
      also: also.map((alias) => alias + BEGINS),
      step({ begun, state }, one) {
        const [id, input] = one.input as unknown as StepInput;
        const now = [...begun, id].sort((a, b) => a - b);
        return begin(state, { ...one, input }).map((next) => ({ begun: now, state: next }));
      },
    };
    operations[name + ENDS] = {
      also: also.map((alias) => alias + ENDS),
      step({ begun, state }, one) {
        const [id, input] = one.input as unknown as StepInput;
        if (!begun.includes(id)) return [];
        const now = begun.filter((other) => other !== id);
        return rule.step(state, { ...one, input }).map((next) => ({ begun: now, state: next }));
      },
    };
  }
  return modelFrom<Underway>({
    name: model.name,
    summary: model.summary,
    init: (key) => ({ begun: [], state: model.init(key) as unknown }),
    operations,
    tellsOperationsApart: model.tellsOperationsApart,
    ...(model.definedBy && {
      definedBy: model.definedBy,
      identity: ({ begun, state }) => `${begun.join()} ${identityOfState(model, state)}`,
    }),
    show: ({ state }) => model.show?.(state) ?? showValue(state),
  });
}

/** Returns the possible states after a step, or an empty list if the step is illegal. */
export function after(model: AnyModel, state: unknown, step: Operation): readonly unknown[] {
  return model.rule(step.f)?.step(state, step) ?? [];
}

/**
 * Returns the length of the longest legal prefix of a sequence that it finds within `stepsMax` steps.
 * It searches depth first, because a model with three next
 * states has 3²⁰ states after 20 steps, and one path through them is enough.
 */
export function legalLength(model: AnyModel, steps: readonly Operation[], stepsMax: number): number {
  const stack = [{ length: 0, state: model.init(steps[0]?.key) as unknown }];
  const seen = new Set<string>();
  let longest = 0;
  for (let taken = 0; stack.length > 0 && taken <= stepsMax; taken++) {
    const { length, state } = stack.pop()!;
    longest = Math.max(longest, length);
    if (length === steps.length) break;
    // Two paths can meet only after a branch.
    if (stack.length > 0 || seen.size > 0) {
      const place = `${length} ${identityOfState(model, state)}`;
      if (seen.has(place)) continue;
      seen.add(place);
    }
    const step = steps[length]!;
    // Without another path to try, nothing else needs this state. A copy for each step would take quadratic time.
    const inPlace = stack.length === 0 ? model.rule(step.f)?.stepInPlace?.(state, step) : undefined;
    for (const next of (inPlace ?? after(model, state, step)).toReversed())
      stack.push({ length: length + 1, state: next });
  }
  return longest;
}

/**
 * Returns the steps that real time allows next. Of identical steps only the first is kept, since they are interchangeable.
 *
 * @param left the remaining steps, in the order of their returns
 */
export function nextSteps(model: AnyModel, left: readonly Operation[]): readonly Operation[] {
  const steps = left.filter(({ call }) => call < left[0]!.return);
  if (model.definedBy === 'operations' && model.tellsOperationsApart !== false) return steps;
  return steps.filter((one, i) => steps.findIndex((other) => isAlike(model, one, other)) === i);
}

function isAlike(model: AnyModel, a: Operation, b: Operation): boolean {
  if (a.f !== b.f || a.outcome !== b.outcome || a.error !== b.error) return false;
  if (model.definedBy !== undefined) return dataText(a) === dataText(b);
  return sameValue(a.input, b.input) && sameValue(a.output, b.output);
}

/** Returns all that a user's model can observe of an operation's data. `{ value: null }` and `{}` have the same input. */
export function dataText({ args, input, output }: Operation): string {
  return stateText(copyOf([args, input, output]));
}

/**
 * Returns the model's predicate for pruning states, given that the steps that returned by history position `cut` must
 * take effect. If the model has no such predicate, every state is accepted.
 */
export function foreseen(model: AnyModel, steps: readonly Operation[], cut: number): (state: unknown) => boolean {
  const required = steps.filter((one) => one.return <= cut);
  const optional = steps.filter((one) => one.return > cut);
  return model.foresee?.(required, optional) ?? (() => true);
}

import type { ModelViolation, ProtocolModel } from './model/build-model.js';
import type { NodeMove } from './model/context.js';
import type { Step } from './model/step.js';
import type { Counterexample } from './search/search-types.js';
import { CUT, VIOLATED } from './transition-system.js';

/** A violation that has been reported. Failures of different handlers are distinct, even under one property. */
export interface KnownViolation {
  readonly property: string;
  /** The event of the last step. It matters only if that event's handler itself failed, for example by throwing. */
  readonly event: string | null;
}

/** @param endViolation for a deadlock, the problem with the last state */
export function knownViolation(
  found: Counterexample<Step, ModelViolation>,
  endViolation: ModelViolation | null,
): KnownViolation {
  if (found.kind === 'safety') return { property: found.violation.property, event: eventOf(found.steps.at(-1)!) };
  return { property: found.kind === 'liveness' ? found.goal : endViolation!.property, event: null };
}

/**
 * Returns a model in which the known violations are cut off instead of reported. A run of the engine ends at its first
 * violation, so the states behind one could not be confirmed.
 */
export function withoutKnown(model: ProtocolModel, known: readonly KnownViolation[]): ProtocolModel {
  if (known.length === 0) return model;
  const cut = CUT - model.bounds.length;
  const isKnown = (name: string, event: string | null = null): boolean =>
    known.some((one) => one.property === name && (event === null || one.event === event));
  const cutOff = (move: NodeMove): NodeMove =>
    move.outcome === VIOLATED && isKnown(model.violation(move).property, eventOf(move.step))
      ? { ...move, outcome: cut }
      : move;
  const openGoals = model.goals.reduce((mask, goal, bit) => (isKnown(goal) ? mask : mask | (1 << bit)), 0);
  return {
    ...model,
    bounds: [...model.bounds, 'known violations'],
    moves: (part) => model.moves(part).map(cutOff),
    deliveries: (part, receiver) => model.deliveries(part, receiver).map(cutOff),
    apply(operation, part, read) {
      const result = model.apply(operation, part, read);
      if (result !== VIOLATED) return result;
      // With a cause, the move plays no part.
      return isKnown(model.violation(undefined as never, { operation, part, read }).property) ? cut : result;
    },
    isValidEnd: (row) => model.isValidEnd(row) || isKnown(model.endViolation()!.property),
    unmetGoals: (slots) => model.unmetGoals(slots) & openGoals,
  };
}

function eventOf(step: Step): string {
  return 'message' in step ? step.message.type : 'name' in step ? `${step.kind} ${step.name}` : step.kind;
}

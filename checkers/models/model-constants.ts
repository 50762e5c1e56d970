import { isObject } from '../../base/objects.js';
import { copyState } from './copy-state.js';
import { constantNumbers, kindOfPart, stateText, UncopyablePart } from './state-text.js';

/** The number of calls of each request or step that are made twice, to find constants. */
const PROBES_MAX = 100;

interface Constant {
  readonly object: object;
  readonly number: number;
  readonly text: string | undefined;
  /** A shallow copy. */
  readonly contents: object;
}

/**
 * Finds the constants that a user's model puts into its states, such as `FREE` in `state.lease = FREE`. Copies of a
 * state keep a constant, so that `state.lease === FREE` still holds. An object is a constant if two separate calls store it.
 */
export class ModelConstants {
  private readonly constants: Constant[] = [];

  /** Notes the parts that two separately computed lists of states have in common. A whole state is always copied. */
  learn(states: readonly unknown[], others: readonly unknown[]): void {
    const known = new Set<unknown>([...states, ...this.constants.map(({ object }) => object)]);
    const otherParts = partsOf(others);
    const found = [...partsOf(states)].filter(
      (part) => otherParts.has(part) && !known.has(part) && !Object.isFrozen(part) && textOf(part) !== undefined,
    );
    for (const [i, object] of found.entries())
      if (!constantNumbers.has(object)) constantNumbers.set(object, this.constants.length + i + 1);
    for (const object of found) {
      const number = constantNumbers.get(object)!;
      this.constants.push({ object, number, text: textOf(object), contents: shallowCopy(object) });
    }
  }

  /**
   * Wraps a function that may change its state in place. The wrapper finds the constants that the function stores, and
   * keeps it from changing them.
   *
   * @param statesAfter returns the states that a call has produced
   */
  watching<State, Input, Result>(
    call: (state: State, input: Input) => Result,
    statesAfter: (state: State, result: Result) => readonly unknown[],
  ): (state: State, input: Input) => Result {
    const protectedCall = this.protecting(call);
    let probes = 0;
    return (state, input) => {
      if (probes >= PROBES_MAX || !isObject(state)) return protectedCall(state, input);
      probes++;
      const other = copyState(state);
      const result = protectedCall(state, input);
      this.learn(statesAfter(state, result), statesAfter(other, protectedCall(other, input)));
      return result;
    };
  }

  /** Wraps a function so that it cannot change a constant. */
  protecting<State, Input, Result>(
    call: (state: State, input: Input) => Result,
  ): (state: State, input: Input) => Result {
    return (state, input) => {
      let result: Result | undefined;
      try {
        result = call(state, input);
      } finally {
        if (this.constants.length > 0) result = this.undoChanges(state, result);
      }
      return result as Result;
    };
  }

  /**
   * A model may use a constant as a template: it starts with `{ items: EMPTY }`, and then adds an item. The state and the
   * result get a copy of the changed object, and the constant gets its contents back.
   */
  private undoChanges<Result>(state: unknown, result: Result): Result {
    const changed = this.constants.filter(({ object, text }) => textOf(object) !== text);
    if (changed.length === 0) return result;
    for (const { object } of changed) constantNumbers.delete(object);
    const copies = copyState({ state, result });
    if (isObject(state)) refill(state, copies.state as object);
    for (const { object, number, contents } of changed) {
      refill(object, contents);
      constantNumbers.set(object, number);
    }
    return copies.result;
  }
}

function textOf(part: object): string | undefined {
  try {
    return stateText(part);
  } catch (error) {
    if (error instanceof UncopyablePart) return undefined;
    throw error;
  }
}

function partsOf(states: readonly unknown[]): Set<object> {
  // A Set visits the members that are added during the iteration.
  const parts = new Set(states.filter(isObject));
  for (const part of parts) {
    if (ArrayBuffer.isView(part)) continue;
    const children: unknown[] =
      part instanceof Map || part instanceof Set ? [...part.keys(), ...part.values()] : fieldsOf(part);
    for (const child of children) if (isObject(child)) parts.add(child);
  }
  return parts;
}

/** Calls no getter. */
function fieldsOf(part: object): unknown[] {
  return Object.values(Object.getOwnPropertyDescriptors(part)).map(({ value }): unknown => value);
}

function shallowCopy(part: object): object {
  if (part instanceof Map) return new Map(part);
  if (part instanceof Set) return new Set(part);
  return Array.isArray(part) ? part.slice() : { ...part };
}

/** Replaces the contents of `target`, which keeps its identity. */
function refill(target: object, contents: object): void {
  if (Object.isFrozen(target) || target === contents) return;
  if (target instanceof Map) {
    target.clear();
    for (const [key, value] of contents as Map<unknown, unknown>) target.set(key, value);
  } else if (target instanceof Set) {
    target.clear();
    for (const member of contents as Set<unknown>) target.add(member);
  } else {
    if (kindOfPart(target) !== 'numbers') for (const key of Object.keys(target)) Reflect.deleteProperty(target, key);
    if (Array.isArray(target)) target.length = (contents as unknown[]).length;
    Object.assign(target, contents);
  }
}

import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { isPure, type Monitor, type MonitorVerdict } from '../models/model.js';
import { sameValue } from '../values.js';

/** An operation on a single element of a set. */
export type MemberRole = 'add' | 'remove' | { readonly contains: boolean };

/** All operations on a single element of the set. */
interface Member {
  readonly add: Operation | undefined;
  readonly remove: Operation | undefined;
  /** The completed `contains` operations that found the value (`there`) and that did not (`absent`). */
  readonly there: readonly Operation[];
  readonly absent: readonly Operation[];
  readonly returned: (operation: Operation) => number;
}

/**
 * The interval during which the value is in the set. `to` is Infinity if the value is never removed. `idle` is a
 * `remove` operation that had no effect, because it ran before the value was added.
 */
interface Presence {
  readonly from: number;
  readonly to: number;
  readonly idle: Operation | undefined;
}

/**
 * Checks the operations on a single set element that is added at most once and removed at most once, in O(n) time (see
 * Abdulla et al., PLDI 2025, arXiv 2509.17795). Either `add` takes effect before `remove`, or `remove` has no effect.
 * In both cases, the timing and results of the operations limit where the two can be linearized. If both take effect,
 * it is best to place `add` as late as possible and `remove` as early as possible. Elements are independent, so each
 * element is checked separately.
 */
export function addRemoveSetMonitor(role: (operation: Operation) => MemberRole | undefined): Monitor {
  return {
    name: 'set',
    judge(model, operations, cut) {
      const returned = ({ return: at }: Operation): number => (at <= cut ? at : Infinity);
      const updates: Partial<Record<'add' | 'remove', Operation>> = {};
      const there: Operation[] = [];
      const absent: Operation[] = [];
      let value: Value | undefined;
      for (const operation of operations) {
        if (isPure(model, operation) && returned(operation) === Infinity) continue;
        const what = role(operation);
        value ??= operation.input;
        // Give up if an operation reads the whole set, or if the operations involve more than one value.
        if (what === undefined || !sameValue(value, operation.input)) return undefined;
        if (typeof what === 'object') (what.contains ? there : absent).push(operation);
        else if (updates[what] !== undefined) return undefined;
        else updates[what] = operation;
      }
      return checkMember({ add: updates.add, remove: updates.remove, there, absent, returned });
    },
  };
}

function checkMember(member: Member): MonitorVerdict {
  const { add, remove, there, absent, returned } = member;
  for (const stay of possiblePresences(member)) {
    if (stay !== undefined) return { verdict: 'ok', order: inOrder(member, stay) };
  }
  // Together, these operations rule out every interval during which the value could have been in the set.
  const part = [
    add,
    remove,
    least(there, returned),
    greatest(there, (one) => one.call),
    greatest(absent, (one) => one.call),
    wronglyAbsent(member),
  ];
  return { verdict: 'violation', part: [...new Set(part)].filter((operation) => operation !== undefined) };
}

/**
 * Returns the possible intervals during which the value is in the set. An entry is undefined if the history rules out
 * that possibility.
 */
function possiblePresences(member: Member): (Presence | undefined)[] {
  const { add, remove, there, returned } = member;
  const mustAdd = add !== undefined && returned(add) !== Infinity;
  const mustRemove = remove !== undefined && returned(remove) !== Infinity;
  return [
    !mustAdd && there.length === 0
      ? { from: Infinity, to: Infinity, idle: mustRemove ? remove : undefined }
      : undefined,
    add !== undefined && !mustRemove ? neverRemoved(member, add, undefined) : undefined,
    add !== undefined && remove !== undefined ? addedThenRemoved(member, add, remove) : undefined,
    add !== undefined && remove !== undefined ? neverRemoved(member, add, remove) : undefined,
  ];
}

function neverRemoved(
  { there, absent, returned }: Member,
  add: Operation,
  idle: Operation | undefined,
): Presence | undefined {
  const from = Math.max(add.call, idle?.call ?? -1, ...callsOf(greatest(absent, (one) => one.call)));
  const by = Math.min(returned(add), ...returnsOf(least(there, returned)));
  return from < by ? { from: from + 0.5, to: Infinity, idle } : undefined;
}

function addedThenRemoved(member: Member, add: Operation, remove: Operation): Presence | undefined {
  const { absent, returned } = member;
  const { latest, earliest } = bounds(member, add, remove);
  if (add.call > latest || returned(remove) < earliest) return undefined;
  // `add` and `remove` can take effect at the same instant. Every `contains` that returned true is then ordered between
  // them.
  if (earliest < latest) return { from: earliest + 0.5, to: earliest + 0.5, idle: undefined };
  const fits = absent.every((one) => one.call < latest || one.return > earliest);
  return fits ? { from: latest - 0.5, to: earliest + 0.5, idle: undefined } : undefined;
}

/**
 * Returns the latest point at which `add` can be linearized, and the earliest point at which `remove` can be
 * linearized.
 */
function bounds({ there, returned }: Member, add: Operation, remove: Operation): { latest: number; earliest: number } {
  return {
    latest: Math.min(returned(add), returned(remove), ...returnsOf(least(there, returned))),
    earliest: Math.max(add.call, remove.call, ...callsOf(greatest(there, (one) => one.call))),
  };
}

/**
 * Finds a `contains` operation that returned false even though the value was definitely in the set the whole time that
 * the operation was running.
 */
function wronglyAbsent(member: Member): Operation | undefined {
  const { add, remove, absent } = member;
  if (add === undefined || remove === undefined) return undefined;
  const { latest, earliest } = bounds(member, add, remove);
  return absent.find((one) => one.call > latest && one.return < earliest);
}

function inOrder({ add, remove, there, absent }: Member, { from, to, idle }: Presence): Operation[] {
  const before = [...(idle === undefined ? [] : [idle]), ...absent.filter((one) => one.call < from)];
  const after = absent.filter((one) => one.call > from);
  const isThere = from !== Infinity;
  return [
    ...before.sort((a, b) => a.call - b.call),
    ...(isThere ? [add as Operation, ...there] : []),
    ...(isThere && to !== Infinity ? [remove as Operation] : []),
    ...after,
  ];
}

function least(operations: readonly Operation[], key: (operation: Operation) => number): Operation | undefined {
  return greatest(operations, (operation) => -key(operation));
}

function greatest(operations: readonly Operation[], key: (operation: Operation) => number): Operation | undefined {
  let best: Operation | undefined;
  for (const operation of operations) if (best === undefined || key(operation) > key(best)) best = operation;
  return best;
}

function callsOf(operation: Operation | undefined): number[] {
  return operation === undefined ? [] : [operation.call];
}

function returnsOf(operation: Operation | undefined): number[] {
  return operation === undefined ? [] : [operation.return];
}

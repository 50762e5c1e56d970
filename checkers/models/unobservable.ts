import type { Operation } from '../history/operation.js';
import { ValueMap } from '../value-map.js';
import { isPure, type Access, type AnyModel } from './model.js';

/*
 * A counterexample does not need updates that were overwritten before any of its reads. Suppose that 400 operations are
 * followed by `write 3`, `write 0` and `read → 3`, and that no operations overlap. Every linearization puts the 400
 * operations and `write 3` before `write 0`, and the state after `write 0` does not depend on them. So `write 0, read →
 * 3` is a counterexample on its own, and `write 0` is called its *barrier*. A compare-and-set cannot be a barrier,
 * because it depends on the previous state.
 *
 * Locks and queues have no operation that overwrites the whole state. Their counterexamples start at a point where the
 * lock is free or the queue is empty.
 */

/** The completed reads of one register in a counterexample. */
interface Reads {
  readonly values: ValueMap<true>;
  firstCall: number;
  /**
   * The write that determines what these reads can see. Of all writes that returned before `firstCall`, it is the one
   * that was invoked last.
   */
  barrier: Operation | undefined;
}

/**
 * Returns the `candidates` that determine the state at the start of `part`. For a register, this is the latest write
 * that completed before the first read of that register in `part`.
 */
export function barriersOf(model: AnyModel, part: readonly Operation[], candidates: readonly Operation[]): Operation[] {
  if (!isOfRegisters(model)) {
    const balance = lastBalance(model, part, candidates);
    const start = part.reduce((first, one) => Math.min(first, one.return), Infinity);
    return balance === -1
      ? []
      : candidates.filter((one) => one.return > balance && one.return < start && !isPure(model, one));
  }
  return [...readsOf(model, part, candidates).values()].flatMap(({ barrier }) => barrier ?? []);
}

/**
 * Returns the operations in `others` that no operation in `part` could have observed. A linearizable history stays
 * linearizable without them, provided that all remaining operations outside `part` are treated as indeterminate.
 *
 * These are the updates that returned before a barrier (a write that overwrites them) was invoked. In an object with
 * several registers, they also include writes of values that `part` never reads. For a single register,
 * `omittableOperations` applies that rule instead.
 *
 * @param kept all operations of the counterexample, including `part`. Barriers are chosen only from these, so that the
 *   report always shows the barrier.
 */
export function unobservableUpdates(
  model: AnyModel,
  part: readonly Operation[],
  kept: readonly Operation[],
  others: readonly Operation[],
): Set<Operation> {
  if (!isOfRegisters(model)) {
    const balance = lastBalance(model, kept, others);
    return new Set(others.filter((one) => one.return <= balance));
  }
  const registers = readsOf(model, part, kept);
  const dependsOnState = [...kept, ...others].some((one) =>
    accessesOf(model, one).some(({ expects, appends }) => expects !== undefined || appends !== undefined),
  );
  const isUnobservable = (operation: Operation, { name, writes, appends }: Access): boolean => {
    if (writes === undefined && appends === undefined) return true;
    const reads = registers.get(name);
    const isOverwritten = operation.return < (reads?.barrier?.call ?? -1);
    if (name === undefined) return isOverwritten;
    return !dependsOnState && (isOverwritten || reads?.values.get(writes) === undefined);
  };
  return new Set(others.filter((one) => accessesOf(model, one).every((access) => isUnobservable(one, access))));
}

/**
 * Returns the latest history position, before the first return in `kept`, at which the completed insertions and
 * removals cancel out. Returns -1 if there is no such position.
 *
 * Suppose that 100 acquires and 100 releases have returned. Any difference from the initial state is then due to
 * pending operations that took effect early. These operations all overlap, so they can be reordered to produce the same
 * state directly from the initial state. The argument fails for a pending operation that is later rejected, so the
 * position must also precede the invocation of every read-only operation in `kept`.
 */
function lastBalance(model: AnyModel, kept: readonly Operation[], others: readonly Operation[]): number {
  if (Object.values(model.operations).some((rule) => rule.moves === undefined)) return -1;
  const end = kept.reduce((first, one) => Math.min(first, isPure(model, one) ? one.call : one.return), Infinity);
  const returned = others.filter((one) => one.return < end && !isPure(model, one)).sort((a, b) => a.return - b.return);
  const held = new ValueMap<number>();
  let position = -1;
  for (const operation of returned) {
    const [value, count] = model.rule(operation.f)!.moves!(operation);
    const sum = (held.get(value) ?? 0) + count;
    if (sum === 0) held.delete(value);
    else held.set(value, sum);
    if (held.size === 0) position = operation.return;
  }
  return position;
}

function readsOf(model: AnyModel, part: readonly Operation[], candidates: readonly Operation[]): ValueMap<Reads> {
  const registers = new ValueMap<Reads>();
  for (const operation of part.filter(({ outcome }) => outcome !== 'unknown')) {
    for (const { name, sees, expects } of accessesOf(model, operation)) {
      if (sees === undefined && expects === undefined) continue;
      const reads = registers.get(name) ?? { values: new ValueMap<true>(), firstCall: Infinity, barrier: undefined };
      registers.set(name, reads);
      reads.values.set(sees, true);
      reads.firstCall = Math.min(reads.firstCall, operation.call);
    }
  }
  for (const operation of candidates.filter(({ outcome }) => outcome === 'ok')) {
    for (const { name, writes, expects } of accessesOf(model, operation)) {
      const reads = registers.get(name);
      if (reads === undefined || writes === undefined || expects !== undefined) continue;
      if (operation.return < reads.firstCall && operation.call > (reads.barrier?.call ?? -1)) reads.barrier = operation;
    }
  }
  return registers;
}

function isOfRegisters({ initial, operations }: AnyModel): boolean {
  return initial !== undefined && Object.values(operations).every((rule) => rule.accesses !== undefined);
}

function accessesOf(model: AnyModel, operation: Operation): readonly Access[] {
  return model.rule(operation.f)?.accesses?.(operation) ?? [];
}

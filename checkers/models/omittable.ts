import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { ValueMap } from '../value-map.js';
import { canonical, sameValue } from '../values.js';
import { EVERYTHING, isPure, type AnyModel } from './model.js';
import { unanswered } from './unanswered.js';
import { unobservableUpdates } from './unobservable.js';

/**
 * Returns the `candidates` that can all be omitted without turning a linearizable history into a non-linearizable one.
 *
 * - Read-only operations can always be omitted.
 * - If the rules declare `about`, all operations on a value can be omitted as long as no kept operation acts on that
 *   value.
 * - Otherwise, an update can be omitted if no kept operation reads its value. In any linearization, the update just
 *   before a kept read is itself kept, so the read still sees the same state. Similarly, an appended value stays in the
 *   state until the next write. If no kept read contains the value, then no kept read lies between the append and that
 *   write.
 *
 * The last rule requires *every* kept operation to declare what it reads and writes. A rejected compare-and-set
 * declares neither, so keeping one prevents any update from being omitted.
 */
export function omittableOperations(
  model: AnyModel,
  kept: readonly Operation[],
  candidates: readonly Operation[],
  /**
   * True if the caller will pass the kept operations through `projected`, which removes omitted values from their
   * results. Keeping an operation on many values, such as a read of a whole set, then does not prevent other operations
   * from being omitted.
   */
  projecting = false,
): Set<Operation> {
  const rules = Object.values(model.operations);
  return rules.some((rule) => rule.about !== undefined)
    ? omittableByValue(model, kept, candidates, projecting)
    : omittableUpdates(model, kept, candidates);
}

function omittableByValue(
  model: AnyModel,
  kept: readonly Operation[],
  candidates: readonly Operation[],
  projecting: boolean,
): Set<Operation> {
  const isAbout = (operation: Operation): Value | typeof EVERYTHING | undefined => {
    const rule = model.rule(operation.f);
    if (rule?.about !== undefined) return rule.about(operation);
    return projecting && rule?.project !== undefined ? undefined : EVERYTHING;
  };
  const omittable = new Set<Operation>();
  const wanted = new Set<string>();
  let everything = false;
  const keep = (value: ReturnType<typeof isAbout>): void => {
    if (value === EVERYTHING) everything = true;
    else wanted.add(canonical(value));
  };
  for (const operation of kept) keep(isAbout(operation));
  for (const operation of candidates) {
    const value = isAbout(operation);
    if (isPure(model, operation) || (value !== undefined && value !== EVERYTHING)) omittable.add(operation);
    else keep(value);
  }
  for (const operation of omittable) {
    if (isPure(model, operation)) continue;
    if (everything || wanted.has(canonical(isAbout(operation)))) omittable.delete(operation);
  }
  return omittable;
}

function omittableUpdates(
  model: AnyModel,
  kept: readonly Operation[],
  candidates: readonly Operation[],
): Set<Operation> {
  const added = addedBy(model, [kept, candidates]);
  const read = new ObservedValues(added);
  let plain = true;
  const keep = (operation: Operation): void => {
    const rule = model.rule(operation.f);
    const reads = rule?.reads?.(operation);
    const updates = rule?.writes?.(operation) ?? rule?.adds?.(operation);
    if ((isPure(model, operation) ? reads : updates) === undefined && !isIdle(model, operation)) plain = false;
    if (reads !== undefined) read.add(reads);
  };
  kept.forEach(keep);
  const spare = new Set(candidates);
  for (let size = -1; size !== spare.size;) {
    size = spare.size;
    for (const operation of spare) {
      if (isPure(model, operation)) continue;
      if (plain && read.lacks(model, operation)) continue;
      spare.delete(operation);
      keep(operation);
    }
  }
  const isAddition = (operation: Operation): boolean => model.rule(operation.f)?.adds?.(operation) !== undefined;
  if (added === 'nothing' || ![...spare].some(isAddition)) return spare;
  // Once those appends are omitted, more writes may become unobservable, so repeat with the remaining candidates.
  const others = candidates.filter((operation) => !spare.has(operation));
  return new Set([...spare, ...omittableUpdates(model, kept, others)]);
}

/** Classifies the values that the operations append. Returns `texts` if all of them are strings. */
function addedBy(model: AnyModel, lists: readonly (readonly Operation[])[]): 'nothing' | 'texts' | 'other things' {
  let added: ReturnType<typeof addedBy> = 'nothing';
  for (const operations of lists) {
    for (const operation of operations) {
      const value = model.rule(operation.f)?.adds?.(operation);
      if (value === undefined) continue;
      if (typeof value !== 'string') return 'other things';
      added = 'texts';
    }
  }
  return added;
}

/** The values read by the operations that are being kept. They are used to decide whether an update was observed. */
class ObservedValues {
  private readonly values = new ValueMap<true>();
  /** The strings that were read, excluding any string that is a prefix of another. */
  private texts: string[] = [];

  constructor(private readonly added: ReturnType<typeof addedBy>) {}

  add(value: Value): void {
    this.values.set(value, true);
    if (this.added === 'nothing') return;
    if (Array.isArray(value)) for (const item of value as readonly Value[]) this.values.set(item, true);
    if (typeof value !== 'string' || this.texts.some((text) => text.startsWith(value))) return;
    this.texts = [...this.texts.filter((text) => !value.startsWith(text)), value];
  }

  /** True if no kept operation observed this update. */
  lacks(model: AnyModel, update: Operation): boolean {
    const rule = model.rule(update.f);
    const written = rule?.writes?.(update);
    if (written !== undefined && this.added === 'nothing') return this.values.get(written) === undefined;
    // An append can replace a written value instead of extending it, so that later reads do not show the write. This
    // happens if the written value is a number, or if it is a string and the append creates a list.
    const value = written === undefined ? rule?.adds?.(update) : this.added === 'texts' ? written : undefined;
    if (value === undefined || value === '' || (written !== undefined && typeof value !== 'string')) return false;
    return this.values.get(value) === undefined && !this.texts.some((text) => text.includes(value as string));
  }
}

/** True for an indeterminate read, which neither observes nor changes anything. */
function isIdle(model: AnyModel, operation: Operation): boolean {
  return operation.outcome === 'unknown' && isPure(model, operation);
}

/**
 * Returns the kept operations with their results adjusted. If every operation that acts on a value was omitted, the
 * value is removed from the results.
 */
export function projected(
  model: AnyModel,
  kept: readonly Operation[],
  leftOut: readonly Operation[],
): readonly Operation[] {
  if (leftOut.length === 0 || Object.values(model.operations).every((rule) => rule.project === undefined)) return kept;
  const about = (operation: Operation): string => canonical(model.rule(operation.f)?.about?.(operation) as Value);
  const stay = new Set(kept.map(about));
  // Only remove values whose updates were omitted. A value that was read but never added has to stay in the result,
  // because that read is a violation.
  const updates = leftOut.filter((operation) => !isPure(model, operation));
  const gone = new Set(updates.map(about).filter((value) => !stay.has(value)));
  const isThere = (value: Value): boolean => !gone.has(canonical(value));
  return kept.map((operation) => model.rule(operation.f)?.project?.(operation, isThere) ?? operation);
}

/** A subset of a history's operations that is claimed to be a counterexample on its own. */
export interface Claim {
  /** The operations that keep their responses. */
  readonly part: readonly Shown[];
  /** The operations that are treated as indeterminate, identified by the `index` of their invocation. */
  readonly free: readonly { readonly id: number }[];
  /** A history position. Operations invoked after it are ignored. */
  readonly cut: number;
}

export interface Claimed {
  readonly evidence?: Claim | undefined;
}

type Shown = Pick<Operation, 'id' | 'f' | 'input' | 'call'> & { readonly output?: Value | undefined };

/**
 * Reduces a history to the operations of the claimed counterexample. The reduction is sound: a linearizable history
 * stays linearizable.
 *
 * @returns undefined if an omitted operation is needed, or if a claimed operation is not in the history.
 */
export function withOnly(
  model: AnyModel,
  own: readonly Operation[],
  { part, free, cut }: Claim,
): readonly Operation[] | undefined {
  const byId = new Map(part.map((one) => [one.id, one]));
  const isFree = new Set(free.map(({ id }) => id));
  const kept = own.filter((one) => isFree.has(one.id) || isAsShown(one, byId.get(one.id)));
  if (kept.length !== part.length + free.length) return undefined;
  const stays = new Set(kept);
  const others = own.filter((one) => !stays.has(one) && one.call < cut);
  const answered = kept.filter((one) => !isFree.has(one.id));
  const unobservable = unobservableUpdates(model, answered, kept, others);
  const omitted = others.filter((one) => !unobservable.has(one));
  const spare = omittableOperations(model, kept, omitted, true);
  if (omitted.some((one) => !spare.has(one))) return undefined;
  return projected(model, kept, omitted).map((one) => (isFree.has(one.id) ? unanswered(one) : one));
}

function isAsShown(one: Operation, shown: Shown | undefined): boolean {
  const told = ({ f, input, output, call }: Shown): unknown[] => [f, input, output, call];
  return shown !== undefined && sameValue(told(one), told(shown));
}

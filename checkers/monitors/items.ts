import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import type { MonitorVerdict } from '../models/model.js';
import { partitionPoint } from '../partition-point.js';
import { ValueMap } from '../value-map.js';
import { MAX_PLACE, sortedBy } from './sorted-by.js';

/**
 * The effect of a queue or stack operation: it inserted a value (a *put*), removed a value (a *take*), or found the
 * container empty.
 */
export type ItemEffect = { readonly put: Value } | { readonly took: Value } | 'found-nothing';

/**
 * Classifies a container operation. Returns undefined if the result is unknown, as it is for a dequeue that timed out.
 */
export type RoleOf = (operation: Operation) => ItemEffect | undefined;

/** A value, with the operations that inserted it (`put`) and removed it (`take`). */
export interface Item {
  readonly value: Value;
  readonly put: Operation;
  readonly take: Operation | undefined;
  /**
   * A removal that returned this value, but only after the end of the history prefix being checked, so it does not have
   * to take effect. Only set if `take` is undefined.
   */
  readonly may: Operation | undefined;
  /**
   * Bounds on the points at which the value can be inserted (`put`) and removed (`take`). A value cannot be removed
   * before its insertion is invoked, or inserted after its removal returns.
   */
  readonly putFrom: number;
  readonly putTo: number;
  /** Infinity for a value that was never removed. */
  readonly takeFrom: number;
  readonly takeTo: number;
}

export interface Items {
  readonly items: readonly Item[];
  readonly foundNothing: readonly Operation[];
  /**
   * The removals with an unknown outcome, in invocation order. Each of them may have removed any value at any time
   * after its invocation, or may have had no effect.
   */
  readonly pending: readonly Operation[];
}

/**
 * Groups operations by the value that they insert or remove. An indeterminate insertion is included only if its value
 * was later removed, and is then treated as returning last. A removal that returns after history position `cut` is
 * optional.
 *
 * @returns undefined if a value is inserted twice, which the container monitors cannot handle. Returns a violation if a
 *   removal returned a value that could not have been in the container.
 */
export function itemsOf(
  operations: readonly Operation[],
  role: RoleOf,
  cut: number,
): Items | MonitorVerdict | undefined {
  const puts = new ValueMap<Entry>();
  const found: Entry[] = [];
  const takes: Operation[] = [];
  const taken: Value[] = [];
  const foundNothing: Operation[] = [];
  const pending: Operation[] = [];
  const returned = (operation: Operation): number => (operation.return <= cut ? operation.return : Infinity);
  for (const operation of operations) {
    const what = role(operation);
    if (what === undefined) pending.push(operation);
    else if (what === 'found-nothing') {
      if (returned(operation) !== Infinity) foundNothing.push(operation);
    } else if ('took' in what) {
      takes.push(operation);
      taken.push(what.took);
    } else {
      const entry = { value: what.put, put: operation, take: undefined, may: undefined };
      if (!puts.add(what.put, entry)) return undefined;
      found.push(entry);
    }
  }
  const open: number[] = [];
  for (let i = 0; i < takes.length; i++) {
    const take = takes[i] as Operation;
    if (returned(take) === Infinity) {
      open.push(i);
      continue;
    }
    const entry = puts.get(taken[i]);
    if (entry === undefined) return { verdict: 'violation', part: [take] };
    if (entry.take !== undefined) return { verdict: 'violation', part: [entry.put, entry.take, take] };
    if (take.return < entry.put.call) return { verdict: 'violation', part: [entry.put, take] };
    entry.take = take;
  }
  for (const i of open) {
    const entry = puts.get(taken[i]);
    if (entry?.take === undefined && entry !== undefined) entry.may ??= takes[i];
  }
  const items: Item[] = [];
  for (const entry of found) {
    const putReturned = returned(entry.put);
    if (entry.take !== undefined || putReturned !== Infinity) items.push(itemOf(entry, putReturned));
  }
  return { items, foundNothing, pending };
}

interface Entry {
  readonly value: Value;
  readonly put: Operation;
  take: Operation | undefined;
  may: Operation | undefined;
}

function itemOf({ value, put, take, may }: Entry, putReturned: number): Item {
  const takeTo = take?.return ?? Infinity;
  const takeFrom = Math.max(put.call, take?.call ?? Infinity);
  return { value, put, take, may, putFrom: put.call, putTo: Math.min(putReturned, takeTo), takeFrom, takeTo };
}

/**
 * A value that must have been removed, because later operations show that it was gone, even though no completed removal
 * returned it.
 */
export interface MustBeTaken {
  readonly item: Item;
  readonly because: readonly Operation[];
  /** The latest history position at which the value could have been removed. */
  readonly by: number;
}

/**
 * Checks a history in which some removals are optional. A removal is optional if it returns after the prefix being
 * checked (`may`, whose value is known) or if it is indeterminate (`pending`, whose value is unknown). For example,
 * after `enqueue 1`, `enqueue 2` and a dequeue that timed out, a dequeue may return 2 only if the dequeue that timed
 * out removed 1.
 *
 * The optional removals are assigned to the values that must have been removed. A value is matched with its `may`
 * removal if it has one. The remaining values are sorted by deadline and matched with the `pending` removals in
 * invocation order. If there are too few removals, the history is not linearizable.
 *
 * If this assignment fails, a different assignment might still succeed. The history is therefore checked again in a
 * relaxed form, in which every value may be removed at any time after either its own removal or the first `pending`
 * removal is invoked. If even the relaxed form fails, the history is not linearizable.
 *
 * @returns undefined if only the relaxed form passes, in which case the search has to decide.
 */
export function withPendingTakes(
  found: Items,
  mustBeTaken: (items: Items) => readonly MustBeTaken[],
  judge: (items: Items) => MonitorVerdict,
): MonitorVerdict | undefined {
  const { items, foundNothing, pending } = found;
  if (pending.length === 0 && items.every(({ may }) => may === undefined)) return judge(found);
  const stuck = [...mustBeTaken(found)].sort((a, b) => a.by - b.by);
  const others = stuck.filter(({ item }) => item.may === undefined);
  if (others.length > pending.length) {
    const some = others.slice(0, pending.length + 1);
    return { verdict: 'violation', part: [...new Set(some.flatMap(({ item, because }) => [item.put, ...because]))] };
  }
  const takes = new Map(others.map(({ item }, i) => [item, pending[i] as Operation]));
  for (const { item } of stuck) if (item.may !== undefined) takes.set(item, item.may);
  const judged = judge({ ...found, items: items.map((item) => takenBy(item, takes.get(item))) });
  if (judged.verdict === 'ok') return judged;
  const any = { ...(pending[0] ?? END) };
  const relaxed = judge({ ...found, items: items.map((item) => takenBy(item, earlier(item.may, any))) });
  if (relaxed.verdict === 'ok') return undefined;
  const known = new Set([...items.flatMap(operationsOfItem), ...foundNothing]);
  return { verdict: 'violation', part: relaxed.part.filter((operation) => known.has(operation)) };
}

/** A placeholder for a removal that is invoked after all other events. */
const END = { call: MAX_PLACE } as Operation;

function earlier(a: Operation | undefined, b: Operation): Operation {
  return a !== undefined && a.call < b.call ? a : b;
}

function takenBy(item: Item, take: Operation | undefined): Item {
  if (item.take !== undefined || take === undefined) return item;
  return { ...item, take, takeFrom: Math.max(item.putFrom, take.call) };
}

/** An interval during which the container is definitely not empty. */
interface Span {
  readonly from: number;
  /** Infinity if some value is never removed. */
  to: number;
}

/**
 * Returns the items whose insertion returned before their removal was invoked. Such an item is definitely in the
 * container between those two events. The items are sorted by the return of their insertion.
 */
export function sureItems(items: readonly Item[]): Item[] {
  const sure = items.filter((item) => item.putTo < item.takeFrom);
  const sorted: Item[] = [];
  for (const i of sortedBy(sure.length, (k) => (sure[k] as Item).putTo)) sorted.push(sure[i] as Item);
  return sorted;
}

/**
 * Returns the intervals during which the container is definitely not empty. `sure` must be the result of `sureItems`.
 */
function spansOf(sure: readonly Item[]): Span[] {
  const spans: Span[] = [];
  for (const { putTo, takeFrom } of sure) {
    const span = spans.at(-1);
    if (span === undefined || putTo > span.to) spans.push({ from: putTo, to: takeFrom });
    else span.to = Math.max(span.to, takeFrom);
  }
  return spans;
}

/**
 * Returns a minimal set of items that keep the container non-empty for the whole interval from `from` to `to`.
 *
 * @param sure items that together cover the interval, sorted by the return of their insertion.
 */
export function coverOf(sure: readonly Item[], from: number, to: number): Item[] {
  const cover: Item[] = [];
  let reached = from;
  let best: Item | undefined;
  for (const item of sure) {
    if (item.putTo > reached) {
      if (best === undefined) break;
      cover.push(best);
      reached = best.takeFrom;
      best = undefined;
      if (reached > to) return cover;
    }
    if (item.putTo <= reached && item.takeFrom > (best?.takeFrom ?? reached)) best = item;
  }
  return best === undefined ? cover : [...cover, best];
}

/** Returns the first point after `from` at which the container may be empty. The point lies between two events. */
function emptyMoment(spans: readonly Span[], from: number): number {
  const span = spans[partitionPoint(spans, (one) => one.from <= from) - 1];
  return span === undefined || span.to <= from ? from + 0.5 : span.to + 0.5;
}

/**
 * The items, split into groups at each point where the container was found empty. Also lists the operations that found
 * the container empty.
 */
export interface Groups {
  readonly groups: readonly (readonly Item[])[];
  /** `foundNothing[g]` lists the operations that found the container empty between groups g - 1 and g. */
  readonly foundNothing: readonly (readonly Operation[])[];
}

/**
 * Linearizes each operation that found the container empty at the earliest possible point, and splits the items into
 * groups at those points. An item goes before such a point if both its insertion and its removal were invoked before
 * the point.
 */
export function groupsOf({ items, foundNothing }: Items): Groups | MonitorVerdict {
  const sure = sureItems(items);
  const spans = spansOf(sure);
  const moments = foundNothing.map((operation) => ({ operation, at: emptyMoment(spans, operation.call) }));
  const late = moments.find(({ operation, at }) => at > operation.return);
  if (late !== undefined) {
    const { call, return: returned } = late.operation;
    return {
      verdict: 'violation',
      part: [late.operation, ...coverOf(sure, call, returned).flatMap(operationsOfItem)],
    };
  }
  const cuts = [...new Set(moments.map(({ at }) => at).sort((a, b) => a - b))];
  const groups: Item[][] = [[], ...cuts.map(() => [])];
  const found: Operation[][] = [[], ...cuts.map(() => [])];
  for (const { operation, at } of moments) found[indexOfCut(cuts, at) + 1]?.push(operation);
  for (const item of items) groups[indexOfCut(cuts, Math.max(item.putFrom, item.takeFrom))]?.push(item);
  return { groups, foundNothing: found };
}

/** Returns how many of the split points in `cuts` come before `moment`. */
function indexOfCut(cuts: readonly number[], moment: number): number {
  return partitionPoint(cuts, (cut) => cut < moment);
}

export function operationsOfItem({ put, take }: Item): Operation[] {
  return take === undefined ? [put] : [put, take];
}

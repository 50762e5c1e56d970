import type { History } from '../../../engine/history.js';
import { operationsOf } from '../../../checkers/index.js';
import { asCounter, opOf, someOrder, type Op, type Replied, type Told } from './consistency-oracle.js';

/*
 * Brute-force definitions of the convergence levels for sets, lists and counters. The other levels are in
 * `consistency-oracle.ts`.
 */

interface Listed extends Replied {
  /** A read of a set or a list, with its elements. */
  readonly shows: readonly unknown[];
}

/** Returns the updates and reads of each key. An indeterminate update counts only if a read contains it. */
function collections(history: History): { readonly updates: readonly Op[]; readonly reads: readonly Listed[] }[] {
  const all = operationsOf(history).filter((o) => o.outcome !== 'failed');
  return [...new Set(all.map((o) => String(o.key)))].map((key) => {
    const here = all.filter((o) => String(o.key) === key);
    const reads = here
      .filter((o) => o.f === 'read' && o.outcome === 'ok')
      .map((o): Listed => {
        const shows = o.output as readonly unknown[];
        return { ...opOf(o, false), replica: o.node ?? `p${String(o.process)}`, shows };
      });
    const updates = here.filter((o) => o.f !== 'read').map((o) => opOf(o, true));
    return {
      reads,
      updates: updates.filter(({ end, value }) => end < Infinity || reads.some((r) => r.shows.includes(value))),
    };
  });
}

/** True if a read contains an element that was never added. */
function hasThinAirRead(updates: readonly Op[], reads: readonly Listed[]): boolean {
  return reads.some(({ shows }) => shows.some((shown) => !updates.some(({ value }) => value === shown)));
}

/**
 * Checks that each key has one order of updates under which every final read contains all acknowledged updates, and all
 * indeterminate updates that an earlier read returned. With `settleUs`, every read must contain the updates that took
 * effect at least that long before the read.
 */
export function eventualCollectionByDefinition(history: History, settleUs?: number): Told {
  const isList = history.some(({ f }) => f === 'append');
  const keys = collections(history).map(({ updates, reads }): Told => {
    if (hasThinAirRead(updates, reads)) return 'violation';
    const landed = ({ end, value }: Op): number =>
      end < Infinity ? end : Math.min(...reads.filter(({ shows }) => shows.includes(value)).map((read) => read.end));
    const quiet = Math.max(-1, ...updates.map(({ end }) => end).filter((end) => end < Infinity));
    const isLast = (read: Op): boolean =>
      read.call > quiet && !reads.some((other) => other.process === read.process && other.call > read.call);
    const judged = reads.filter((read) => settleUs !== undefined || isLast(read));
    const due = (read: Op): Op[] =>
      updates.filter((update) => {
        const at = landed(update);
        return at < read.call && history[at]!.time + (settleUs ?? 0) <= history[read.call]!.time;
      });
    const fits = (order: readonly Op[]): boolean =>
      judged.every((read) => {
        const wanted = order.filter((update) => due(read).includes(update)).map(({ value }) => value);
        const seen = read.shows.filter((value) => wanted.includes(value));
        return isList ? wanted.every((value, i) => value === seen[i]) : wanted.length === seen.length;
      });
    if (!someOrder(updates, () => false, fits)) return 'violation';
    if (judged.some((read) => due(read).length > 0)) return 'ok';
    const late = judged.filter((read) => history[read.call]!.time >= (settleUs ?? 0));
    return updates.length === 0 && late.length > 1 ? 'ok' : 'undecided';
  });
  return keys.includes('violation') ? 'violation' : keys.includes('ok') ? 'ok' : 'undecided';
}

/** Checks that one order of updates fits all reads, and that no replica loses an element it has returned. */
export function strongCollectionByDefinition(history: History): Told {
  const isList = history.some(({ f }) => f === 'append');
  const strong = collections(history).every(({ updates, reads }) => {
    if (hasThinAirRead(updates, reads)) return false;
    const forgets = reads.some((read) =>
      reads.some(
        (before) =>
          before.replica === read.replica &&
          before.end < read.call &&
          before.shows.some((value) => !read.shows.includes(value)),
      ),
    );
    const fits = (order: readonly Op[]): boolean =>
      reads.every(({ shows }) => {
        const values = order.map(({ value }) => value).filter((value) => shows.includes(value));
        return !isList || values.every((value, i) => value === shows[i]);
      });
    return !forgets && someOrder(updates, () => false, fits);
  });
  return strong ? eventualCollectionByDefinition(history) : 'violation';
}

/**
 * Returns the largest number of acknowledged updates that a read misses, or Infinity if a read contains a future
 * update.
 */
export function hiddenByDefinition(history: History): number {
  return Math.max(
    0,
    ...collections(history).flatMap(({ updates, reads }) =>
      reads.map((read) => {
        if (hasThinAirRead(updates, [read])) return Infinity;
        if (updates.some(({ value, call }) => read.shows.includes(value) && call > read.end)) return Infinity;
        return updates.filter(({ value, end }) => end < read.call && !read.shows.includes(value)).length;
      }),
    ),
  );
}

/**
 * Checks that each read of a counter can be assigned a set of updates that adds up to its value. A final read's set
 * must include all acknowledged updates, and every indeterminate update in an earlier read's set. With `strong`, the
 * sets of successive reads at one replica must also never shrink.
 */
export function eventualCounterByDefinition(history: History, settleUs = -1, strong = false): Told {
  const isBefore = (place: number, read: Op): boolean =>
    place < read.call && history[place]!.time + Math.max(0, settleUs) <= history[read.call]!.time;
  const all = operationsOf(history).filter((o) => o.outcome !== 'failed');
  const keys = [...new Set(all.map((o) => String(o.key)))].map((key): Told => {
    const here = all.filter((o) => String(o.key) === key);
    const updates = here.filter((o) => o.f !== 'read').map((o) => opOf(o, true));
    const answered = updates.filter(({ end }) => end < Infinity);
    const reads = here
      .filter((o) => o.f === 'read' && o.outcome === 'ok')
      .map((o): Replied => ({ ...opOf(o, false, asCounter), replica: o.node ?? `p${String(o.process)}` }));
    const quiet = Math.max(-1, ...answered.map(({ end }) => end));
    const isJudged = (read: Op): boolean =>
      settleUs >= 0 ||
      (read.call > quiet && !reads.some((other) => other.process === read.process && other.call > read.call));
    const isKept = (first: Replied, had: readonly Op[], then: Replied, has: readonly Op[]): boolean =>
      had.every((update) => {
        if (has.includes(update)) return true;
        if (strong && first.replica === then.replica && first.end < then.call) return false;
        return update.end < Infinity || !isJudged(then) || !isBefore(first.end, then);
      });
    const some = (left: readonly Replied[], chosen: readonly (readonly [Replied, readonly Op[]])[]): boolean => {
      const [read, ...rest] = left;
      if (read === undefined) return true;
      const due = isJudged(read) ? answered.filter(({ end }) => isBefore(end, read)) : [];
      return read.choices(updates).some((saw) => {
        if (!due.every((update) => saw.includes(update))) return false;
        const fits = chosen.every(([other, had]) => isKept(other, had, read, saw) && isKept(read, saw, other, had));
        return fits && some(rest, [...chosen, [read, saw]]);
      });
    };
    if (!some(reads, [])) return 'violation';
    const judged = reads.filter(isJudged);
    if (judged.some((read) => answered.some(({ end }) => isBefore(end, read)))) return 'ok';
    const late = judged.filter((read) => history[read.call]!.time >= settleUs);
    return updates.length === 0 && late.length > 1 ? 'ok' : 'undecided';
  });
  return keys.includes('violation') ? 'violation' : keys.includes('ok') ? 'ok' : 'undecided';
}

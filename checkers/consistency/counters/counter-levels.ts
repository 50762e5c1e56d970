import type { BudgetMeter } from '../../budget.js';
import { partitionPoint } from '../../partition-point.js';
import type { ConsistencyOptions } from '../consistency-options.js';
import type { CounterHistory, Counted } from './counter-history.js';
import { eventualCounters } from './counter-convergence.js';
import type { Finding, FindingResult } from '../finding.js';
import type { WeakLevel } from '../levels.js';
import { readsOverlappingWrites, type StalenessBound } from '../registers/staleness.js';

/**
 * Checks counters against a weak consistency level. If every update adds the same amount, a sum reveals how many
 * updates a read saw, and each level puts bounds on that number. A read outside the bounds is a violation. If all reads
 * are within the bounds, the level usually holds (see `areBoundsSufficient`).
 *
 * @returns `hidden` if the verdict depends on which updates a read saw rather than how many. This can happen with
 *   several counters, unequal amounts or causal levels.
 */
export function checkCounters(
  history: CounterHistory,
  level: WeakLevel,
  meter: BudgetMeter,
  options: ConsistencyOptions,
): FindingResult | 'nothing' | 'hidden' {
  const exceeded = meter.take(4 * history.weight);
  if (exceeded !== undefined) return exceeded;
  const overlapping = level === 'safe' ? readsOverlappingWrites(history) : undefined;
  const impossible = impossibleSum(history, overlapping);
  if (impossible !== undefined) return impossible;
  if (level === 'eventual') return eventualCounters(history, options, meter);
  const isUniform = history.counters.every(({ unit }) => unit !== undefined);
  const found = checkBounds(history, level, options, overlapping);
  if (found !== undefined) return found;
  if (level === 'strong-eventual') {
    const apart = eventualCounters(history, options, meter);
    return apart ?? (isUniform ? undefined : 'hidden');
  }
  return isUniform && areBoundsSufficient(history, level) ? undefined : 'hidden';
}

function checkBounds(
  history: CounterHistory,
  level: WeakLevel,
  { staleness }: ConsistencyOptions,
  overlapping: ReadonlySet<number> | undefined,
): Finding | undefined {
  switch (level) {
    case 'eventual':
      return undefined;
    case 'strong-eventual':
      return forgottenByReplica(history);
    case 'read-your-writes':
      return byClient(history, false);
    case 'monotonic-reads':
    case 'monotonic-writes':
      return nonMonotonicRead(history);
    case 'writes-follow-reads':
      return nonMonotonicRead(history) ?? tooFewIndependentUpdates(history, false);
    case 'pram':
      return byClient(history, true);
    case 'causal':
    case 'causal-convergence':
    case 'session':
    case 'weak-causal':
      return byClient(history, true) ?? tooFewIndependentUpdates(history, true);
    case 'regular':
      return inRealTime(history, { versions: 0 }, overlapping);
    case 'safe':
      return inRealTime(history, { versions: 0 }, overlapping);
    case 'bounded-staleness':
      return inRealTime(history, staleness ?? {}, overlapping);
  }
}

/**
 * True if checking the bounds is enough to prove the level. That is, provided that all updates add the same amount, the
 * level holds whenever every read is within its bounds.
 */
function areBoundsSufficient(history: CounterHistory, level: WeakLevel): boolean {
  const isOne = history.counters.filter(({ updates }) => updates.length > 0).length <= 1;
  switch (level) {
    case 'monotonic-writes':
    case 'writes-follow-reads':
    case 'pram':
      return isOne;
    case 'causal':
    case 'causal-convergence':
    case 'session':
    case 'weak-causal':
      return isOne && seeIndependent(history);
    default:
      return true;
  }
}

/**
 * Finds a read whose value cannot be the sum of any subset of the updates. Under `safe`, a read that overlaps an update
 * may return anything.
 */
function impossibleSum(history: CounterHistory, overlapping: ReadonlySet<number> | undefined): Finding | undefined {
  for (const { initial, unit, updates, reads } of history.counters) {
    const amounts = updates.map((i) => history.amount[i] as number);
    const least = amounts.reduce((sum, one) => sum + Math.min(0, one), initial);
    const most = amounts.reduce((sum, one) => sum + Math.max(0, one), initial);
    const read = reads.find((i) => {
      const sum = history.amount[i] as number;
      return (
        overlapping?.has(i) !== true &&
        (sum < least || sum > most || (unit !== undefined && !Number.isInteger(history.seen(i))))
      );
    });
    if (read === undefined) continue;
    const says = `${history.client(read)}'s ${history.text(read)} is not a sum of any updates; possible sums range from ${least} to ${most}`;
    return { pattern: 'ThinAirRead', says, involved: [read], steps: [] };
  }
  return undefined;
}

function tooFew(
  history: CounterHistory,
  read: number,
  least: number,
  why: string,
  involved: readonly number[],
): Finding {
  const says = `${history.client(read)}'s ${history.text(read)} reflects ${history.seen(read)} updates, although ${why} ${least}`;
  return { pattern: 'MissingUpdates', says, involved: [...involved, read], steps: [] };
}

function uniformCounters(history: CounterHistory): readonly Counted[] {
  return history.counters.filter(({ unit }) => unit !== undefined);
}

/** Monotonic reads: a client never sees fewer updates than in an earlier read. */
function nonMonotonicRead(history: CounterHistory): Finding | undefined {
  for (const { reads } of uniformCounters(history)) {
    const last = new Map<number, number>();
    for (const read of reads) {
      const s = history.session[read] as number;
      const before = last.get(s);
      if (before !== undefined && history.seen(read) < history.seen(before)) {
        return tooFew(history, read, history.seen(before), 'the client had already seen', [before]);
      }
      last.set(s, read);
    }
  }
  return undefined;
}

/**
 * Checks read-your-writes: a read must see at least as many updates as its client has made. If `isPrefix` is set, as it
 * is for PRAM and stronger levels, two more rules apply. A read cannot see updates that its client makes later, and it
 * must see at least as many updates from other clients as the client's earlier reads did.
 */
function byClient(history: CounterHistory, isPrefix: boolean): Finding | undefined {
  for (const { updates, reads } of uniformCounters(history)) {
    const done = new Map<number, number>();
    const others = new Map<number, number>();
    const all = new Map<number, number>();
    for (const i of updates) all.set(history.session[i] as number, (all.get(history.session[i] as number) ?? 0) + 1);
    for (const i of [...updates, ...reads].sort((a, b) => a - b)) {
      const s = history.session[i] as number;
      const own = done.get(s) ?? 0;
      if (history.writes[i] === 1) {
        done.set(s, own + 1);
        continue;
      }
      const ofOthers = history.seen(i) - own;
      const least = isPrefix ? (others.get(s) ?? 0) : 0;
      if (ofOthers < least)
        return tooFew(history, i, own + least, 'the client had already made or seen', lastOwn(history, i));
      const most = updates.length - (all.get(s) ?? 0);
      if (isPrefix && ofOthers > most) {
        const says = `${history.client(i)}'s ${history.text(i)} is too high: the client had made ${own} updates, and all other clients make only ${most}`;
        return { pattern: 'FutureRead', says, involved: [...lastOwn(history, i), i], steps: [] };
      }
      others.set(s, ofOthers);
    }
  }
  return undefined;
}

/** Returns the client's previous operation on the same counter, if any. */
function lastOwn(history: CounterHistory, read: number): number[] {
  const ops = history.sessions[history.session[read] as number] as readonly number[];
  return ops
    .slice(0, history.position[read])
    .filter((i) => history.key[i] === history.key[read])
    .slice(-1);
}

/**
 * Checks writes-follow-reads. If a read saw n updates, it also saw everything that they depend on, so each of them can
 * depend on at most n - 1 other updates. The level is violated if the history does not contain n updates with so few
 * dependencies. For example, two clients cannot both read 1 and then make the only two increments. If all reads of a
 * single counter pass this test, sorting the updates by their number of dependencies gives a valid order.
 */
function tooFewIndependentUpdates(history: CounterHistory, withOwn: boolean): Finding | undefined {
  for (const { updates, reads } of uniformCounters(history)) {
    const depends = new Map<number, number>();
    const known = new Map<number, number>();
    for (const i of [...updates, ...reads].sort((a, b) => a - b)) {
      const s = history.session[i] as number;
      const before = known.get(s) ?? 0;
      if (history.writes[i] === 0) known.set(s, Math.max(before, history.seen(i)));
      else {
        depends.set(i, before);
        if (withOwn) known.set(s, before + 1);
      }
    }
    const sorted = [...depends.values()].sort((a, b) => a - b);
    for (const read of reads) {
      const n = history.seen(read);
      if (n === 0 || (sorted[n - 1] as number) < n) continue;
      const says = `${history.client(read)}'s ${history.text(read)} reflects ${n} updates, but at least one of them was made by a client that had already seen that many`;
      return { pattern: 'CyclicCO', says, involved: [read], steps: [] };
    }
  }
  return undefined;
}

/**
 * True if every read can be explained by two kinds of update: those of its own client, and those that other clients
 * made before reading anything. Updates of the second kind do not depend on any other client, so they may become
 * visible at any time.
 */
function seeIndependent(history: CounterHistory): boolean {
  const independent = history.sessions.map((ops) => {
    const first = ops.findIndex((i) => history.writes[i] === 0);
    return first === -1 ? ops.length : first;
  });
  const all = independent.reduce((sum, one) => sum + one, 0);
  return history.sessions.every((ops, s) => {
    let own = 0;
    return ops.every((i) => {
      if (history.writes[i] === 1) own++;
      return history.writes[i] === 1 || history.seen(i) - own <= all - (independent[s] as number);
    });
  });
}

/**
 * Checks each read against the real-time order. A read may miss acknowledged updates only as far as the staleness bound
 * allows, and it cannot see more updates than had been invoked when it returned.
 */
function inRealTime(
  history: CounterHistory,
  { versions = Infinity, us = Infinity }: StalenessBound,
  overlapping: ReadonlySet<number> | undefined,
): Finding | undefined {
  for (const { updates, reads } of uniformCounters(history)) {
    const ends = [...updates].sort((a, b) => history.operations[a]!.return - history.operations[b]!.return || a - b);
    for (const read of reads) {
      if (overlapping?.has(read) === true) continue;
      const { call, return: end, invokedAt } = history.operations[read]!;
      const n = history.seen(read);
      const most = partitionPoint(updates, (i) => history.operations[i]!.call < end);
      if (n > most) {
        const says = `${history.client(read)}'s ${history.text(read)} reflects ${n} updates, but only ${most} had been invoked`;
        return { pattern: 'FutureRead', says, involved: [read], steps: [] };
      }
      const least = partitionPoint(ends, (i) => history.operations[i]!.return < call);
      if (n >= least) continue;
      // Assume that the read missed the most recently acknowledged updates, which gives the smallest staleness.
      const missed = ends[n] as number;
      const late = invokedAt - (history.operations[missed]!.returnedAt ?? invokedAt);
      if (least - n > versions || late > us) {
        return {
          ...tooFew(history, read, least, 'the store had already acknowledged', [missed]),
          pattern: 'StaleRead',
        };
      }
    }
  }
  return undefined;
}

/**
 * Checks strong eventual consistency: a read never reflects fewer updates than an earlier read from the same replica.
 * Overlapping reads are not compared, because their order is unknown.
 */
function forgottenByReplica(history: CounterHistory): Finding | undefined {
  for (const { reads } of uniformCounters(history)) {
    const byReturn = [...reads].sort((a, b) => history.operations[a]!.return - history.operations[b]!.return);
    const most = new Map<string, number>();
    let next = 0;
    const replica = (i: number): string => history.operations[i]!.node ?? history.client(i);
    for (const read of reads) {
      for (; history.operations[byReturn[next] as number]!.return < history.operations[read]!.call; next++) {
        const done = byReturn[next] as number;
        const before = most.get(replica(done));
        if (before === undefined || history.seen(before) < history.seen(done)) most.set(replica(done), done);
      }
      const before = most.get(replica(read));
      if (before === undefined || history.seen(read) >= history.seen(before)) continue;
      return tooFew(history, read, history.seen(before), `its replica ${replica(read)} had already seen`, [before]);
    }
  }
  return undefined;
}

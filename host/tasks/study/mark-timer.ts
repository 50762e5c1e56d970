import { getOrInsert } from '../../../base/maps.js';
import type { Micros, ObservedEvent } from '../../../engine/index.js';
import { matches } from '../../../harness/check/properties/property-events.js';
import type { EventPattern } from '../../../harness/schema/property-schema.js';
import { quantile, sumOf } from '../../../harness/statistics.js';

/** The definition of an entry in a study's `timeUntil`. */
export interface TimerRule {
  /** An event that matches any of these patterns ends the open interval. */
  readonly marks: readonly EventPattern[];
  /** An event that matches any of these patterns starts an interval. If there are none, the run's start does. */
  readonly after: readonly EventPattern[];
  /** The start event that counts if there are several before the mark. */
  readonly from: 'first' | 'last';
  /** If true, each node has its own interval, which only a mark at that node ends. */
  readonly sameNode: boolean;
}

/** The intervals that a timer measured in one run. */
export interface Timing {
  /** The number of start events. */
  readonly starts: number;
  readonly intervals: number;
  /** The number of intervals that were still open at the end of the run. */
  readonly unfinished: number;
  readonly totalUs: Micros;
  /** The lengths of the complete intervals in ascending order, or equally spaced quantiles if there are many. */
  readonly lengthsUs: readonly Micros[];
  /** The lengths that the open intervals had reached at the end of the run. */
  readonly waitedUs: readonly Micros[];
}

const SAVED_LENGTHS_MAX = 200;

/** The key under which a timing is saved. Renaming an entry in `timeUntil` keeps the saved runs valid. */
export function timerKey(rule: TimerRule): string {
  return getOrInsert(keys, rule, () => JSON.stringify(rule));
}

const keys = new WeakMap<TimerRule, string>();

/**
 * Measures the intervals between start events and marks as a run goes. Each mark ends at most one interval, and a mark
 * with no open interval is ignored. With crashes at 1 s, 3 s and 6 s and marks at 0.2 s, 3.3 s and 3.9 s, there is one
 * interval: 0.3 s from the last start, or 2.3 s from the first. The crash at 6 s leaves an unfinished interval.
 */
export class MarkTimer {
  /** The start times of the open intervals: by node with `sameNode`, and otherwise under the key null. */
  private readonly open = new Map<string | null, Micros>();
  private starts = 0;
  private readonly lengthsUs: Micros[] = [];

  constructor(readonly rule: TimerRule) {
    if (rule.after.length === 0) this.start(null, 0);
  }

  see(event: ObservedEvent): void {
    const { marks, after, sameNode } = this.rule;
    const key = sameNode ? event.node : null;
    const since = this.open.get(key);
    // End an interval before starting one, so that a timer can measure from a mark to its next occurrence.
    if (since !== undefined && marks.some((pattern) => matches(pattern, event))) {
      this.open.delete(key);
      this.lengthsUs.push(event.time - since);
    }
    if (after.some((pattern) => matches(pattern, event))) this.start(key, event.time);
  }

  /** @param end the time at which the run ended */
  timingAt(end: Micros): Timing {
    const sorted = this.lengthsUs.toSorted((a, b) => a - b);
    const saved = Math.min(sorted.length, SAVED_LENGTHS_MAX);
    return {
      starts: this.starts,
      intervals: sorted.length,
      unfinished: this.open.size,
      totalUs: sumOf(sorted, (length) => length),
      lengthsUs: Array.from({ length: saved }, (_, index) => quantile(sorted, (index + 0.5) / saved)),
      waitedUs: Array.from(this.open.values(), (since) => end - since),
    };
  }

  private start(key: string | null, time: Micros): void {
    this.starts++;
    if (this.rule.from === 'last' || !this.open.has(key)) this.open.set(key, time);
  }
}

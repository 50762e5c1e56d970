import type { ShrinkOutcome } from './outcome.js';

/** The cost of setting up a run, expressed as an equivalent number of events. */
export const SETUP_EVENTS = 500;

/** The work of a quick search, in events of handlers. A long failure still gets as much as `RUNS_MIN` of its runs take. */
const WORK_MAX = 1_500_000;
const RUNS_MIN = 40;
/** Each closing pass gets at least this fraction of the budget, even if the earlier passes have used all of it. */
const RESERVE_FRACTION = 0.2;
/**
 * A pass ends when it has gained nothing for this fraction of the budget per fault and operation, because a large plan
 * has more to gain. The values come from the benchmark `reports`.
 */
const PATIENCE_FRACTION = { perEntry: 0.04, min: 0.15, max: 0.6 };
/** Random choices and the length of a run vary by accident, so they gain only by falling below this fraction. */
const GAIN_FRACTION = 0.75;

/** The measures in which a repro can gain. */
export interface ReproSize {
  readonly entries: number;
  readonly overrides: number;
  readonly events: number;
}

const UNKNOWN: ReproSize = { entries: Infinity, overrides: Infinity, events: Infinity };

/** Returns the events of a run, including its setup and its continuation. */
export function workOf({ events, laterEvents = 0 }: ShrinkOutcome): number {
  return SETUP_EVENTS + events + laterEvents;
}

/**
 * Limits the search that a user waits for. It counts events and reads no clock, so the result depends on neither the
 * machine nor the number of workers.
 */
export class WorkBudget {
  private readonly total: number;
  private work = 0;
  private passEnd: number;
  private lastGain = 0;
  private smallest = UNKNOWN;

  /** @param eventCost the time of an event, relative to one of handlers */
  constructor(failure: ShrinkOutcome, eventCost: number) {
    this.total = Math.max(WORK_MAX / eventCost, RUNS_MIN * workOf(failure));
    this.passEnd = this.total;
  }

  /** @param isClosing true if the pass makes the result readable, and so may exceed the budget */
  beginPass(isClosing: boolean): void {
    this.passEnd = isClosing ? Math.max(this.total, this.work + RESERVE_FRACTION * this.total) : this.total;
    this.renewPatience();
  }

  renewPatience(): void {
    this.lastGain = this.work;
    this.smallest = UNKNOWN;
  }

  count(outcome: ShrinkOutcome): void {
    this.work += workOf(outcome);
  }

  noteAccepted(size: ReproSize): void {
    const { entries, overrides, events } = this.smallest;
    const hasFewerChoices = size.overrides < GAIN_FRACTION * overrides;
    if (size.entries >= entries && !hasFewerChoices && size.events >= GAIN_FRACTION * events) return;
    this.lastGain = this.work;
    this.smallest = {
      entries: Math.min(entries, size.entries),
      overrides: Math.min(overrides, size.overrides),
      events: Math.min(events, size.events),
    };
  }

  /** True if the current pass must end. */
  isSpent(entries: number): boolean {
    const { perEntry, min, max } = PATIENCE_FRACTION;
    const patience = this.total * Math.min(max, Math.max(min, perEntry * entries));
    return this.work >= Math.min(this.passEnd, this.lastGain + patience);
  }
}

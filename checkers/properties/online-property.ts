import type { BudgetMeter, Exhausted, Spent } from '../budget.js';
import {
  meterOf,
  kept,
  withSpent,
  type PropertyFinding,
  type PropertyOptions,
  type PropertyVerdict,
} from './finding.js';

/** The estimated size in bytes of one map entry, including its key and value. */
export const ENTRY_BYTES = 100;

/**
 * Base class for properties that are checked incrementally, one event at a time. Each subclass documents its memory
 * use.
 */
export abstract class OnlineProperty<Event, Name extends string = string> {
  private readonly meter: BudgetMeter;
  private place = 0;
  private ranOut: Exhausted | undefined;

  constructor(options: PropertyOptions = {}) {
    this.meter = meterOf(options);
  }

  /**
   * Processes the next event and returns the violation it causes, if any. Always returns undefined once the budget is
   * exhausted.
   */
  feed(event: Event): PropertyFinding<Name> | undefined {
    this.ranOut ??= this.meter.take(1);
    if (this.ranOut !== undefined) return undefined;
    const found = this.judge(event, this.place++);
    if (found === undefined && this.meter.memory.exhausted) this.ranOut = 'memory';
    return found;
  }

  /** The resource that ran out, if any. No violations are detected after that point. */
  get exhausted(): Exhausted | undefined {
    return this.ranOut;
  }

  /** The resources used so far. */
  get spent(): Spent {
    return this.meter.spent;
  }

  /** Checks the event at position `at` of the trace (from 0), and returns the violation it causes, if any. */
  protected abstract judge(event: Event, at: number): PropertyFinding<Name> | undefined;

  /** Charges extra steps to the budget, on top of the one step that every event costs. */
  protected spend(steps: number): void {
    this.meter.spend(steps);
  }

  /**
   * Charges the memory budget for new map entries. `names` is the number of entries, and a negative number releases
   * memory.
   */
  protected remember(names: number): void {
    this.meter.memory.take(names * ENTRY_BYTES);
  }
}

/** Runs an incremental checker over a whole trace, stopping at the first violation. */
export function checkOnline<Event, Name extends string>(
  name: Name,
  trace: readonly Event[],
  property: OnlineProperty<Event, Name>,
): PropertyVerdict<Name> {
  for (const event of trace) {
    const found = property.feed(event) ?? property.exhausted;
    if (found !== undefined) return withSpent(name, found, property.spent);
  }
  return withSpent(name, kept(name), property.spent);
}

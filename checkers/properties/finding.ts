import { BudgetMeter, DEFAULT_BUDGET, type Budget, type Exhausted, type Spent } from '../budget.js';
import { describeExhaustion } from '../report/exhaustion.js';

/** The result of checking one property on a trace. */
export interface PropertyFinding<Name extends string = string> {
  readonly property: Name;
  readonly verdict: 'ok' | 'violation' | 'undecided';
  /** A description of the violation or, if the verdict is undecided, of the reason why. */
  readonly says?: string;
  /** The positions in the trace, starting at 0, of the events involved. */
  readonly events: readonly number[];
}

/**
 * A property's result and the resources used. `undecided` means that the trace ended too early or the budget ran out.
 */
export interface PropertyVerdict<Name extends string = string> extends PropertyFinding<Name>, Spent {
  /** The resource that ran out, if that is why the verdict is `undecided`. */
  readonly exhausted?: Exhausted;
}

/** The options that every property check accepts. */
export interface PropertyOptions {
  /** The budget for each property. */
  readonly budget?: Partial<Budget>;
  /** Polled every few thousand steps. Return true to cancel the check. */
  readonly shouldStop?: () => boolean;
}

export function kept<Name extends string>(property: Name): PropertyFinding<Name> {
  return { property, verdict: 'ok', events: [] };
}

export function broken<Name extends string>(
  property: Name,
  says: string,
  events: readonly number[],
): PropertyFinding<Name> {
  return { property, verdict: 'violation', says, events };
}

/**
 * Reports that a required event did not happen. This is a violation if the trace is complete; otherwise the verdict is
 * `undecided`.
 */
export function missing<Name extends string>(
  property: Name,
  complete: boolean,
  says: string,
  events: readonly number[],
): PropertyFinding<Name> {
  return { property, verdict: complete ? 'violation' : 'undecided', says, events };
}

export function meterOf({ budget, shouldStop }: PropertyOptions): BudgetMeter {
  return new BudgetMeter({ ...DEFAULT_BUDGET, ...budget }, shouldStop);
}

/** Checks a property within its budget. */
export function checkWithinBudget<Name extends string>(
  property: Name,
  options: PropertyOptions,
  check: (meter: BudgetMeter) => PropertyFinding<Name> | Exhausted,
): PropertyVerdict<Name> {
  const meter = meterOf(options);
  return withSpent(property, check(meter), meter.spent);
}

export function withSpent<Name extends string>(
  property: Name,
  found: PropertyFinding<Name> | Exhausted,
  spent: Spent,
): PropertyVerdict<Name> {
  if (typeof found !== 'string') return { ...found, ...spent };
  return {
    property,
    verdict: 'undecided',
    says: describeExhaustion(found, spent),
    events: [],
    ...spent,
    exhausted: found,
  };
}

// Decides whether a rate has fallen by more than its noise. Any change of the plans draws every seed anew, so failures
// are treated as a Poisson process in CPU time.
import { sumOf } from '../../harness/statistics.js';
import type { Rate } from './recorded-rates.js';

export interface RatePair {
  readonly recorded: Rate;
  readonly measured: Rate;
}

/**
 * The probability that an unchanged rate misses one deadline. It misses any of a bug's deadlines about three times as often,
 * so about one change of the plans in twenty raises a false alarm among a hundred bugs.
 */
const FALSE_ALARM = 0.00017;
/** The standard score that has this probability. */
const FALSE_ALARM_SCORE = 3.6;
/** A machine may run our code this much slower than the reference workload predicts. */
export const MACHINE_TOLERANCE = 1.3;
/** The CPU time that a bug may spend in code which the recording process had already compiled. */
export const WARM_UP_SECONDS = 1;
/** With fewer failures, a check would have to search for over 17 times the recorded time to show a total loss. */
const FAILURES_MIN = 4;
const BISECTIONS = 30;

export function isCheckable({ failures }: Rate): boolean {
  return failures >= FAILURES_MIN;
}

/**
 * Returns the CPU seconds within which a check must find its first failure, its second, and so on up to the recorded number.
 *
 * They follow from the exact conditional test for two Poisson rates. If the rates are equal, each failure belongs to the
 * record with a probability that is the record's fraction of the total time. For example, the record has 10 failures in
 * 10 s, and the check has none in 14 s. All ten fall into 10 of 24 s with a probability of (10/24)^10, or 0.00016.
 *
 * @param referenceMs the time of the reference workload on the checking machine
 */
export function deadlinesOf(recorded: Rate, referenceMs: number): number[] {
  const expectedSeconds = MACHINE_TOLERANCE * costOf(recorded) * referenceMs;
  return Array.from({ length: recorded.failures }, (_, found) => {
    const fraction = unlikelyFraction(recorded.failures + found, recorded.failures);
    return WARM_UP_SECONDS + (expectedSeconds * (1 - fraction)) / fraction;
  });
}

/** Returns the measured rate as a multiple of the recorded one, corrected for the speed of the machine. */
export function changeOf({ recorded, measured }: RatePair): number {
  return measured.failures / costOf(measured) / (recorded.failures / costOf(recorded));
}

/**
 * Returns the geometric mean of the changes, which shows a loss that is too small to show in any single bug. A bug
 * without failures has no logarithm, and has missed its first deadline.
 */
export function meanChangeOf(pairs: readonly RatePair[]): { readonly change: number; readonly hasFallen: boolean } {
  const found = pairs.filter(({ measured }) => measured.failures > 0);
  const mean = sumOf(found, (pair) => Math.log(changeOf(pair))) / found.length;
  const variance = sumOf(found, ({ recorded, measured }) => 1 / recorded.failures + 1 / measured.failures);
  const noise = (FALSE_ALARM_SCORE * Math.sqrt(variance)) / found.length;
  return { change: Math.exp(mean), hasFallen: mean + Math.log(MACHINE_TOLERANCE) < -noise };
}

function costOf({ seconds, referenceMs }: Rate): number {
  return seconds / referenceMs;
}

/** Returns the probability of one success at which at least `successes` in `trials` are as rare as a false alarm. */
function unlikelyFraction(trials: number, successes: number): number {
  let low = 0;
  let high = 1;
  for (let step = 0; step < BISECTIONS; step++) {
    const middle = (low + high) / 2;
    if (binomialTail(trials, successes, middle) < FALSE_ALARM) low = middle;
    else high = middle;
  }
  return low;
}

/** Returns the probability of at least `successes` in `trials`. */
function binomialTail(trials: number, successes: number, probability: number): number {
  let term = probability ** trials;
  let tail = term;
  for (let count = trials; count > successes; count--) {
    term *= (count / (trials - count + 1)) * ((1 - probability) / probability);
    tail += term;
  }
  return tail;
}

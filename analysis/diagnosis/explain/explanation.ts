import type { ChainLink, PlacedEvent } from './narrator.js';
import type { Mistake } from './mistake.js';
import type { Needed } from './needed.js';
import type { SteadyState } from './stall/steady-fact.js';
import type { SufficientSet } from './sufficient.js';
import type { Suspect } from './suspect.js';
import type { TurningPoint } from './turning-point.js';

/** An explanation of why a run fails. */
export interface Explanation {
  readonly file: string;
  readonly property: string | null;
  /** The violation message. */
  readonly message: string;
  /** The violation's further sentences, such as the goroutines in a deadlock. */
  readonly details?: readonly string[];
  /** Differences between the run and its scenario that a reader needs to know, such as a smaller cluster. */
  readonly notes?: readonly string[];
  /** For a stall: what repeats, what blocks, and since when. */
  readonly steadyState?: SteadyState;
  /** Up to 30 steps and missing messages that matter most, in time order. Empty if the run could not be traced. */
  readonly keySteps?: readonly ChainLink[];
  /** Up to three lines of code that may contain the mistake. Those with a fact come before the guesses. */
  readonly suspects?: readonly Suspect[];
  readonly needed: Needed;
  /** Subsets of the faults, each of which is enough to cause the failure. Present only for a repro with many faults. */
  readonly sufficient?: readonly SufficientSet[];
  readonly turning: TurningPoint | null;
  /** The event after which the failure became likely. */
  readonly turned: PlacedEvent | null;
  readonly chain: readonly ChainLink[];
  /** The step in which a planted bug caused the failure, or null if no planted bug was involved. */
  readonly mistake: Mistake | null;
}

/** Returns up to two lines that contrast the step's effects with and without the bug. */
export function mistakeTexts({ withBug, withoutBug }: Mistake): string[] {
  return [
    ...(withBug.length === 0 ? [] : [`with the bug: ${withBug.join('; ')}`]),
    ...(withoutBug.length === 0 ? [] : [`without the bug: ${withoutBug.join('; ')}`]),
  ];
}

export function neededText({ faults, operations, untested = 0 }: Omit<Needed, 'settings'>): string {
  const all = [...faults, ...operations];
  const what = partsText(faults.length, operations.length);
  if (all.length === 0) return what;
  const spare = all.filter(({ needed }) => !needed).length;
  // The count includes settings, but those are tried first.
  if (untested >= all.length) return `${what}; no removal was tried in time`;
  if (untested > 0) return `${what}; ${spare} can be removed, and ${untested} were not tried in time`;
  if (spare > 0) return `${what}; ${spare} can be removed`;
  return `${what}; removing ${all.length === 1 ? 'it' : 'any one of them'} makes the failure disappear`;
}

/**
 * Formats the size of a minimized failure as its number of faults and operations. A repro that still uses the
 * scenario's random workload has no explicit operations to count.
 */
export function partsText(faults: number, operations: number): string {
  const parts = [
    { count: faults, one: 'fault' },
    { count: operations, one: 'operation' },
  ].filter(({ count }) => count > 0);
  if (parts.length === 0) return 'a run without faults';
  return parts.map(({ count, one }) => `${count} ${one}${count === 1 ? '' : 's'}`).join(' and ');
}

/**
 * Describes the sets of faults that are each sufficient to cause the failure. Returns one sentence, followed by one
 * string per alternative if there are several sets. Faults common to all sets are listed only once, in the sentence.
 */
export function sufficientText(sets: readonly SufficientSet[]): readonly [sentence: string, ...sets: string[]] {
  const [first] = sets;
  if (first === undefined) return ['no subset of the faults reproduces the failure'];
  const texts = sets.map((set) => set.map(({ says }) => says));
  if (first.length === 0) return ['none: the run fails without any faults'];
  if (sets.length === 1)
    return [`${first.length === 1 ? 'this fault alone' : 'these faults together'}: ${texts[0]!.join('; and ')}`];
  const common = texts[0]!.filter((says) => texts.every((set) => set.includes(says)));
  const others = texts.map((set) => set.filter((says) => !common.includes(says)).join('; and '));
  return [common.length === 0 ? 'any one of these:' : `${common.join('; and ')}; plus any one of these:`, ...others];
}

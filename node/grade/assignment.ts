import type { Explanation } from '../../search/explain/explanation.js';
import type { Repro } from '../../search/index.js';

/** What a student's process is asked to judge. */
export interface Assignment {
  /** The student's. */
  readonly file: string;
  readonly goals: readonly GoalFile[];
  readonly seeds: readonly string[];
}

/** A goal as a scenario of its own. */
export interface GoalFile {
  /** `elects a leader` */
  readonly goal: string;
  readonly scenario: string;
}

/** How a protocol did at one goal. */
export interface GoalResult extends GoalFile {
  /** How many seeds ran. After one in which a handler did not return, there are no more. */
  readonly runs: number;
  readonly missed: number;
  readonly first: Miss | null;
}

/** The first seed with which a goal was missed. */
export interface Miss {
  readonly seed: string;
  readonly property: string | null;
  readonly message: string;
  /** Null for a run that did not come to its end. */
  readonly repro: Repro | null;
}

/** What a student's process says, as soon as it knows. */
export type Finding =
  /** Its file cannot be judged, or not to the end: why, in words that follow its name. */
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'goal'; readonly result: GoalResult }
  /** One failure, made small. */
  | { readonly kind: 'explained'; readonly repro: Repro; readonly explanation: Explanation }
  | { readonly kind: 'done' };

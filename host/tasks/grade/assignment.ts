import type { Explanation } from '../../../analysis/diagnosis/explain/explanation.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { GoalGrade } from '../../../teaching/grading/grade-goal.js';

/** The input for grading one submission. */
export interface Assignment {
  /** The student's file. */
  readonly file: string;
  readonly isProgram?: boolean;
  readonly goals: readonly GoalFile[];
  readonly seeds: readonly string[];
}

/** A goal of the exercise, and the scenario file that tests it. */
export interface GoalFile {
  /** For example, `elects a leader`. */
  readonly goal: string;
  readonly scenario: string;
  /** For a goal with crashes, its other faults, as a value for `--set faults`. */
  readonly otherFaults?: string;
}

/** A submission's result for one goal. */
export interface GoalResult extends GoalFile, GoalGrade {}

/** A message from the grading process. Each result is sent as soon as it is known. */
export type Finding =
  /**
   * The file could not be graded completely. `why` gives the reason, worded to be printed after the file name, such as
   * "is empty".
   */
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'goal'; readonly result: GoalResult }
  /** The minimized failure of a goal. */
  | { readonly kind: 'shrunk'; readonly goal: string; readonly repro: Repro }
  /** The explanation of the most informative failure. */
  | { readonly kind: 'explained'; readonly repro: Repro; readonly explanation: Explanation }
  /** `isCutShort` is true if the CPU time for shrinking and explaining has run out. */
  | { readonly kind: 'done'; readonly isCutShort?: boolean };

/** The collected results from a grading process. */
export interface Findings {
  /** The reason why the file could not be graded completely. */
  readonly refused: string | null;
  readonly goals: readonly GoalResult[];
  /** The minimized failures, by goal. */
  readonly shrunk: ReadonlyMap<string, Repro>;
  readonly explained: Omit<Extract<Finding, { kind: 'explained' }>, 'kind'> | null;
  /** True if the CPU time for shrinking and explaining ran out. */
  readonly isCutShort?: boolean;
}

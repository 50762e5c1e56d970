import type { Micros, Plain } from '../../engine/index.js';
import type { LogicalClock } from '../../analysis/report/model/logical-clocks.js';
import type { MessageAction, PageAction } from '../../analysis/report/model/page-action.js';
import type { TextNode } from './rich-text.js';

/** A step-by-step walkthrough of one or more runs, written in Markdown (see docs/reference/lessons.md). */
export interface Lesson {
  /** Identifies the lesson in URLs. */
  readonly name: string;
  /** The heading without its markup. */
  readonly title: string;
  readonly heading: readonly TextNode[];
  /** The text before the first step. */
  readonly introduction: readonly TextNode[];
  readonly steps: readonly LessonStep[];
}

/** The panels that a step can focus on. A step can also focus on nodes. */
export const PANELS: readonly string[] = ['cluster', 'logs', 'idea', 'messages', 'clients', 'load', 'state', 'event'];

export interface LessonStep {
  /** The heading without its markup. */
  readonly title: string;
  readonly heading: readonly TextNode[];
  /** The line in the lesson file where the step's YAML block starts. */
  readonly line: number;
  readonly text: readonly TextNode[];
  /** The repro to show, as JSON text. Null keeps the previous step's run. */
  readonly run: string | null;
  /**
   * Where to pause the run. This is either a time, such as `2.1 s`, or a search query that matches an event. If the
   * query starts with `before`, the run is paused just before the matching event.
   */
  readonly until: string | null;
  /** Nodes and panels to highlight. */
  readonly focus: readonly string[];
  readonly clocks: LogicalClock | null;
  readonly task: Task | null;
  readonly question: Question | null;
}

/** An intervention for the student to perform. */
export interface Task {
  readonly says: readonly TextNode[];
  /** Feedback shown when the task is complete. */
  readonly done: readonly TextNode[];
  readonly check: TaskCheck;
  /** A sample solution, shown on request. `open` and `export` run it first. */
  readonly solution: readonly Solution[];
}

/** The conditions for completing a task, all of which must hold. Each string is a search query for an event. */
export interface TaskCheck {
  /** One of the events in the student's intervention. */
  readonly action?: string | undefined;
  /** The sides into which the action must partition the network: for each, its members or its number of nodes. */
  readonly sides?: readonly (number | readonly string[])[] | undefined;
  /** Events that must precede the action. */
  readonly after: readonly string[];
  /** Events that must not precede the action. */
  readonly before: readonly string[];
  /** Events that must follow the intervention, in this order. */
  readonly then: readonly string[];
  /** Events that must follow those of `then`, in this order. */
  readonly later: readonly string[];
  /** Events that must not follow the intervention. */
  readonly never: readonly string[];
  readonly verdict?: 'ok' | 'violation' | 'undecided' | undefined;
}

/** One action in a sample solution. */
export type Solution = Exclude<PageAction, MessageAction> | MessageSolution;

/** An action on a message in flight, which a search query identifies. */
export type MessageSolution =
  | { readonly do: 'deliver' | 'drop' | 'duplicate'; readonly message: string }
  | { readonly do: 'delay'; readonly message: string; readonly until?: Micros | undefined }
  | { readonly do: 'lie'; readonly message: string; readonly set: Readonly<Record<string, Plain>> };

/** A multiple-choice question, asked before the outcome is shown. */
export interface Question {
  readonly asks: readonly TextNode[];
  /** The answers, in the order in which they are shown. */
  readonly answers: readonly {
    /** The answer as it is written, which identifies it. */
    readonly says: string;
    readonly words: readonly TextNode[];
    readonly reply: readonly TextNode[];
    readonly isRight: boolean;
  }[];
}

/**
 * Returns the lesson step that defines the run shown at step `index`. This is the step itself if it specifies a run,
 * and otherwise the nearest earlier step that does. The first step always has a run.
 */
export function stepOfRun({ steps }: Lesson, index: number): LessonStep {
  return steps.slice(0, index + 1).findLast(({ run }) => run !== null)!;
}

import type { MessageAction, PageAction } from '../../report/model/page-action.js';
import type { Words } from './words.js';

/** What a class goes through, step by step. Written in Markdown (docs/guides/lessons.md). */
export interface Lesson {
  /** Of the lessons that are in the page: what addresses name. */
  readonly name: string;
  readonly title: string;
  readonly steps: readonly Step[];
}

/** What a step can point at, beside nodes. */
export const PANELS: readonly string[] = ['cluster', 'messages', 'clients', 'state', 'event'];

export interface Step {
  readonly title: string;
  /** Where its block begins in the file. */
  readonly line: number;
  readonly text: readonly Words[];
  /** The text of the repro that is shown. Null: the page stays as it is. */
  readonly run: string | null;
  /** Where the run stands: a time such as `2.1 s`, or a search for an event, with `before` to stop right before it. */
  readonly until: string | null;
  /** Nodes and panels to look at. */
  readonly focus: readonly string[];
  readonly task: Task | null;
  readonly question: Question | null;
}

/** Something to do by hand. */
export interface Task {
  readonly says: readonly Words[];
  /** What is said once it was done. */
  readonly done: readonly Words[];
  readonly check: Check;
  /** One way to do it: shown on request, and tried by the tests. */
  readonly solution: readonly Solution[];
}

/** By what a task is recognised as done: all that is given must hold. */
export interface Check {
  /** A search that finds something which was done by hand. */
  readonly hand?: string | undefined;
  /** A search that finds something later. */
  readonly then?: string | undefined;
  readonly verdict?: 'ok' | 'violation' | 'undecided' | undefined;
}

/** An action of the page; messages on their way are named by a search. */
export type Solution =
  | Exclude<PageAction, MessageAction>
  | { readonly do: 'deliver' | 'lose' | 'double' | 'delay'; readonly message: string };

/** Asked before what happens is shown. */
export interface Question {
  readonly asks: readonly Words[];
  readonly answers: readonly { readonly says: string; readonly reply: readonly Words[]; readonly isRight: boolean }[];
}

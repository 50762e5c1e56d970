import type { PageRecord } from '../../report/embed/embed-run.js';
import type { ListedLesson, ListedScenario } from '../live/live-engine.js';
import type { Address } from '../source/address.js';
import type { RunProblem } from '../source/run-reading.js';
import type { HistoryVerdictProps } from '../history/history-verdict.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import type { LiveRun } from '../interactive/live-run.js';
import type { PlaygroundProps } from '../lesson-panel/playground.js';

export interface ShownRun {
  readonly record: PageRecord;
  readonly notices: readonly string[];
  readonly live: LiveRun | null;
  readonly address: Address | null;
  /** The step of a lesson that it belongs to; `visit` counts how often one was shown. */
  readonly lesson?: LessonPlayer;
  readonly visit?: number;
  /** To the exercise that it is a run of. */
  readonly back?: () => void;
}

export interface Listed {
  readonly scenarios: readonly ListedScenario[];
  readonly lessons: readonly ListedLesson[];
  readonly exercises: readonly ListedLesson[];
}

export interface ShownHistory {
  readonly history: HistoryVerdictProps;
  /** Counts the files, so that each begins with its own model. */
  readonly drop: number;
}

export type Content =
  ShownRun | Listed | ShownHistory | { readonly playground: PlaygroundProps } | { readonly problem: RunProblem };

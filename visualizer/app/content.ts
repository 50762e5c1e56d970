import type { PageRecord } from '../../analysis/report/embed/embed-run.js';
import type { CatalogueProps } from '../first-page/catalogue.js';
import type { Address } from '../source/address.js';
import type { RunProblem } from '../source/run-reading.js';
import type { HistoryVerdictProps } from '../history/history-verdict.js';
import type { LessonPlayer } from '../lesson-panel/lesson-player.js';
import type { InteractiveRun } from '../interactive/interactive-run.js';
import type { PlaygroundProps } from '../playground/student-work.js';

export interface ShownRun {
  readonly record: PageRecord;
  readonly notices: readonly string[];
  readonly live: InteractiveRun | null;
  /** The view to open, parsed from the URL. Null if the run did not come from a link. */
  readonly address: Pick<Address, 'view'> | null;
  /** The lesson that this run belongs to. */
  readonly lesson?: LessonPlayer;
  /** True if the run was playing when the user left it. */
  readonly wasPlaying?: boolean;
  /** The title of the exercise from which this run was opened. */
  readonly exercise?: string;
}

export type Content =
  | ShownRun
  | CatalogueProps
  | { readonly history: HistoryVerdictProps }
  | { readonly playground: PlaygroundProps }
  | { readonly problem: RunProblem };

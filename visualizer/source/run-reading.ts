import type { PageRecord } from '../../report/embed/embed-run.js';

export type RunReading =
  | {
      readonly ok: true;
      readonly record: PageRecord;
      /** Sentences about what was left out or looked odd. */
      readonly notices: readonly string[];
    }
  | {
      readonly ok: false;
      readonly problem: RunProblem;
    };

export interface RunProblem {
  readonly title: string;
  readonly detail: string;
}

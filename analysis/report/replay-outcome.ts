import type { RunVerdict } from '../../harness/check/scenario-run.js';
import { openPoint } from '../../harness/verdict/open-point.js';
import type { ReplayFacts } from './json/reports.js';

/** The results of a replay that no search follows. A trace tests only that the run repeats. */
export const REPLAY_VERDICTS = {
  same: 'ok',
  different: 'violation',
  earlierTrace: 'undecided',
  earlierRepro: 'undecided',
  there: 'violation',
  another: 'violation',
  gone: 'ok',
  hidden: 'undecided',
  saved: 'ok',
  undecided: 'undecided',
} as const satisfies Record<string, RunVerdict>;

export type ReplayOutcome = keyof typeof REPLAY_VERDICTS;

export function replayOutcome(report: ReplayFacts): ReplayOutcome {
  const { of, same, difference, failure, digest, recorded, notChecked, earlierRules, run } = report;
  if (of === 'trace' && same) return 'same';
  if (of === 'trace') return earlierRules ? 'earlierTrace' : 'different';
  if (earlierRules && failure === null && run.verdict !== 'undecided') return 'earlierRepro';
  if (failure !== 'gone') return failure ?? 'undecided';
  if (notChecked !== undefined || openPoint({ ...run, checked: undefined }, 'run') !== undefined) return 'hidden';
  // A repro does not always describe a failure: the visualizer can also save a passing run as a repro.
  return difference === null && digest === recorded ? 'saved' : 'gone';
}

import type { RunVerdict } from '../../harness/check/scenario-run.js';
import { openPoint } from '../../harness/verdict/open-point.js';
import type { ReplayFacts } from './json/reports.js';

/** The results of a replay that no search follows. One passing run is no evidence of a fix. */
export const REPLAY_VERDICTS = {
  same: 'ok',
  sameFailure: 'violation',
  sameUndecided: 'undecided',
  different: 'violation',
  earlierTrace: 'undecided',
  earlierRepro: 'undecided',
  there: 'violation',
  another: 'violation',
  gone: 'undecided',
  hidden: 'undecided',
  saved: 'ok',
  passes: 'ok',
  undecided: 'undecided',
} as const satisfies Record<string, RunVerdict>;

export type ReplayOutcome = keyof typeof REPLAY_VERDICTS;

export function replayOutcome(report: ReplayFacts): ReplayOutcome {
  const { of, same, difference, failure, digest, recorded, notChecked, earlierRules, run } = report;
  if (of === 'trace' && same) return outcomeOfSameRun(run);
  if (of === 'trace') return earlierRules ? 'earlierTrace' : 'different';
  if (earlierRules && failure === null && run.verdict !== 'undecided') return 'earlierRepro';
  if (failure !== 'gone') return failure ?? 'undecided';
  if (notChecked !== undefined || openPoint({ ...run, checked: undefined }, 'run') !== undefined) return 'hidden';
  if (difference !== null) return 'gone';
  // A repro does not always describe a failure: the visualizer can also save a passing run as a repro.
  return digest === recorded ? 'saved' : 'passes';
}

function outcomeOfSameRun({ verdict, expected }: ReplayFacts['run']): ReplayOutcome {
  if (verdict === 'undecided') return 'sameUndecided';
  return verdict === 'violation' && !expected ? 'sameFailure' : 'same';
}

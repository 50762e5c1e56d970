import { UsageError } from '../../engine/index.js';
import type { RunOptions, Scenario } from '../../scenarios/index.js';
import { runRepro } from '../repro/run-repro.js';
import { NO_FAILURE } from './no-failure.js';
import { outcomeOf, settleOf, type Outcome } from './outcome.js';
import { copyingByTime, nonDefaultStreams, recordingInto, type Candidate } from './timed-choices.js';

/** Runs a candidate repro and returns its outcome. An invalid repro counts as not failing. */
export function tryRepro(scenario: Scenario, repro: Candidate, options: Pick<RunOptions, 'host'> = {}): Outcome {
  const { like } = repro;
  const made = {};
  const choices = like === undefined ? {} : { revise: recordingInto(made, copyingByTime(like)) };
  // If the check allows replicas some time to converge, the checker's evidence is needed in order to identify the reads
  // that happened after that time had passed.
  const evidence = settleOf(scenario) !== undefined;
  try {
    const outcome = outcomeOf(runRepro(scenario, repro, { ...options, choices, evidence }));
    return like === undefined || outcome.cause === null ? outcome : { ...outcome, choices: nonDefaultStreams(made) };
  } catch (error) {
    if (error instanceof UsageError) return NO_FAILURE;
    throw error;
  }
}

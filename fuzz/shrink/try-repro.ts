import { UsageError } from '../../engine/index.js';
import type { RunOptions, Scenario } from '../../scenarios/index.js';
import { runRepro } from '../run-repro.js';
import { NO_FAILURE } from './no-failure.js';
import { outcomeOf, type Outcome } from './outcome.js';
import { following, type Candidate } from './timed-choices.js';

/** What a repro does that a shrinker made. One that makes no sense does not fail. */
export function tryRepro(scenario: Scenario, repro: Candidate, options: Pick<RunOptions, 'host'> = {}): Outcome {
  const choices = repro.like === undefined ? {} : { revise: following(repro.like) };
  try {
    return outcomeOf(runRepro(scenario, repro, { ...options, choices, evidence: false }));
  } catch (error) {
    if (error instanceof UsageError) return NO_FAILURE;
    throw error;
  }
}

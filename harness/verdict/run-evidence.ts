import type { NotChecked } from '../../engine/index.js';
import { asLimit } from '../check/coverage.js';
import { disabledBugOfRun } from '../check/disabled-bug.js';
import type { RunVerdict, ScenarioRun } from '../check/scenario-run.js';
import { totalsOfRun, type CheckTotal } from './check-totals.js';
import { evidenceOf, type Evidence } from './evidence.js';
import { gapFinding, VIOLATION } from './finding.js';

/** A run whose checks have a verdict. */
export type DecidedRun = Omit<ScenarioRun, 'outcome' | 'whyUndecided'>;

/** The result of a run, as far as a run, its report, its trace and the summary of its seed all have it. */
export interface RunResultFacts {
  readonly verdict: RunVerdict;
  /** True if the verdict is the one that the scenario expects. */
  readonly expected: boolean;
  readonly warnings?: readonly { readonly isQuestion?: true | undefined }[] | undefined;
}

export function evidenceOfResult(result: RunResultFacts, checks: readonly CheckTotal[]): Evidence {
  const { verdict, expected, warnings = [] } = result;
  const isUndecided = verdict === 'undecided';
  const asks = verdict === 'ok' && warnings.some(({ isQuestion }) => isQuestion);
  return {
    ...evidenceOf(!expected && !isUndecided && VIOLATION, asks && gapFinding('question')),
    runs: 1,
    undecidedRuns: Number(isUndecided),
    // A violation ends its run, so the rest of the scenario need not have taken place.
    checks: verdict === 'violation' ? checks.filter(({ runs }) => runs > 0) : checks,
  };
}

export function evidenceOfRun(run: DecidedRun): Evidence {
  return evidenceOfResult(run, checksOfRun(run));
}

/** A seed's verdict is `ok` if its run had the violation that the scenario expects. */
export function evidenceOfSeed(
  seed: Omit<RunResultFacts, 'expected'> & { readonly checks?: readonly CheckTotal[] },
): Evidence {
  return evidenceOfResult({ ...seed, expected: seed.verdict === 'ok' }, seed.checks ?? []);
}

export function checksOfRun(run: DecidedRun): CheckTotal[] {
  return totalsOfRun([...disabledBugOfRun(run).map(asLimit), ...run.coverage]);
}

/** Converts the list that a report or a trace has in place of a run's coverage. */
export function totalsOfGaps(notChecked: readonly NotChecked[]): CheckTotal[] {
  return totalsOfRun(notChecked.map(asLimit));
}

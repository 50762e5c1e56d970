import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { ScenarioFailure } from './scenario-failure.js';
import { warnOfSharedModules } from './modules-test.js';
import { addedTotals, idleRequiredCheck, totalsOfRun, type CheckTotal } from '../../../harness/verdict/check-totals.js';

/**
 * The number of runs after which a check that has received no input is an error. This is half of fast-check's default
 * number of runs.
 */
const RUNS_WITHOUT_INPUT_MAX = 50;

const seen = new WeakMap<Scenario, { readonly runs: number; readonly totals: readonly CheckTotal[] }>();

/**
 * Fails a property test if one of the scenario's checks never has any input, for example because the store never
 * responds. A single generated run may legitimately be empty, and fast-check has no hook that runs after a property, so
 * this function accumulates coverage over all runs of each scenario.
 *
 * @throws ScenarioFailure if a required check has had no input after `RUNS_WITHOUT_INPUT_MAX` runs
 */
export function expectCoverage(scenario: Scenario, run: ScenarioRun): void {
  warnOfSharedModules(scenario);
  const before = seen.get(scenario) ?? { runs: 0, totals: [] };
  // Leave out the `progress` check: generated runs are too short for progress to be required.
  const coverage = run.coverage.filter(({ check }) => check !== 'progress');
  const now = { runs: before.runs + 1, totals: addedTotals(before.totals, totalsOfRun(coverage)) };
  seen.set(scenario, now);
  const reason = now.runs >= RUNS_WITHOUT_INPUT_MAX ? idleCheckText(now.totals) : undefined;
  if (reason !== undefined) throw new ScenarioFailure(`? ${scenario.name}   ${now.runs} runs   undecided: ${reason}`);
}

/** Names a check that the scenario requires, and that had no input in any run. */
export function idleCheckText(totals: readonly CheckTotal[]): string | undefined {
  const idle = idleRequiredCheck(totals);
  return idle && `${idle.check} was not checked in any run: ${idle.reason}`;
}

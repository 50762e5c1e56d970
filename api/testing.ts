import { runRepro } from '../search/index.js';
import type { Scenario } from '../scenarios/index.js';
import { expectCoverage } from './test-support/expect-coverage.js';
import { failureText } from './test-support/failure-text.js';
import { fails, reproOfRun, type OneRun } from './test-support/one-run.js';
import { blamedOn, callersOf, ScenarioFailure } from './test-support/scenario-failure.js';
import { testSeeds, type SeedOptions } from './test-support/seed-test.js';

export { ScenarioFailure } from './test-support/scenario-failure.js';
export type { OneRun } from './test-support/one-run.js';
export type { SeedOptions } from './test-support/seed-test.js';

/**
 * Runs a scenario over seeds, each with faults of its own if the scenario has a `swarm`. For any test runner.
 *
 * @throws ScenarioFailure for the first seed that does not hold: its message shows the smallest run that fails for the same cause, and how to
 *   repeat it. Also if a check that the scenario asks for compared nothing with any seed.
 * @example
 * test('no write is lost', () => expectNoFailure(scenario, { seeds: 200 }));
 */
export async function expectNoFailure(scenario: Scenario, options: SeedOptions = {}): Promise<void> {
  const callers = callersOf(expectNoFailure);
  try {
    await testSeeds(scenario, options, 'expectNoFailure(scenario');
  } catch (error) {
    throw blamedOn(callers, error);
  }
}

/**
 * Does one run again, e.g. the one that `splitbrain shrink --test` has written down.
 *
 * @throws ScenarioFailure if something is broken in it: if the run names a `property`, that one or another that an event can break.
 *   Also if the run is undecided, or if a check has compared nothing in the first 50 runs of this scenario.
 */
export function expectHolds(scenario: Scenario, run: OneRun, { page }: Pick<SeedOptions, 'page'> = {}): void {
  const callers = callersOf(expectHolds);
  try {
    const repro = reproOfRun(scenario, run);
    const result = runRepro(scenario, repro, { evidence: false });
    if (!fails(result, repro)) return expectCoverage(scenario, result);
    const look = page ?? `expectHolds(scenario, { … }, { page: 'run.html' })`;
    const advice = { reproduce: 'this test', look, ...(page === undefined ? {} : { page }) };
    throw new ScenarioFailure(failureText(scenario, repro, advice));
  } catch (error) {
    throw blamedOn(callers, error);
  }
}

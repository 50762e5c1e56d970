import { test } from 'vitest';
import type { Scenario } from '../scenarios/index.js';
import { blamedOn, callersOf } from './test-support/scenario-failure.js';
import { testSeeds, type SeedOptions } from './test-support/seed-test.js';

export type { SeedOptions } from './test-support/seed-test.js';

/** No time-out: how many seeds there are says how long it takes, and what it has found it must be able to tell. */
const NEVER = 0;

/**
 * A test that runs a scenario over seeds, as `expectNoFailure` of `splitbrain/testing` does. Seeds that have failed are kept beside the test
 * file, `store.test.ts` in `store.test.seeds`, and run first from then on.
 *
 * @example
 * testScenario(scenario);
 */
export function testScenario(scenario: Scenario, options: SeedOptions = {}): void {
  const callers = callersOf(testScenario);
  const { bug } = options;
  test(bug === undefined ? scenario.name : `${scenario.name} with ${bug}`, { timeout: NEVER }, async ({ task }) => {
    const seedsFile = task.file.filepath.replace(/\.\w+$/, '.seeds');
    try {
      await testSeeds(scenario, { seedsFile, ...options }, 'testScenario(scenario');
    } catch (error) {
      throw blamedOn(callers, error);
    }
  });
}
